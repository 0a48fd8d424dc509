import { type Plain, unless } from '../../model/config-file/plain.ts';
import type { Names } from '../names.ts';
import type { Instance, NetworkEntry } from './node-settings.ts';
import { type OfNode, type Parameters, withVariants } from './per-node.ts';
import type { Remarks } from './remarks.ts';
import { counterpartOf } from './shared-instances.ts';
import type { TestedServices } from './tested-services.ts';
import { type SharedInstance, trackingsOf, type Unit } from './units.ts';

const LOOK_S = 2;
/** RTPROT_KEEPALIVED of Linux. */
const KEEPALIVED_PROTOCOL = 18;
/** A restart of the network takes less time. After it, the cluster tries another node. */
const FAILURES_MAX = 8;

/**
 * A script that keeps routes and rules while it runs. The kernel removes a route without a message when its device goes down or
 * loses its addresses, so the script adds each one again and again: one that is there stays as it is.
 */
function routeScript(entries: readonly NetworkEntry[]): string {
  const add = ({ object, verb, words }: NetworkEntry): string => `add ${object} ${verb} ${words}`;
  // After a takeover, keepalived's own copy is there too. An equal route of the host must stay.
  const remove = ({ object, words }: NetworkEntry): readonly string[] =>
    [`protocol ${KEEPALIVED_PROTOCOL} `, ''].map(
      (owner) => `  ip ${object} del ${owner}${words} 2>/dev/null`,
    );
  const tracked = entries.filter(({ isTracked }) => isTracked);
  const lines = [
    'stop() {',
    ...entries.toReversed().flatMap(remove),
    '  exit $1',
    '}',
    'add() {',
    '  error=$(ip "$@" 2>&1) || case $error in *exists*) ;; *) problem="ip $*: $error" ;; esac',
    '}',
    "trap 'stop 0' TERM",
    ...entries.map(add),
    'test -z "$problem" || { echo "$problem" >&2; stop 1; }',
    'failures=0',
    `while test $failures -lt ${FAILURES_MAX}; do`,
    `  sleep ${LOOK_S} & wait $!`,
    '  problem=',
    ...tracked.map((entry) => `  ${add(entry)}`),
    '  if test -z "$problem"; then failures=0; else failures=$((failures + 1)); fi',
    'done',
    'echo "$problem" >&2',
    'stop 1',
  ];
  return `${lines.join('\n')}\n`;
}

export interface WrittenResource {
  readonly id: string;
  readonly body: Plain;
}

/** The resources of a unit, in the order in which they start. The last ones are its servers. */
export function unitResources(
  unit: Unit,
  { servers, health }: TestedServices,
  names: Names,
  remarks: Remarks,
): readonly WrittenResource[] {
  const { name, groups, members } = unit;
  // Routes are last, so that their start restarts no address.
  const parts = [
    ...members.flatMap((member) => addressResources(member, names, remarks)),
    ...members.flatMap((member) => networkResource(member, names)),
  ];
  const [first = roleResource(unit), ...others] = parts;
  if (first === undefined) return [];
  const all = [
    { id: first.id, body: { ...first.body, ...unless('health', health, undefined) } },
    ...others,
    ...servers.map((server) => ({
      id: names.another(server.unit),
      body: { agent: `systemd:${server.unit}`, ...unless('health', server.health, undefined) },
    })),
  ];
  // One resource needs no group, and can have the name that people know.
  const isAlone = all.length === 1 && (groups.length === 0 || parts.length === 0);
  return isAlone ? all.map(({ body }) => ({ id: names.of(name), body })) : all;
}

/** Without an address, as in clouds, a process marks the node that is MASTER for the notify scripts. */
function roleResource(unit: Unit): WrittenResource | undefined {
  if (!hasScripts(unit)) return undefined;
  return { id: unit.name, body: { agent: 'process', with: { command: 'sleep infinity' } } };
}

export function hasScripts(unit: Unit): boolean {
  return trackingsOf(unit).some(({ value }) => Object.keys(value.scripts).length > 0);
}

/** One resource for the addresses that have the same device, MAC address and label. */
function addressResources(
  { name, on }: SharedInstance,
  names: Names,
  remarks: Remarks,
): readonly WrittenResource[] {
  const first = on[0]?.value;
  if (first === undefined) return [];
  const list = ({ addresses }: Instance): string =>
    addresses
      .map(({ ip }) => ip)
      .toSorted()
      .join();
  for (const { node, value } of on) {
    if (list(value) === list(first)) continue;
    const text = `${node} has other addresses than ${on[0]?.node}; those of ${on[0]?.node} count`;
    remarks.adapted(value.path, value.at, text);
  }
  const alike = Map.groupBy(first.addresses, ({ device, label, mac }) =>
    JSON.stringify([device, label, mac]),
  );
  return [...alike.values()].map((addresses, i) => {
    const ips = addresses.map(({ ip }) => ip);
    const usual = addresses[0];
    const parameters = on.map(({ node, value }): OfNode<Parameters> => {
      const { device = usual?.device, label } =
        addresses
          .values()
          .map((it) => counterpartOf(it, first, value))
          .find(Boolean) ?? {};
      const { announceS } = value;
      return {
        node,
        value: {
          ip: ips.join(','),
          ...(device === undefined ? {} : { device }),
          ...(usual?.mac === undefined
            ? {}
            : { mac: usual.mac.mac, 'mac-device': usual.mac.device }),
          ...(label === undefined ? {} : { label }),
          ...(announceS === undefined ? {} : { announce: `${announceS}s` }),
        },
      };
    });
    const end = i === 0 ? 'ip' : `ip-${usual?.label?.replace(':', '-') ?? usual?.device}`;
    const id = names.another(`${names.of(name)}-${end}`);
    return { id, body: { agent: 'address', ...withVariants(parameters) } };
  });
}

/** Routes and rules are set while the process runs. */
function networkResource({ name, on }: SharedInstance, names: Names): readonly WrittenResource[] {
  if (on.every(({ value }) => value.network.length === 0)) return [];
  const parameters = on.map(({ node, value: { network } }) => ({
    node,
    value: { command: routeScript(network), shell: 'yes' },
  }));
  const id = names.another(`${names.of(name)}-routes`);
  return [{ id, body: { agent: 'process', ...withVariants(parameters) } }];
}
