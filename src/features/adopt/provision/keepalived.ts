import { setTimeout as pause } from 'node:timers/promises';
import type { ClusterConfig } from '../../../model/config.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { addressIdentity } from '../../../model/network/address-identity.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import {
  type AdoptedHost,
  type DeviceAddress,
  floatingAddresses,
  readAddresses,
} from './adopted-host.ts';
import { fault } from './faults.ts';
import type { FormerManager } from './former-manager.ts';
import { type Handover, HandoverError } from './handover.ts';
import { digestOf, readKeepalived } from './keepalived-files.ts';
import { startScript, unblockScript } from './unit-scripts.ts';

/** After this time the backups start, also if an owner has not become master: it may be in the state FAULT. */
const ownersFirstMs = 10_000;
const masterMs = 60_000;
const lookMs = 200;
/** The kernel removes a bridge address if this command ends before it. */
const bridgeS = 15;

export const keepalived: FormerManager = {
  name: 'keepalived',
  title: 'keepalived',
  units: ['keepalived'],
  programs: '*/keepalived|*/keepalived\\ *',
  quietFile: '/run/holdfast/notify-quiet',
  startsServices: false,
  returnNotes: [
    'keepalived starts as a backup, with its notify scripts, and becomes master after 3 × advert_int + 1 s. The addresses answer meanwhile.',
    'Unprotected: until then, usually 4 s, no manager moves an address.',
  ],
  automaticReturnNote:
    'keepalived then runs its notify scripts on all nodes, first notify_backup, and places the addresses by its priorities.',

  async read(hosts) {
    const nodes = await Promise.all(hosts.map(readKeepalived));
    const faults = nodes.flatMap(({ files, path }, index) => {
      const host = hosts[index]?.host ?? '';
      const fix = `if it is to vote only: --witness ${nodes[index]?.node}`;
      return files.has(path) ? [] : fault(host, `has no ${path}`, fix);
    });
    if (faults.length > 0) return { faults };
    return { source: { kind: 'keepalived', nodes }, digest: digestOf(nodes) };
  },

  // A master does not miss its backups, and a backup takes the address of a silent master.
  async waves(hosts, config) {
    const isOwner = (host: AdoptedHost): boolean => heldBy(host, config).length > 0;
    return [{ hosts: hosts.filter((host) => !isOwner(host)) }, { hosts: hosts.filter(isOwner) }];
  },

  // VRRP needs no quorum and no proof that a node is off.
  stopsAfter: async ({ stranded }) => stranded,

  async returnFaults(hosts) {
    const nodes = await Promise.all(hosts.map(readKeepalived));
    return nodes.flatMap(({ files, path }, index) => {
      const hasInstance = [...files.values()].some((bytes) =>
        /^[^#!\n]*vrrp_instance\s/m.test(String(bytes)),
      );
      const fix =
        'restore the file, or copy it from another node and change priority and addresses';
      return hasInstance
        ? []
        : fault(hosts[index]?.host ?? '', `has no vrrp_instance in ${path}`, fix);
    });
  },

  prepareReturn: async () => [],

  async resume(handover, config) {
    const isOwner = (host: AdoptedHost): boolean => heldBy(host, config).length > 0;
    const starting = handover.managed.filter(({ manager }) => manager === 'off');
    const bridges = new Map(handover.managed.map((host) => [host.node, bridgedBy(host, config)]));
    handover.say('starting keepalived on the nodes that have addresses');
    await handover.each(starting.filter(isOwner), (host) => takeBackScript(heldBy(host, config)));
    await untilMasters(handover, bridges, ownersFirstMs);
    handover.say('starting keepalived on the other nodes');
    await handover.each(
      handover.managed,
      () => `${unblockScript(keepalived)}\n${startScript(keepalived)}`,
    );
    await untilMasters(handover, bridges, masterMs);
    await handover.each(handover.managed, () => endRouteKeepers(config));
    const missing = [...bridges.values()].flat().map(({ address }) => address);
    if (missing.length > 0) {
      throw new HandoverError(
        `keepalived runs and has not set ${missing.join(', ')}: see journalctl -u keepalived`,
      );
    }
  },
};

function heldBy({ addresses }: AdoptedHost, config: ClusterConfig): readonly DeviceAddress[] {
  const floating = floatingAddresses(config);
  return addresses.filter(({ address, device }) => floating.has(address) && device !== 'lo');
}

/** The addresses that a host has, or is going to have, on `lo`. An interrupted run may have left some. */
function bridgedBy(host: AdoptedHost, config: ClusterConfig): readonly DeviceAddress[] {
  const floating = floatingAddresses(config);
  return host.addresses.filter(
    ({ address, device }) => floating.has(address) && (device === 'lo' || host.manager === 'off'),
  );
}

/** The import makes a process of `virtual_routes`. It would restore them on a backup, and remove them at SIGTERM. */
function endRouteKeepers(config: ClusterConfig): string {
  const kills = allPrimitives(config)
    .filter(({ id, agent }) => kindOf(agent).command !== undefined && /-routes(?:-\d+)?$/.test(id))
    .map(({ id }) => `systemctl kill --signal=KILL holdfast-released-${id}.scope 2>/dev/null`);
  if (kills.length === 0) return 'true';
  // Its routes stand beside those of keepalived (protocol 18), which removes only its own.
  return `${kills.join('\n')}
ip route show table all proto 18 | while read -r route; do ip route del $route proto boot 2>/dev/null; done
true`;
}

function formsOf(address: string, all: readonly DeviceAddress[]): readonly DeviceAddress[] {
  return all.filter((it) => it.address === address && it.device !== 'lo');
}

function batch(commands: readonly string[]): string {
  return `ip -force -batch - <<END\n${commands.join('\n')}\nEND`;
}

function bridge({ address }: DeviceAddress): string {
  return `address replace ${address} dev lo valid_lft ${bridgeS} preferred_lft ${bridgeS}`;
}

/**
 * keepalived removes its addresses when it starts, and sets them when it has become master. Meanwhile they are on `lo`,
 * where the host accepts their packets all the same. On their own device keepalived would take their removal for the loss
 * of its own, and become a backup again.
 */
function takeBackScript(held: readonly DeviceAddress[]): string {
  const places = held.map(({ address, prefix, device }) => `${address}/${prefix} dev ${device}`);
  return `${unblockScript(keepalived)}
${batch(held.map(bridge))}
${batch(places.map((place) => `address del ${place}`))}
if ! ( ${startScript(keepalived)} ); then
${batch(places.map((place) => `address replace ${place}`))}
  exit 1
fi`;
}

/** Keeps each address on `lo` until keepalived has set it on any host, and then takes it out of `bridges`. */
async function untilMasters(
  handover: Handover,
  bridges: Map<string, readonly DeviceAddress[]>,
  patienceMs: number,
): Promise<void> {
  const end = performance.now() + patienceMs;
  const of = ({ node }: AdoptedHost): readonly DeviceAddress[] => bridges.get(node) ?? [];
  for (;;) {
    for (const node of bridges.keys()) {
      if (!handover.managed.some((host) => host.node === node)) bridges.delete(node);
    }
    if ([...bridges.values()].flat().length === 0 || performance.now() > end) return;
    const answers = await handover.each(
      handover.managed,
      (host) => `${batch(of(host).map(bridge))}\nip -o address show`,
    );
    const all = readAddresses(answers.join('\n'));
    const bridged = [...bridges.values()].flat();
    // A link-local address is back when it is on as many networks as before. Each node may have other names for their devices.
    const isSet = ({ address }: DeviceAddress): boolean =>
      formsOf(address, all).length >=
      Math.max(1, new Set(formsOf(address, bridged).map(addressIdentity)).size);
    const done = handover.managed.filter((host) => of(host).some(isSet));
    await handover.each(done, (host) => {
      const removals = of(host)
        .filter(isSet)
        .map(({ address }) => `address del ${address}/${address.includes(':') ? 128 : 32} dev lo`);
      return `${batch(removals)}\ntrue`;
    });
    for (const host of done)
      bridges.set(
        host.node,
        of(host).filter((held) => !isSet(held)),
      );
    if (done.length === 0) await pause(lookMs);
  }
}
