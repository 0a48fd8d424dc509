import { readHealthForm } from '../../../model/health/health-form.ts';
import type { Pipeline, Words } from './pipelines.ts';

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
  readonly acceptsAnyCertificate?: boolean | undefined;
  readonly timeoutMs?: number | undefined;
}

/** The options of a program that change nothing that `health:` could not do too: with a value, and without. */
interface Syntax {
  readonly valued: string;
  readonly plain: string;
}

const curl: Syntax = {
  valued: '-m -o -w --max-time --connect-timeout --output --write-out --noproxy',
  plain: '-s -S -f -k -I -L -q -4 --silent --show-error --fail --insecure --head --location',
};
const wget: Syntax = {
  valued: '-O -T -t --timeout --tries --output-document',
  plain: '-q --quiet --spider --no-check-certificate --no-verbose --no-proxy',
};
const netcat: Syntax = { valued: '-w', plain: '-z -v -n -4' };
const grep: Syntax = { valued: '', plain: '-q -c -F -s --quiet' };

const ANY_STATUS = '200-599';

/**
 * What `curl`, `wget`, `nc -z` or bash's `/dev/tcp` asks. Undefined: it is another command, or `health:` cannot ask the same.
 * @param compared the HTTP statuses with which the script compares a result
 */
export function networkProbe(
  program: string,
  [command = [], ...filters]: Pipeline,
  compared: readonly string[],
): NetworkProbe | undefined {
  const [, host, port] = /^\/dev\/tcp\/([^/]+)\/(\d+)$/.exec(command[0] ?? '') ?? [];
  if (port !== undefined) return probeOf(`tcp://${host}:${port}`);
  if (program === 'curl') return curlProbe(command, filters, compared);
  if (program === 'wget') return wgetProbe(command, filters);
  if (!['nc', 'ncat', 'netcat'].includes(program)) return undefined;
  const line = readOptions(command, netcat);
  if (line?.options.has('-z') !== true || line.others.length !== 2) return undefined;
  const probe = probeOf(`tcp://${line.others.join(':')}`);
  return probe && { ...probe, timeoutMs: timeOf(line, '-w') };
}

function curlProbe(
  command: Words,
  filters: Pipeline,
  compared: readonly string[],
): NetworkProbe | undefined {
  const line = readOptions(command, curl);
  const probe = line && urlProbe(line);
  if (line === undefined || probe === undefined) return undefined;
  const has = (...names: Words): boolean => names.some((name) => line.options.has(name));
  const asked = {
    ...probe,
    acceptsAnyCertificate: has('-k', '--insecure'),
    timeoutMs: timeOf(line, '-m') ?? timeOf(line, '--max-time'),
  };
  if (has('-w', '--write-out') || (has('-I', '--head') && filters.length > 0)) {
    const isKnown = compared.length > 0 && !has('-L', '--location');
    return isKnown ? { ...asked, status: compared.join(', ') } : undefined;
  }
  return withText({ ...asked, status: has('-f', '--fail') ? undefined : ANY_STATUS }, filters);
}

function wgetProbe(command: Words, filters: Pipeline): NetworkProbe | undefined {
  const line = readOptions(command, wget);
  const probe = line && urlProbe(line);
  if (line === undefined || probe === undefined) return undefined;
  const acceptsAnyCertificate = line.options.has('--no-check-certificate');
  const timeoutMs = timeOf(line, '-T') ?? timeOf(line, '--timeout');
  return withText({ ...probe, acceptsAnyCertificate, timeoutMs }, filters);
}

/** `| grep WORDS`, perhaps with `| wc -l`. */
function withText(probe: NetworkProbe, filters: Pipeline): NetworkProbe | undefined {
  const [first, ...others] = filters;
  if (first === undefined) return probe;
  const [text = '', ...more] = (first[0] === 'grep' && readOptions(first, grep)?.others) || [];
  const isPlain = /^[\w :=,"/-]+$/.test(text) && more.length === 0;
  return isPlain && others.every(([name]) => name === 'wc') ? { ...probe, text } : undefined;
}

function urlProbe({ others: [url = '', ...more] }: CommandLine): NetworkProbe | undefined {
  return more.length > 0 ? undefined : probeOf(url.includes('://') ? url : `http://${url}`);
}

function probeOf(url: string): NetworkProbe | undefined {
  const form = url.includes('$') ? undefined : readHealthForm(url);
  if (form === undefined || !('port' in form) || form.kind === 'dns') return undefined;
  const { host = 'localhost', port } = form;
  if (form.kind === 'port') return { scheme: 'tcp', host, port, path: '' };
  return form.login === undefined ? { scheme: form.kind, host, port, path: form.path } : undefined;
}

interface CommandLine {
  readonly options: ReadonlyMap<string, string>;
  readonly others: Words;
}

/** Reads `-sfm2`, `-m 2` and `--max-time=2`. Undefined: an option is not in the syntax. */
function readOptions([, ...words]: Words, syntax: Syntax): CommandLine | undefined {
  const options = new Map<string, string>();
  const others: string[] = [];
  const rest = [...words];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, long, short, tail = ''] = /^(?:(--[\w-]+)=?|(-\w))(.*)$/s.exec(word) ?? [];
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

function timeOf({ options }: CommandLine, name: string): number | undefined {
  const seconds = Number(options.get(name));
  return seconds > 0 ? Math.round(seconds * 1000) : undefined;
}
