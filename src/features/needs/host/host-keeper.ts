import { instanceId, type ResourceId } from '../../../model/ids.ts';
import { virtualMacOf } from '../../../model/network/virtual-mac.ts';
import type { AddressPlace, HostNeed, UnmetNeed } from '../../../model/readiness/host-needs.ts';
import { compareVersions } from '../../../model/rules/condition-holds.ts';
import { type Device, findDevice, isFloating } from '../../../runtime/gate/devices.ts';
import { programVersion } from '../../../runtime/program-version.ts';
import { programLack, type Trouble } from '../../../runtime/readiness/find-lacks.ts';
import { onParent, readAddressParameters } from '../../../runtime/resources/address-parameters.ts';
import type { Declared } from '../model/declared-needs.ts';
import { Firewalld } from './firewalld.ts';
import { OwnSettings, settingTrouble } from './settings.ts';
import { ufwClosedPort, ufwTrouble } from './ufw.ts';
import { Zones } from './zones.ts';

export interface KeeperOptions {
  readonly stateDirectory: string;
  readonly devices: () => Promise<readonly Device[]>;
  /** The host may have forgotten what was set. */
  readonly onChange: () => void;
}

export interface Rights {
  /** A disarmed node changes no setting. */
  readonly isArmed: boolean;
  /** The devices are those of another manager, which has its own settings. */
  readonly isWatching: boolean;
  readonly bindsZones: boolean;
}

/** Compares this host with the declared needs, and repairs what belongs to holdfast. */
export class HostKeeper {
  readonly #options: KeeperOptions;
  readonly #settings = new OwnSettings();
  readonly #firewalld: Firewalld;
  readonly #zones: Zones;

  constructor(options: KeeperOptions) {
    this.#options = options;
    this.#firewalld = new Firewalld(options.onChange);
    this.#zones = new Zones(this.#firewalld, options.stateDirectory);
  }

  /** Returns the needs that stay unmet. */
  async keep(declared: readonly Declared[], rights: Rights): Promise<readonly UnmetNeed[]> {
    const hasPlaces = declared.some(({ needs }) => needs.some((it) => typeof it === 'function'));
    const devices = hasPlaces ? await this.#options.devices() : [];
    const uses = declared.flatMap((it) =>
      needsAmong(devices, it).map((need) => ({ need, resource: it.primitive.id })),
    );
    if (rights.isArmed) {
      const needs = uses.map(({ need }) => need);
      await this.#settings.shareWithUdev(needs.filter((it) => it.kind === 'own-setting'));
      await this.#zones.keepOnly(
        declared.flatMap((it) => virtualMacOf(it.primitive.parameters)?.device ?? []),
      );
    }
    const answers = new Map<string, Trouble | undefined>();
    const unmet = new Map<string, UnmetNeed & { readonly resources: ResourceId[] }>();
    for (const { need, resource } of uses) {
      const key = JSON.stringify(need);
      if (!answers.has(key)) answers.set(key, await this.#troubleOf(need, devices, rights));
      const trouble = answers.get(key);
      if (trouble === undefined) continue;
      const text = `${trouble.text}, so ${need.effect}`;
      const item = unmet.get(text) ?? { resources: [], text, fix: trouble.fix, grade: need.grade };
      if (item.resources.at(-1) !== resource) item.resources.push(resource);
      unmet.set(text, item);
    }
    return [...unmet.values()];
  }

  close(): void {
    this.#firewalld.close();
  }

  async #troubleOf(
    need: HostNeed,
    devices: readonly Device[],
    { isArmed, isWatching, bindsZones }: Rights,
  ): Promise<Trouble | undefined> {
    switch (need.kind) {
      case 'setting':
        return settingTrouble(need.setting);
      case 'own-setting': {
        const addresses = findDevice(need.device, devices)?.addresses ?? [];
        if (isWatching || addresses.length === 0) return undefined;
        if (!isArmed) return settingTrouble(need.setting);
        return addresses.some(isFloating) ? this.#settings.repair(need.setting) : undefined;
      }
      case 'zone':
        return (await this.#zones.follow(need, isArmed && bindsZones)) ?? ufwTrouble(need);
      case 'open-port':
        return ufwClosedPort(need) ?? (await this.#firewalld.closedPort(need));
      case 'loose-ipv6':
        return await this.#firewalld.strictFilter();
      case 'program':
        return await programLack(need.program);
      case 'version': {
        const { program, flag, lowest } = need;
        const found = await programVersion(program, flag);
        if (found === undefined || compareVersions(found, lowest) >= 0) return undefined;
        const text = `${program} has version ${found}`;
        return { text, fix: `install ${program} ${lowest} or later` };
      }
    }
  }
}

/** An address for which the host has no network has no place. `not-ready` reports that. */
function needsAmong(
  devices: readonly Device[],
  { primitive, needs }: Declared,
): readonly HostNeed[] {
  return needs.flatMap((need) => {
    if (typeof need !== 'function') return need;
    // The needs stay the same while a cable is out.
    const plugged = devices.map((device) => ({ ...device, hasCarrier: true }));
    const [held = []] = [devices, plugged].flatMap((all) => {
      const read = readAddressParameters(instanceId(primitive.id), primitive.parameters, all);
      return 'held' in read ? [read.held] : [];
    });
    const places = held.map(
      (it): AddressPlace => ({
        device: it.device,
        parent: onParent(it).device,
        isIpv6: it.address.includes(':'),
      }),
    );
    return [...new Map(places.map((it) => [JSON.stringify(it), it])).values()].flatMap(need);
  });
}
