import { constants } from 'node:os';
import { type ReadyCheck, readReady } from '../../model/health/ready-check.ts';
import { splitWords } from '../../model/text/words.ts';

export interface ProcessParameters {
  readonly argv: readonly string[];
  readonly user: string | undefined;
  readonly directory: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly ready: ReadyCheck | undefined;
  readonly stopSignal: NodeJS.Signals;
  /** Options of prlimit(1). */
  readonly limits: readonly string[];
}

/** Limits that prlimit(1) sets, by the names that it has for them. */
const names: readonly string[] = [
  'as',
  'core',
  'cpu',
  'data',
  'fsize',
  'locks',
  'memlock',
  'msgqueue',
  'nice',
  'nofile',
  'nproc',
  'rss',
  'rtprio',
  'sigpending',
  'stack',
];

const factors: Readonly<Record<string, number>> = { '': 1, K: 1024, M: 1024 ** 2, G: 1024 ** 3 };

/** Reads the parameters; returns a message if they are invalid. */
export function readProcessParameters(
  parameters: Readonly<Record<string, string>>,
): ProcessParameters | string {
  const { command, user, directory = '/', shell = 'no' } = parameters;
  if (command === undefined || command.trim() === '') return 'command is missing';
  const argv = shell === 'yes' ? ['/bin/sh', '-c', command] : splitWords(command);
  if (argv === undefined) return `command has a quote without end: ${command}`;
  if (!directory.startsWith('/')) return `directory is not an absolute path: ${directory}`;
  const environment = readEnvironment(parameters.environment ?? '');
  if (typeof environment === 'string') return environment;
  const ready = parameters.ready === undefined ? undefined : readReady(parameters.ready);
  if (ready?.kind === 'wrong') return `ready ${ready.message}`;
  const stopSignal = readSignal(parameters['stop-signal'] ?? 'SIGTERM');
  if (stopSignal === undefined) return `stop-signal is not a signal: ${parameters['stop-signal']}`;
  const limits = readLimits(parameters.limits ?? '');
  if (typeof limits === 'string') return limits;
  return { limits, argv, user, directory, environment, ready, stopSignal };
}

function readEnvironment(text: string): Record<string, string> | string {
  const words = splitWords(text);
  if (words === undefined) return 'environment has a quote without end';
  const environment: Record<string, string> = {};
  for (const word of words) {
    const [, name, value] = /^([A-Za-z_]\w*)=([\s\S]*)$/.exec(word) ?? [];
    if (name === undefined || value === undefined) return `environment needs NAME=VALUE: ${word}`;
    environment[name] = value;
  }
  return environment;
}

function readSignal(text: string): NodeJS.Signals | undefined {
  const name = text.toUpperCase().replace(/^(SIG)?/, 'SIG');
  return Object.keys(constants.signals).find((known): known is NodeJS.Signals => known === name);
}

/**
 * Reads `nofile=65536 core=unlimited memlock=64M`, separated by spaces or commas.
 * @returns options for prlimit(1), or an error message
 */
function readLimits(text: string): readonly string[] | string {
  const options: string[] = [];
  for (const word of text.split(/[\s,]+/).filter((item) => item !== '')) {
    const [, name = '', amount = '', unit = ''] =
      /^([a-z]+)=(\d{1,15}|unlimited)([KMG]?)$/.exec(word) ?? [];
    if (!names.includes(name)) return `limits needs NAME=AMOUNT with ${names.join(', ')}: ${word}`;
    const value = amount === 'unlimited' ? amount : String(Number(amount) * (factors[unit] ?? 1));
    options.push(`--${name}=${value}:${value}`);
  }
  return options;
}
