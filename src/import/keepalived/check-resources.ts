import type { Plain } from '../../model/config-file/plain.ts';
import { durationText } from '../../model/text/duration.ts';
import type { Names } from '../names.ts';
import type { Check, NodeSettings } from './node-settings.ts';
import { type Parameters, withSameKeys, withVariants } from './per-node.ts';
import type { Remarks } from './remarks.ts';
import { type ScriptMeaning, scriptMeaning } from './scripts/script-meaning.ts';
import type { WrittenResource } from './unit-resources.ts';

export interface CheckResources {
  readonly resources: readonly WrittenResource[];
  /** The node attribute with the result, by the key of the check. It has the name of the resource. */
  readonly attributes: ReadonlyMap<string, string>;
}

/** The checks with these keys, each as a resource that is to run on every node. */
export function checkResources(
  keys: readonly string[],
  nodes: readonly NodeSettings[],
  names: Names,
  remarks: Remarks,
): CheckResources {
  const attributes = new Map<string, string>();
  const resources = [...new Set(keys)].flatMap((key): WrittenResource[] => {
    const on = nodes.flatMap(({ node, checks, scriptFiles }) => {
      const value = checks.get(key);
      if (value === undefined) return [];
      if (key.startsWith('track_script ')) {
        noteScript(value, scriptMeaning(value.command, scriptFiles), remarks);
      }
      return [{ node, value }];
    });
    const first = on[0]?.value;
    if (first === undefined) return [];
    // A script often has the name of its instance, which keeps it.
    const isTaken = nodes.some((of) => isNamed(of, first.id));
    const id = names.another(isTaken ? `${first.id}-check` : first.id);
    attributes.set(key, id);
    const parameters = on.map(({ node, value }) => ({ node, value: parametersOf(value, id) }));
    return [
      {
        id,
        body: { agent: 'check', ...withVariants(withSameKeys(parameters)), ...timesOf(first) },
      },
    ];
  });
  return { resources, attributes };
}

function noteScript(
  { origin, at, command }: Check,
  meaning: ScriptMeaning,
  remarks: Remarks,
): void {
  const path = origin.split(' ');
  if (meaning.endsKeepalived) {
    const text = `${origin} ends keepalived, which no longer moves the address. Replace that command by \`exit 1\`, and import it without a weight`;
    remarks.decide(path, at, text);
  }
  if (meaning.missing !== undefined) {
    const text = `${meaning.missing} was not read. With a copy beside keepalived.conf, the import sees what it tests. If the node has no such program, keepalived ignores this check, and here it fails`;
    remarks.adapted(path, at, text);
  }
  if (/[|&;>]/.test(command.replaceAll(/'[^']*'|"[^"]*"/g, ''))) {
    const text =
      'keepalived passes `|`, `&&` and `>` to the program as arguments; here a shell reads them';
    remarks.adapted(path, at, text);
  }
  if (!meaning.isComplete && mayStartPrograms(command)) remarks.adapted(path, at, startsText);
}

const startsText =
  'if this script starts a program, such as a web server, that belongs to the check and is killed with it on every node: ' +
  'make it a resource of its own';

/** Programs that only look, or that leave a start to systemd. */
const testPrograms: ReadonlySet<string> = new Set(
  'killall pidof pgrep pkill kill curl wget nc ping test [ grep systemctl true false exit'.split(
    ' ',
  ),
);

/** Scripts often start the service that they find dead. */
function mayStartPrograms(command: string): boolean {
  const line = /^\S*sh -c (['"])(.*)\1$/.exec(command)?.[2] ?? command;
  const programs = line
    .replace(/^[<>]\s*\/dev\/(?:tcp|udp)\/\S+/, 'true')
    .split(/;|&&|\|+/)
    .map((part) => /[^\s/]*(?=\s|$)/.exec(part.replace(/^[\s!]+/, ''))?.[0] ?? '');
  return !programs.every((program) => testPrograms.has(program));
}

function isNamed({ instances, groups }: NodeSettings, name: string): boolean {
  return [...instances, ...groups].some((item) => item.name === name);
}

function parametersOf(
  { command, needsShell, user, rise, fall }: Check,
  attribute: string,
): Parameters {
  return {
    command,
    ...(needsShell ? { shell: 'yes' } : {}),
    ...(user === undefined ? {} : { user }),
    ...(rise === 1 ? {} : { rise: String(rise) }),
    fall: String(fall),
    attribute,
  };
}

function timesOf({ everyMs, timeoutMs }: Check): Plain {
  const timeout = durationText(timeoutMs);
  return { start: { timeout }, monitor: { every: durationText(everyMs), timeout } };
}
