import type { NetworkEntry } from './node-settings.ts';

const LOOK_S = 2;
/** A restart of the network takes less time. After it, the cluster tries another node. */
const FAILURES_MAX = 8;

/**
 * A script that keeps routes and rules while it runs. The kernel removes a route without a message when its device goes down or
 * loses its addresses, so the script adds each one again and again: one that is there stays as it is.
 */
export function routeScript(entries: readonly NetworkEntry[]): string {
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
