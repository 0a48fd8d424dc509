import { isIPv4 } from 'node:net';
import { instanceId } from '../../../model/ids.ts';
import {
  addressIdentity,
  isLinkLocal,
  placeOfIdentity,
} from '../../../model/network/address-identity.ts';
import { type Device, findDevice, isFloating } from '../../../runtime/gate/devices.ts';
import { type IpAnswer, IpBatch } from '../../../runtime/gate/ip-batch.ts';
import { journal } from '../../../runtime/journal.ts';
import { onParent, readAddressParameters } from '../../../runtime/resources/address-parameters.ts';
import { HostDevices } from '../../../runtime/resources/host-devices.ts';
import { endsOf } from '../../wake/model.ts';
import type { Duty, DutyChanges, HostAnswer } from '../model/protocol.ts';
import { type Counted, DutyCounts } from './duty-counts.ts';
import { DutyRules } from './duty-rules.ts';
import { type Place, setFor, silence, type Table, tableName, tablesOf } from './duty-tables.ts';
import { type Leftovers, lastingTable, ownRoutes } from './leftovers.ts';
import { acceptFrames } from './mac-filter.ts';
import { openConnections, resetConnections } from './open-connections.ts';

export interface HandoverHostOptions {
  readonly runDirectory: string;
  readonly leftovers: Leftovers;
  readonly hasPublishedPorts: () => boolean;
  readonly answer: (answer: HostAnswer) => void;
}

interface Active {
  readonly duty: Duty;
  readonly place: Place;
  readonly endFilter?: () => void;
  /** The rules do not know all connections of this node yet, so they pass nothing on. */
  readonly isLearning?: boolean;
}

/** Number of connections in one command for nft. It fits the usual buffer of a socket, which a user namespace cannot enlarge. */
const ELEMENTS_MAX = 2000;

/**
 * Makes the kernel do the present duties. A local route never exists without the rule that keeps its address out of
 * ARP. After any failure all duties end.
 */
export class HandoverHost {
  readonly #options: HandoverHostOptions;
  readonly #counts: DutyCounts;
  readonly #active = new Map<number, Active>();
  readonly #resets = new Set<number>();
  readonly #duties = new Map<number, Duty>();
  #isExpecting = false;
  #programs: { readonly rules: DutyRules; readonly ip: IpBatch } | undefined;
  #last: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;

  constructor(options: HandoverHostOptions) {
    this.#options = options;
    this.#counts = new DutyCounts(options.hasPublishedPorts, options.answer);
  }

