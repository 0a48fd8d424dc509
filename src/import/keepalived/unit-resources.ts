import type { Plain } from '../../model/config-file/plain.ts';
import type { Names } from '../names.ts';
import type { Instance, NetworkEntry, Scripts } from './node-settings.ts';
import { type OfNode, type Parameters, withVariants } from './per-node.ts';
import type { Remarks } from './remarks.ts';
import type { SharedInstance, Unit } from './units.ts';

const LOOK_S = 2;
/** A restart of the network takes less time. After it, the cluster tries another node. */
const FAILURES_MAX = 8;

/**
 * A script that keeps routes and rules while it runs. The kernel removes a route without a message when its device goes down or
 * loses its addresses, so the script adds each one again and again: one that is there stays as it is.
 */
function routeScript(entries: readonly NetworkEntry[]): string {
  const add = ({ object, verb, words }: NetworkEntry): string => `add ${object} ${verb} ${words}`;
  const tracked = entries.filter(({ isTracked }) => isTracked);
  const lines = [
    'stop() {',
    ...entries.toReversed().map(({ object, words }) => `  ip ${object} del ${words} 2>/dev/null`),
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

/** The resources of a unit, in the order in which they start. */
export function unitResources(
  { name, groups, members }: Unit,
  names: Names,
  remarks: Remarks,
): readonly WrittenResource[] {
  const parts = members.flatMap((member) => instanceResources(member, names, remarks));
  const scripts = groups.map(({ node, value }) => ({ node, value: value.scripts }));
  const all = [...parts, ...scriptResource(name, scripts, names)];
  const [only] = all;
  // One resource needs no group, and can have the name that people know.
  return only !== undefined && all.length === 1 && groups.length === 0
    ? [{ ...only, id: names.of(name) }]
    : all;
}

function instanceResources(
  shared: SharedInstance,
  names: Names,
  remarks: Remarks,
): readonly WrittenResource[] {
  const { name, on } = shared;
  const scripts = on.map(({ node, value }) => ({ node, value: value.scripts }));
  return [
    ...addressResources(shared, names, remarks),
    ...networkResource(shared, names),
    ...scriptResource(name, scripts, names),
  ];
}

/** One resource for the addresses of each device. */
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
    remarks.adapted(['vrrp_instance', name], value.at, text);
  }
  const byDevice = Map.groupBy(first.addresses, ({ device }) => device);
  return [...byDevice].map(([device, addresses], i) => {
    const ips = new Set(addresses.map(({ ip }) => ip));
    const parameters = on.map(({ node, value }): OfNode<Parameters> => {
      const there = value.addresses.find(({ ip }) => ips.has(ip))?.device ?? device;
      const { announceS } = value;
      return {
        node,
        value: {
          ip: [...ips].join(','),
          ...(there === undefined ? {} : { device: there }),
          ...(announceS === undefined ? {} : { announce: `${announceS}s` }),
        },
      };
    });
    const end = i === 0 ? 'ip' : `ip-${device}`;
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

/** The scripts for MASTER run when the process starts, those for BACKUP when it stops. */
function scriptResource(
  name: string,
  scripts: readonly OfNode<Scripts>[],
  names: Names,
): readonly WrittenResource[] {
  if (scripts.every(({ value }) => value.master.length + value.backup.length === 0)) return [];
  const parameters = scripts.map(({ node, value: { master, backup, user, priority } }) => ({
    node,
    value: {
      ...heldCommand(master, backup),
      ...(priority === undefined ? {} : { environment: `PRIORITY=${priority}` }),
      ...(user === undefined ? {} : { user }),
    },
  }));
  const id = names.another(`${names.of(name)}-notify`);
  return [{ id, body: { agent: 'process', ...withVariants(parameters) } }];
}

/** A process that does something when it starts and when it is stopped. */
function heldCommand(first: readonly string[], last: readonly string[]): Parameters {
  const lines = [
    'stop() {',
    ...last.map((line) => `  ${line}`),
    '  exit 0',
    '}',
    'trap stop TERM',
    ...first,
    'while :; do sleep 3600 & wait $!; done',
  ];
  return { command: `${lines.join('\n')}\n`, shell: 'yes' };
}
