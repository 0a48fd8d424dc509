import { stringify } from 'yaml';
import { keyOf } from '../../../model/config-file/checks/check-addresses.ts';
import type { Plain } from '../../../model/config-file/plain.ts';
import { readConfig } from '../../../model/config-file/read-config.ts';
import { readAddressPort } from '../../../model/network/address-port.ts';
import type { Names } from '../../names.ts';
import type { NodeSettings, VirtualServer } from '../node-settings.ts';
import type { OfNode } from '../per-node.ts';
import type { Remarks } from '../remarks.ts';

export interface Farms {
  /** The section `farms:`. */
  readonly bodies: Plain;
  readonly rules: readonly Plain[];
  /** The names of the farms, by the origin of their virtual servers. */
  readonly names: ReadonlyMap<string, string>;
}

/** More than priorities and `nopreempt`. Without a balancer on any node, the address stays up for its other ports. */
const BALANCER_SCORE = 20_000;
const FIRST_STICKY_PORT = 7410;
/** For a file that was imported without the name of its node. */
const UNNAMED = 'NODE';

/**
 * A farm for each virtual server. The addresses stay with their instances, which prefer the nodes whose balancers work.
 * @param holders the resource or group of each floating address, by its `keyOf`
 */
export function farmBodies(
  nodes: readonly NodeSettings[],
  holders: ReadonlyMap<string, string>,
  names: Names,
  remarks: Remarks,
): Farms {
  const all = nodes.flatMap(({ node, virtualServers }) =>
    virtualServers.map((value) => ({ node, value })),
  );
  const bodies: Record<string, Plain> = {};
  const named = new Map<string, string>();
  const rules: Plain[] = [];
  /** The farms by the protocol, address and port at which they listen. */
  const taken = new Map<string, string>();
  let stickyPort = FIRST_STICKY_PORT;
  for (const [origin, on] of Map.groupBy(all, ({ value }) => value.origin)) {
    const server = firstOf(on, remarks);
    if (server === undefined) continue;
    const name = names.another(server.name);
    const ports = server.listen.map((text) => `${server.farm.mode} ${text}`);
    const body = {
      on: [...new Set(on.map(({ node }) => node ?? UNNAMED))],
      ...server.farm,
      ...(server.farm.sticky === undefined ? {} : { 'sticky-port': stickyPort }),
      'own-addresses': false,
      overlap: 'allowed',
    };
    const other = ports.map((port) => taken.get(port)).find(Boolean);
    const problem = other ? `the farm ${other} listens there too` : problemOf(name, body);
    if (problem !== undefined) {
      for (const { value } of on) remarks.decide([], value.at, `${origin}: ${problem}`, 'left-out');
      continue;
    }
    for (const port of ports) taken.set(port, name);
    if (server.farm.sticky !== undefined) stickyPort += 1;
    bodies[name] = body;
    named.set(origin, name);
    rules.push(...rulesOf(name, server, holders, remarks));
  }
  return { bodies, rules, names: named };
}

function firstOf(
  on: readonly OfNode<VirtualServer>[],
  remarks: Remarks,
): VirtualServer | undefined {
  const [first, ...others] = on;
  if (first === undefined) return undefined;
  const { origin, farm, at } = first.value;
  if (first.node === undefined) {
    remarks.decide([origin], at, `replace ${UNNAMED} by the nodes that are to balance`);
  }
  for (const { node, value } of others) {
    if (JSON.stringify(value.farm) === JSON.stringify(farm)) continue;
    const text = `${origin} differs on ${node}; the first one, of ${first.node}, counts for all nodes`;
    remarks.decide([origin], value.at, text);
  }
  return first.value;
}

/** The reader of the configuration knows best what a farm cannot have. */
function problemOf(name: string, body: Plain): string | undefined {
  const read = readConfig(stringify({ cluster: 'keepalived', farms: { [name]: body } }));
  const [first] = read.kind === 'valid' ? [] : read.problems;
  return (
    first && `it is no valid farm: ${first.path.replace(`farms.${name}.`, '')} ${first.message}`
  );
}

function rulesOf(
  farm: string,
  { origin, listen, at }: VirtualServer,
  holders: ReadonlyMap<string, string>,
  remarks: Remarks,
): readonly Plain[] {
  const hosts = [...new Set(listen.flatMap((text) => readAddressPort(text)?.address ?? []))];
  const foreign = hosts.filter((host) => !holders.has(keyOf(host)));
  if (foreign.length > 0) {
    const text = `no vrrp_instance has ${foreign.join(', ')}: as with LVS, something else must set that on the balancers`;
    remarks.adapted([origin], at, text);
  }
  return [...new Set(hosts.flatMap((host) => holders.get(keyOf(host)) ?? []))].flatMap((holder) => [
    { together: { dependent: holder, with: farm, score: BALANCER_SCORE } },
    { order: { first: farm, then: holder, optional: true } },
  ]);
}
