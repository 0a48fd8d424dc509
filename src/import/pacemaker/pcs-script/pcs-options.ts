import { pairOf, Refused } from './pcs-words.ts';

/** The settings of corosync in `cluster setup` of version 0.9, all with a value. */
const corosyncValues = `--transport --rrpmode --addr0 --addr1 --bcast0 --bcast1 --mcast0 --mcast1 --mcastport0
  --mcastport1 --ttl0 --ttl1 --wait_for_all --auto_tie_breaker --last_man_standing --last_man_standing_window --netmtu
  --token --token_coefficient --consensus --join --miss_count_const --fail_recv_const --encryption`;
export const corosyncOptions: ReadonlySet<string> = setOf(
  `${corosyncValues} --ipv6 --broadcast0 --broadcast1`,
);

/** The options of pcs 0.9 to 0.12 that take a value. */
const valued =
  setOf(`${corosyncValues} -f -p -u --name --group --node --after --before --from --to --request-timeout
  --corosync_conf --cluster_conf --booth-conf --booth-key --watchdog --device --output-format`);

/** Options that only say how pcs works: the configuration is the same without them. */
const neutral =
  setOf(`-f --force --yes --wait --async --debug --brief --request-timeout --skip-offline --autocorrect
  --agent-validation --future --safe --no-strict --no-stop --start --enable --local --corosync_conf --cluster_conf
  --overwrite --no-keys-sync --no-cluster-uuid --no-watchdog-validation`);

const creating = '--group --before --after --disabled --no-default-ops';

/** The other options that are read, by command. */
const ownOptions: readonly (readonly [command: RegExp, options: ReadonlySet<string>])[] = [
  [/^(?:resource|stonith) create$/, setOf(`${creating} --master --clone`)],
  [/^resource bundle create$/, setOf('--disabled')],
  [/^resource group add$/, setOf('--before --after')],
  [/^resource (?:ban|move-with-constraint|clear)$/, setOf('--promoted --master')],
  [/^cluster setup$/, corosyncOptions.union(setOf('--name --all -u -p'))],
  [/^(?:cluster|node) (?:un)?(?:standby|maintenance)$/, setOf('--all')],
  [/^node (?:attribute|utilization)$/, setOf('--name')],
  [/^property set$/, setOf('--node')],
];

function setOf(words: string): ReadonlySet<string> {
  return new Set(words.split(/\s+/));
}

export interface SplitWords {
  readonly words: readonly string[];
  readonly options: ReadonlyMap<string, string>;
}

/** The words of a command without its options, and those. A negative number or `-INFINITY` is a word. */
export function splitOptions(all: readonly string[]): SplitWords {
  const words: string[] = [];
  const options = new Map<string, string>();
  const rest = all.values();
  for (const word of rest) {
    if (word === '--') return { words: [...words, ...rest], options };
    const [name, value] = /^-[fpu]./.test(word) ? [word.slice(0, 2), word.slice(2)] : pairOf(word);
    if (!/^-(?:-|[a-z])/i.test(word) || /^-infinity$/i.test(word)) words.push(word);
    else if (name === '--cloneopt') words.push('clone', ...(value === '' ? [] : [value]));
    else options.set(name, valued.has(word) ? (rest.next().value ?? '') : value);
    // Before version 0.10 these were options, with the settings of the clone after them.
    const isClone = word === '--clone' || word === '--master';
    if (isClone && words[1] === 'create') words.push(word.slice(2));
  }
  return { words, options };
}

/** An option that a command does not read may change what it means. */
export function refuseUnreadOptions(command: string, options: SplitWords['options']): void {
  const [, own] = ownOptions.find(([pattern]) => pattern.test(command)) ?? [];
  const unread = [...options.keys()].find((name) => !neutral.has(name) && !own?.has(name));
  // A word with one dash may be a part of a password.
  const shown = unread?.startsWith('--') ? unread : unread?.slice(0, 2);
  if (shown !== undefined) throw new Refused(`its option ${shown} is not read`);
}

/** The names of the options, and the values on which the configuration depends. */
export function meaningfulWords(options: SplitWords['options']): readonly string[] {
  const isIdle = (name: string): boolean => neutral.has(name) || corosyncOptions.has(name);
  return [...options].flatMap(([name, value]) => (isIdle(name) ? [] : [name, value]));
}