  /** Settles when the kernel has these changes. All that arrive during one transaction share the next one. */
  follow({ duties, ended, resets, isExpecting = false }: DutyChanges): Promise<void> {
    for (const duty of duties) this.#duties.set(duty.id, duty);
    for (const id of ended) this.#duties.delete(id);
    for (const id of resets) this.#resets.add(id);
    this.#isExpecting = isExpecting;
    this.#next ??= this.#inTurn(() => {
      this.#next = undefined;
      return this.#change();
    });
    return this.#next;
  }

  endAll(): Promise<void> {
    return this.follow({ duties: [], ended: [...this.#duties.keys()], resets: [] });
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    this.#last = this.#last.then(work).catch(({ message }: Error) => this.#fail(message));
    return this.#last;
  }

  async #change(): Promise<void> {
    const duties = [...this.#duties.values()];
    if (duties.length === 0 && !this.#isExpecting && this.#programs === undefined) return;
    const { rules, ip } = this.#started();
    const gone = [...this.#active.values()].filter(({ duty }) => !this.#duties.has(duty.id));
    await this.#end(gone, ip);
    const added = duties.filter(({ id }) => !this.#active.has(id));
    const devices = added.length === 0 ? [] : await new HostDevices(ip).look();
    for (const duty of duties) {
      const isLearning = duty.kind === 'pass' && duty.hasOwn;
      const known = this.#active.get(duty.id) ?? { place: placeOf(duty, devices), isLearning };
      this.#active.set(duty.id, { ...known, duty });
    }
    if (added.some(({ kind }) => kind === 'keep')) this.#options.leftovers.note();
    await rules.set(this.#tables());
    const begun = added.flatMap(({ id }) => this.#active.get(id) ?? []);
    await this.#begin(begun, rules, ip);
    for (const { duty, place } of begun)
      this.#options.answer({ kind: 'ready', id: duty.id, mac: place.mac });
    this.#counts.follow([...this.#active.values()].flatMap(countedOf));
    if (this.#active.size === 0 && !this.#isExpecting) await this.#close();
  }

  #started(): { readonly rules: DutyRules; readonly ip: IpBatch } {
    if (this.#programs !== undefined) return this.#programs;
    const rules: DutyRules = new DutyRules(
      this.#options.runDirectory,
      (reason) =>
        void this.#inTurn(async () => {
          if (this.#programs?.rules === rules) throw new Error(reason);
        }),
    );
    this.#programs = { rules, ip: new IpBatch() };
    this.#programs.ip.start();
    return this.#programs;
  }

  #tables(): readonly Table[] {
    const active = [...this.#active.values()];
    const kept = active.filter(isKeep).map(({ place }) => place);
    return [
      ...(kept.length === 0 ? [] : [{ name: lastingTable, chains: [silence(kept)] }]),
      ...active.flatMap(({ duty, place, isLearning }) =>
        tablesOf(isLearning && duty.kind === 'pass' ? { ...duty, formers: [] } : duty, place),
      ),
    ];
  }

  async #begin(begun: readonly Active[], rules: DutyRules, ip: IpBatch): Promise<void> {
    const [error] = (await routes('replace', begun.filter(isKeep), ip)).errors.values();
    if (error !== undefined) throw new Error(`ip: ${error}`);
    const learning = begun.filter(({ isLearning }) => isLearning);
    if (learning.length > 0) await this.#rememberOwn(learning, rules);
    await Promise.all(
      begun.filter(isKeep).map(async (item) => {
        const { device, virtualMac } = item.place;
        if (virtualMac === undefined) return;
        const endFilter = await acceptFrames(device, virtualMac);
        this.#active.set(item.duty.id, { ...item, endFilter });
      }),
    );
  }

  /** If that takes too long, the addresses arrive without a handover, and the connections of this node must still stay here. */
  async #rememberOwn(items: readonly Active[], rules: DutyRules): Promise<void> {
    const addresses = items.flatMap(({ place }) => place.addresses);
    const found = await openConnections(addresses, this.#options.hasPublishedPorts());
    if (found === undefined) throw new Error('ss does not list the connections');
    for (const item of items) {
      for (const identity of item.place.addresses) {
        const { address } = placeOfIdentity(identity);
        const elements = [...(found.get(identity) ?? [])]
          .map(endsOf)
          .map(({ peer, peerPort, port }) => [peer, peerPort, address, port].join(' . '));
        const set = `netdev ${tableName(item.duty.id)} ${setFor(address)}`;
        while (elements.length > 0)
          await rules.run([
            `add element ${set} { ${elements.splice(0, ELEMENTS_MAX).join(', ')} }`,
          ]);
      }
      this.#active.set(item.duty.id, { ...item, isLearning: false });
    }
    await rules.set(this.#tables());
  }

  /** A reset needs the route. */
  async #end(gone: readonly Active[], ip: IpBatch): Promise<void> {
    const kept = gone.filter(isKeep);
    const cut = kept.filter(({ duty }) => this.#resets.has(duty.id));
    if (cut.length > 0) await resetConnections(cut.flatMap(({ place }) => place.addresses));
    if ((await routes('del', kept, ip)).isCutOff) throw new Error('ip has ended');
    for (const { duty, endFilter } of gone) {
      endFilter?.();
      this.#active.delete(duty.id);
      this.#resets.delete(duty.id);
    }
  }

  async #fail(reason: string): Promise<void> {
    const duties = [...this.#duties.values()];
    this.#duties.clear();
    this.#isExpecting = false;
    const names = [...new Set(duties.map(({ resource }) => resource))].join(', ');
    if (names !== '') journal('warning', `agent: ${names} moves without a handover: ${reason}`);
    for (const { id } of duties) this.#options.answer({ kind: 'failed', id });
    for (const { endFilter } of this.#active.values()) endFilter?.();
    this.#active.clear();
    this.#counts.follow([]);
    await this.#close();
  }

  async #close(): Promise<void> {
    const { leftovers } = this.#options;
    const programs = this.#programs;
    this.#programs = undefined;
    this.#resets.clear();
    if (leftovers.mayExist) await leftovers.remove();
    programs?.rules.close();
    programs?.ip.close();
  }
}

function isKeep({ duty }: Active): boolean {
  return duty.kind === 'keep';
}

function countedOf({ duty, place: { addresses } }: Active): readonly Counted[] {
  return duty.kind === 'keep' || duty.kind === 'close' ? [{ duty, addresses }] : [];
}

/** Each stands behind the route that the kernel has while the address is set. A link-local address needs its device. */
function routes(verb: 'replace' | 'del', kept: readonly Active[], ip: IpBatch): Promise<IpAnswer> {
  const commands = kept.flatMap(({ place: { addresses, device } }) =>
    addresses.map(placeOfIdentity).map(({ address }) => {
      const on = isLinkLocal(address) ? device : 'lo';
      return `route ${verb} local ${address} dev ${on} metric 77 ${ownRoutes}`;
    }),
  );
  return new Promise((resolve) => ip.run(commands, resolve));
}

/** Throws if the addresses are not on one Ethernet device. */
function placeOf({ resource, parameters }: Duty, devices: readonly Device[]): Place {
  const read = readAddressParameters(instanceId(resource), parameters, devices);
  if ('reason' in read) throw new Error(read.reason);
  const [name = '', other] = new Set(read.held.map((it) => onParent(it).device));
  if (other !== undefined) throw new Error(`its addresses are on ${name} and on ${other}`);
  const { mac = '', addresses = [] } = findDevice(name, devices) ?? {};
  if (!/^(?:[\da-f]{2}:){5}[\da-f]{2}$/.test(mac)) throw new Error(`${name} is no Ethernet device`);
  return {
    addresses: read.held.map(addressIdentity),
    device: name,
    mac,
    virtualMac: read.held[0]?.virtualMac?.mac,
    ownAddress: addresses.find((it) => isIPv4(it.address) && !isFloating(it))?.address,
  };
}
