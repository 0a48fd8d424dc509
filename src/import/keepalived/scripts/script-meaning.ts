import { basename } from 'node:path';
import { quotedWord } from '../../quoted-word.ts';
import { type NetworkProbe, networkProbe } from './network-probe.ts';
import { type Pipeline, pipelinesOf, type Words } from './pipelines.ts';
import type { ScriptFiles } from './script-files.ts';

/** What a check script does, as far as its commands show that. */
export interface ScriptMeaning {
  /** The processes and units that it tests or starts. */
  readonly services: readonly string[];
  /** A line that tests one of these processes and changes nothing. */
  readonly processTest: string | undefined;
  readonly probes: readonly NetworkProbe[];
  /** It ends keepalived to give the address up, and its exit code may say nothing. */
  readonly endsKeepalived: boolean;
  /** It does nothing else, except for output and waiting. */
  readonly isComplete: boolean;
  /** A script file that was not found. */
  readonly missing: string | undefined;
}

type Deed =
  | { readonly kind: 'service'; readonly name: string; readonly test?: string | undefined }
  | { readonly kind: 'probe'; readonly probe: NetworkProbe }
  | { readonly kind: 'ends-keepalived' }
  | { readonly kind: 'unknown'; readonly missing?: string | undefined };

/** Shells may call each other this often. */
const DEPTH_MAX = 3;

export function scriptMeaning(command: string, files: ScriptFiles): ScriptMeaning {
  // With a leading `!` the check passes while the service does not work.
  const deeds: readonly Deed[] = /^\s*!/.test(command)
    ? [{ kind: 'unknown' }]
    : deedsOf(pipelinesOf(command), files, 0);
  const services = deeds.filter((deed) => deed.kind === 'service');
  const unknown = deeds.filter((deed) => deed.kind === 'unknown');
  return {
    services: [...new Set(services.map(({ name }) => name))],
    processTest: services.find(({ test }) => test !== undefined)?.test,
    probes: deeds.flatMap((deed) => (deed.kind === 'probe' ? [deed.probe] : [])),
    endsKeepalived: deeds.some(({ kind }) => kind === 'ends-keepalived'),
    isComplete: unknown.length === 0,
    missing: unknown.find(({ missing }) => missing !== undefined)?.missing,
  };
}

