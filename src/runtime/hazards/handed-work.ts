/** Recognizes commands that ask another daemon to run something. That work is outside the cgroup of the command. */

import { basename, dirname, resolve } from 'node:path';
import { unitName } from '../../model/agents/unit-name.ts';

export interface CommandLine {
  readonly argv: readonly string[];
  readonly directory: string;
  /** For a running process: its start, by the wall clock. */
  readonly startedMs?: number | undefined;
}

/** How the containers of a command differ from all others. */
export type ContainerClaim =
  | { readonly by: 'name'; readonly names: readonly string[] }
  | {
      readonly by: 'image';
      readonly words: readonly string[];
      readonly sinceMs: number | undefined;
    }
  | {
      readonly by: 'project';
      readonly project: string | undefined;
      readonly directory: string;
      readonly files: readonly string[];
      /** Empty: all of the project. */
      readonly services: readonly string[];
    };

export interface HandedWork {
  /** The name of the client. */
  readonly program: string;
  /** Without either of these, the work cannot be found. */
  readonly containers?: ContainerClaim;
  readonly units?: readonly string[];
}

/** Clients of daemons in which holdfast cannot look for the work. */
const otherClients = ['virsh', 'lxc', 'incus', 'machinectl', 'nerdctl', 'ctr', 'qm', 'pct'];

export function handedWork(line: CommandLine): HandedWork | undefined {
  // The first version of Compose is a script.
  const first = line.argv.findIndex((word) => !/(?:^|\/)(?:env|python[\d.]*)$|^\w+=/.test(word));
  const [path = '', ...words] = line.argv.slice(first);
  const program = basename(path);
  if (program === 'docker' || program === 'docker-compose') {
    const isCompose = program === 'docker-compose' || verbIn(words, dockerValues)[0] === 'compose';
    const containers = isCompose ? composeClaim(words, line) : dockerClaim(words, line);
    return containers && { program, containers };
  }
  if (program === 'systemd-run') return transientWork(words);
  const [verb = '', ...rest] = words.filter((word) => !word.startsWith('-'));
  if (program === 'systemctl' && verb === 'start' && !words.some(isOtherManager))
    return { program, units: rest.map(unitName) };
  const starts = words.some((word) => ['start', 'run', 'create', 'launch', 'up'].includes(word));
  return otherClients.includes(program) && starts ? { program } : undefined;
}

/** Options that take their value from the next word. */
const dockerValues = /^(?:-[Hcl]|--(?:host|context|config|log-level|detach-keys))$/;
const composeValues =
  /^(?:-[Hcfpt]|--(?:host|context|config|log-level|file|project-\w+|env-file|profile|ansi|progress|parallel|(?:wait-)?timeout|scale|pull|exit-code-from|(?:no-)?attach))$/;
const runValues =
  /^(?:-[upEHM]|--(?:unit|property|description|slice|service-type|uid|gid|nice|setenv|working-directory|host|machine))$/;

function dockerClaim(words: readonly string[], line: CommandLine): ContainerClaim | undefined {
  const plain = verbIn(words, dockerValues);
  const [verb, ...rest] = plain[0] === 'container' ? plain.slice(1) : plain;
  if (verb === 'start') return { by: 'name', names: rest };
  if (verb !== 'run') return undefined;
  const names = valuesOf(words, '--name').slice(0, 1);
  return names.length > 0 ? { by: 'name', names } : { by: 'image', words, sinceMs: line.startedMs };
}

function composeClaim(words: readonly string[], line: CommandLine): ContainerClaim | undefined {
  const plain = verbIn(words, composeValues);
  const [verb, ...services] = plain[0] === 'compose' ? plain.slice(1) : plain;
  if (verb !== 'up' && verb !== 'start') return undefined;
  const files = valuesOf(words, '-f', '--file').map((file) => resolve(line.directory, file));
  const [given = dirname(files[0] ?? '.')] = valuesOf(words, '--project-directory');
  const [project] = valuesOf(words, '-p', '--project-name');
  return { by: 'project', project, directory: resolve(line.directory, given), files, services };
}

/** With `--scope` the command is a descendant of its caller, and is found as such. */
function transientWork(words: readonly string[]): HandedWork | undefined {
  const end = words.findIndex((word, at) => isOperand(word, words[at - 1], runValues));
  const options = words.slice(0, end);
  if (options.includes('--scope')) return undefined;
  const units = options.some(isOtherManager) ? [] : valuesOf(options, '-u', '--unit').map(unitName);
  return { program: 'systemd-run', ...(units.length > 0 && { units }) };
}

function isOtherManager(option: string): boolean {
  return /^(?:--user|--host|--machine|-[HM])/.test(option);
}

/** The verb of a command and its operands. */
function verbIn(words: readonly string[], takesValue: RegExp): readonly string[] {
  return words.filter((word, at) => isOperand(word, words[at - 1], takesValue));
}

function isOperand(word: string, before: string | undefined, takesValue: RegExp): boolean {
  return !word.startsWith('-') && !takesValue.test(before ?? '');
}

function valuesOf(words: readonly string[], ...options: readonly string[]): readonly string[] {
  return words.flatMap((word, at) => {
    if (options.includes(word)) return words[at + 1] ?? [];
    const option = options.find((it) => word.startsWith(`${it}=`));
    return option === undefined ? [] : word.slice(option.length + 1);
  });
}

/** Whether a process with this name (`comm`) may be such a client, or podman's monitor of a container. The command lines of all others need not be read. */
export function mayBeClient(name: string): boolean {
  return [
    'docker',
    'docker-compose',
    'systemd-run',
    'systemctl',
    'conmon',
    ...otherClients,
  ].includes(name);
}
