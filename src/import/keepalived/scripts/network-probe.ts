import { readHealthForm } from '../../../model/health/health-form.ts';
import { splitWords } from '../../../model/text/words.ts';

/** A question over the network, in the terms of `health:`. */
export interface NetworkProbe {
  readonly scheme: 'http' | 'https' | 'tcp';
  readonly host: string;
  readonly port: number;
  /** Empty for a port. */
  readonly path: string;
  /** Undefined: 200 to 399. */
  readonly status?: string | undefined;
  readonly text?: string | undefined;
  readonly timeoutMs?: number | undefined;
}

/** The options of a program that change nothing that `health:` could not do too: with a value, and without. */
interface Syntax {
  readonly valued: string;
  readonly plain: string;
}

/** Not `-L` and `-I`: `health` follows no redirect, and asks with GET. For the same reason wget is missing. */
const curl: Syntax = {
  valued: '-m -o -w --max-time --connect-timeout --output --write-out --noproxy',
  plain: '-s -S -f -k -q --silent --show-error --fail --insecure',
};
const netcat: Syntax = { valued: '-w', plain: '-z -v' };
const grep: Syntax = { valued: '', plain: '-q -c -F -s --quiet' };

const ANY_STATUS = '200-599';

/** The question with the same result as this line of `curl`, `nc -z` or bash's `/dev/tcp`; undefined: there is none. */
export function networkProbe(line: string, isBash: boolean): NetworkProbe | undefined {
  const [, seconds, limited] = /^timeout ([1-9]\d*)s? (?!timeout)(.*)$/.exec(line) ?? [];
  if (limited !== undefined) {
    const probe = /^[<>:]/.test(limited) ? undefined : networkProbe(limited, false);
    return (
      probe && {
        ...probe,
        timeoutMs: Math.min(probe.timeoutMs ?? Infinity, Number(seconds) * 1000),
      }
    );
  }
  const inBash = /^bash -c (["'])(.*)\1$/.exec(line)?.[2] ?? (isBash ? line : '');
  const [, host, port] = /^(?:echo |: )?[<>] ?\/dev\/tcp\/([\w.]+)\/(\d+)$/.exec(inBash) ?? [];
  if (port !== undefined) return probeOf(`tcp://${host}:${port}`);
  const [first = '', filter, ...more] = line.split('|');
  if (filter !== undefined) return more.length > 0 ? undefined : filteredProbe(first, filter);
  const nc = readCommand(line, ['nc', 'ncat', 'netcat'], netcat);
  if (nc?.options.has('-z') && nc.others.length === 2) {
    const probe = probeOf(`tcp://${nc.others.join(':')}`);
    return probe && { ...probe, timeoutMs: msOf(nc.options.get('-w')) };
  }
  return curlOf(line)?.probe;
}

/** The question that passes if this line of curl prints exactly that status. */
export function statusProbe(line: string, status: string): NetworkProbe | undefined {
  const { probe, prints } = curlOf(line) ?? {};
  return probe && prints === 'status' && /^[2-5]\d\d$/.test(status)
    ? { ...probe, status }
    : undefined;
}

/** `curl … | grep TEXT` */
function filteredProbe(line: string, filter: string): NetworkProbe | undefined {
  const [text = '', ...more] = readCommand(filter, ['grep'], grep)?.others ?? [];
  if (!/^[\w :=,"/-]+$/.test(text) || more.length > 0) return undefined;
  const { probe, prints } = curlOf(line) ?? {};
  return probe && prints === 'body' ? { ...probe, text } : statusProbe(line, text);
}

interface Curl {
  /** The question with the exit code of curl. */
  readonly probe: NetworkProbe;
  readonly prints: 'body' | 'status' | 'other';
}

function curlOf(line: string): Curl | undefined {
  const { options, others: [url = '', ...more] = [] } = readCommand(line, ['curl'], curl) ?? {};
  const value = (short: string, long: string): string | undefined =>
    options?.get(short) ?? options?.get(long);
  const isPlain =
    /^(?:https?:\/\/)?(?:\[[\da-f:]+\])?[\w.:/?=&%-]+$/.test(url) && !url.includes('/.');
  const asked = isPlain ? probeOf(url.includes('://') ? url : `http://${url}`) : undefined;
  const output = value('-o', '--output');
  const format = value('-w', '--write-out');
  if (asked === undefined || more.length > 0 || (output ?? '/dev/null') !== '/dev/null') return;
  // curl and `health` do not verify a certificate in the same way.
  if (asked.scheme === 'https' && value('-k', '--insecure') === undefined) return;
  const probe = {
    ...asked,
    status: value('-f', '--fail') === undefined ? ANY_STATUS : undefined,
    timeoutMs: msOf(value('-m', '--max-time')),
  };
  if (output === undefined) return { probe, prints: format === undefined ? 'body' : 'other' };
  return { probe, prints: /^%\{http_code\}(?:\\n)?$/.test(format ?? '') ? 'status' : 'other' };
}

function probeOf(url: string): NetworkProbe | undefined {
  const form = readHealthForm(url);
  if (!('port' in form) || form.kind === 'dns') return undefined;
  const { host = 'localhost', port } = form;
  if (form.kind === 'port') return { scheme: 'tcp', host, port, path: '' };
  return form.login === undefined ? { scheme: form.kind, host, port, path: form.path } : undefined;
}

interface CommandLine {
  readonly options: ReadonlyMap<string, string>;
  readonly others: readonly string[];
}

/** Reads `-sfm2` and `-m 2`. Undefined: it is another program, has an option that is not in the syntax, or needs a shell. */
function readCommand(
  line: string,
  programs: readonly string[],
  syntax: Syntax,
): CommandLine | undefined {
  const [path = '', ...rest] = splitWords(line) ?? [];
  const needsShell = /[$`&<>()]/.test(line.replaceAll(/'[^']*'|"[^"$`]*"/g, ''));
  if (needsShell || !programs.includes(path.replace(/^(?:\/usr)?\/bin\//, ''))) return undefined;
  const options = new Map<string, string>();
  const others: string[] = [];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, long, short, tail = ''] = /^(?:(--[\w-]+$)|(-\w))(.*)$/s.exec(word) ?? [];
    const name = long ?? short;
    if (name === undefined) others.push(word);
    else if (syntax.valued.split(' ').includes(name))
      options.set(name, tail || (rest.shift() ?? ''));
    else if (syntax.plain.split(' ').includes(name)) {
      options.set(name, '');
      if (tail !== '') rest.unshift(`-${tail}`);
    } else return undefined;
  }
  return { options, others };
}

function msOf(seconds: string | undefined): number | undefined {
  return Number(seconds) > 0 ? Math.round(Number(seconds) * 1000) : undefined;
}