/** @param files undefined inside of a file: the files that it calls are not read, because each could call many others */
function deedsOf(
  all: readonly Pipeline[],
  files: ScriptFiles | undefined,
  depth: number,
): readonly Deed[] {
  const comparisons = all.flat().filter(([name = '']) => /^(?:\[\[?|test|grep|!)$/.test(name));
  const statuses = comparisons.flat().flatMap((word) => word.match(/\b[2-5]\d\d\b/g) ?? []);
  return all.flatMap(([first = [], ...filters]) => {
    const command = withoutWrappers(first);
    const [path = '', ...values] = command;
    const program = basename(path);
    if (isIdle(program, values) && filters.every(isFilter)) return [];
    const probe = networkProbe(program, [command, ...filters], [...new Set(statuses)]);
    if (probe !== undefined) return [{ kind: 'probe', probe }];
    const deed = filters.every(isFilter) ? serviceDeed(path, values, filters) : undefined;
    if (deed !== undefined) return [deed];
    return depth < DEPTH_MAX ? calledDeeds(command, files, depth + 1) : [{ kind: 'unknown' }];
  });
}

/** The deeds of `sh -c LINE`, `sh FILE` and `FILE`. */
function calledDeeds(
  command: Words,
  files: ScriptFiles | undefined,
  depth: number,
): readonly Deed[] {
  const isShell = /^(?:ba|da)?sh$/.test(basename(command[0] ?? ''));
  const [path = '', ...values] = isShell ? command.slice(1) : command;
  if (isShell && path === '-c') return deedsOf(pipelinesOf(values[0] ?? ''), files, depth);
  if (!path.startsWith('/') || /^(?:\/usr)?\/s?bin\//.test(path) || files === undefined) {
    return [{ kind: 'unknown' }];
  }
  const text = files.read(path);
  if (text === undefined) return [{ kind: 'unknown', missing: path }];
  if (/^#!(?!.*\b(?:ba|da)?sh\b)/.test(text)) return [{ kind: 'unknown' }];
  return deedsOf(pipelinesOf(text, values), undefined, depth);
}

function withoutWrappers(words: Words): Words {
  const [first = '', second = ''] = words;
  const program = basename(first);
  if (program === 'timeout' && /^\d/.test(second)) return withoutWrappers(words.slice(2));
  return ['!', 'exec', 'sudo'].includes(program) ? withoutWrappers(words.slice(1)) : words;
}

const idlePrograms: ReadonlySet<string> = new Set(
  'echo printf logger date exit return sleep true false set :'.split(' '),
);

/** A command that tests nothing on the host. The guide of kubeadm asks `ip addr` only to choose a further URL. */
function isIdle(program: string, values: Words): boolean {
  if (['[', '[[', 'test'].includes(program)) return !values.some((it) => /^-[a-mo-yA-Z]$/.test(it));
  return (
    idlePrograms.has(program) || (program === 'ip' && /^a(?:ddr(?:ess)?)?$/.test(values.join()))
  );
}

function isFilter([path = '']: Words): boolean {
  return ['grep', 'egrep', 'wc', 'head', 'tee'].includes(basename(path));
}

function serviceDeed(path: string, values: Words, filters: Pipeline): Deed | undefined {
  const program = basename(path);
  const names = values.filter((word) => !word.startsWith('-'));
  const isSignalZero = /(?:^| )(?:-0|-s 0|--signal[ =]0)(?: |$)/.test(values.join(' '));
  if (program === 'systemctl' && names.length === 2) return unitDeed(names[1], names[0]);
  if (program === 'service' && names.length === 2) return unitDeed(names[0], names[1]);
  if (path.startsWith('/etc/init.d/')) return unitDeed(program, names[0]);
  if (program === 'ps') return listedProcess(values, filters);
  if (!['killall', 'pkill', 'pidof', 'pgrep'].includes(program)) return undefined;
  const [name, ...more] = names.filter((word) => word !== '0');
  if (name === undefined || more.length > 0) return undefined;
  if (program.includes('kill') && !isSignalZero) {
    return name === 'keepalived' ? { kind: 'ends-keepalived' } : undefined;
  }
  // The shell of a health check has the pattern in its own command line, and `pgrep -f` would find that.
  const isWhole = values.some((word) => /^-\w*f/.test(word));
  const test = isWhole
    ? `pgrep ${quotedWord(basename(name))}`
    : [path, ...values].map(quotedWord).join(' ');
  return { kind: 'service', name: basename(name), test };
}

function unitDeed(unit: string = '', verb: string = ''): Deed | undefined {
  const name = unit.replace(/\.service$/, '');
  if (name === 'keepalived') return verb === 'stop' ? { kind: 'ends-keepalived' } : undefined;
  const isKnown = ['is-active', 'status', 'start', 'restart'].includes(verb);
  return isKnown ? { kind: 'service', name } : undefined;
}

/** `ps -C NAME`, or `ps aux | grep NAME`, also as `[n]ginx`. */
function listedProcess(values: Words, filters: Pipeline): Deed | undefined {
  const patterns = filters
    .filter((words) => /grep$/.test(words[0] ?? '') && !words.some((it) => /^-\w*v/.test(it)))
    .map((words) => words.at(-1)?.replaceAll(/[[\]]/g, ''));
  const [name, ...more] = values.includes('-C') ? [values[values.indexOf('-C') + 1]] : patterns;
  if (name === undefined || more.length > 0) return undefined;
  return { kind: 'service', name, test: `pgrep ${quotedWord(name)}` };
}
