import { type Plain, unless } from '../../../model/config-file/plain.ts';
import { durationText } from '../../../model/text/duration.ts';
import type { Remarks } from '../remarks.ts';
import type { ScriptFiles } from '../scripts/script-files.ts';
import { scriptMeaning } from '../scripts/script-meaning.ts';
import type { Settings } from './settings.ts';

export interface CheckerFrom {
  readonly isUdp: boolean;
  /** The back end. */
  readonly host: string;
  readonly port: number;
  readonly scriptFiles: ScriptFiles;
  readonly path: readonly string[];
  readonly remarks: Remarks;
}

/** Returns the question of a checker as keys of `check:`; undefined: a farm cannot ask it. */
type QuestionReader = (checker: Settings, from: CheckerFrom) => Plain | undefined;

const readers: ReadonlyMap<string, QuestionReader> = new Map<string, QuestionReader>([
  ['HTTP_GET', (checker, from) => webQuestion('http', checker, from)],
  ['SSL_GET', (checker, from) => webQuestion('https', checker, from)],
  ['TCP_CHECK', (checker, from) => portOf(checker, from)],
  ['SMTP_CHECK', mailQuestion],
  ['DNS_CHECK', (it, { isUdp }) => (isUdp ? { dns: it.values('name')?.[0] ?? '.' } : undefined)],
  // The check of a UDP farm without a question is both of these.
  ['PING_CHECK', (_, { isUdp }) => (isUdp ? {} : undefined)],
  ['UDP_CHECK', (_, { isUdp }) => (isUdp ? {} : undefined)],
  ['MISC_CHECK', scriptQuestion],
]);

/** The default of `retry`, where it is not 1. */
const retries: Readonly<Record<string, number>> = { DNS_CHECK: 3, MISC_CHECK: 0 };

/** `check:` of a farm for a `real_server`. Undefined: it has no checker. */
export function readChecker(server: Settings, from: CheckerFrom): Plain | undefined {
  const { path, remarks, isUdp } = from;
  // HAProxy keeps the connections of a back end that fails.
  server.values('inhibit_on_failure');
  let check: Plain | undefined;
  /** Those of a checker whose question is lost. */
  let times: Plain | undefined;
  for (const block of server.blocks(/_(?:CHECK|GET)$/)) {
    if (check !== undefined) {
      remarks.without(path, block, oneCheck);
      continue;
    }
    const checker = server.enter(block);
    const question = readers.get(block.name)?.(checker, from);
    if (question !== undefined) check = { ...question, ...timesOf(checker) };
    else {
      times ??= timesOf(checker);
      checker.blocks(/./);
      const why =
        block.name === 'MISC_CHECK' ? 'balancers run no programs' : 'this farm cannot ask that';
      const instead = isUdp ? 'a ping and an empty datagram' : 'a TCP connection';
      const text = `${block.name}: ${why}. Without another check, ${instead} must succeed`;
      remarks.decide(path, block.at, text, 'left-out');
    }
  }
  return check ?? times;
}

const oneCheck = 'a farm asks one question, and the first one counts';

function timesOf(checker: Settings): Plain {
  const time = (names: readonly string[], usualS: number): string =>
    durationText(Math.round(checker.number(names, usualS, 0.1, 600) * 1000));
  const retry = checker.number(['retry', 'nb_get_retry'], retries[checker.block.name] ?? 1, 0, 99);
  return {
    every: time(['delay_loop'], 60),
    timeout: time(['connect_timeout', 'misc_timeout'], 5),
    fall: Math.round(retry) + 1,
    rise: 1,
  };
}

/** A UDP farm checks by TCP only if it has the port. */
function portOf(checker: Settings, { isUdp, port }: CheckerFrom, usual: number = port): Plain {
  const asked = Number(checker.values('connect_port')?.[0] ?? usual);
  return asked === port && !isUdp ? {} : { port: asked };
}

function webQuestion(scheme: 'http' | 'https', checker: Settings, from: CheckerFrom): Plain {
  const [first, ...others] = checker.blocks(/^url$/);
  for (const other of others) from.remarks.without(from.path, other, oneCheck);
  const url = first === undefined ? checker : checker.enter(first);
  // The farm sends the host name in TLS too.
  checker.values('enable_sni');
  return {
    [scheme]: url.values('path')?.[0] ?? '/',
    status: url.values('status_code')?.join(', ') ?? '200-299',
    ...unless('host', url.values('virtualhost')?.[0], undefined),
    ...portOf(checker, from),
  };
}

function mailQuestion(checker: Settings, from: CheckerFrom): Plain | undefined {
  if (from.isUdp) return undefined;
  return { smtp: checker.values('helo_name')?.[0] ?? 'localhost', ...portOf(checker, from) };
}

/** A script that only asks its back end with curl or nc. */
function scriptQuestion(checker: Settings, from: CheckerFrom): Plain | undefined {
  const command = checker.values('misc_path')?.join(' ') ?? '';
  const { isComplete, services, probes } = scriptMeaning(command, from.scriptFiles);
  const [probe, ...others] = probes;
  const isPlain = isComplete && services.length + others.length === 0;
  if (!isPlain || probe?.host !== from.host || probe.text !== undefined) return undefined;
  checker.values('user');
  const { scheme, path, status, port } = probe;
  const request =
    scheme === 'tcp' ? {} : { [scheme]: path, ...unless('status', status, undefined) };
  return { ...request, ...portOf(checker, from, port) };
}
