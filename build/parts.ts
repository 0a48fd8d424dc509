import { createWriteStream, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { finished } from 'node:stream/promises';
import { howEnded } from '../src/base/program-end.ts';
import { runProgram } from '../src/runtime/for-commands/run-program.ts';

/** How many checks of a part passed and failed. */
export interface Outcome {
  readonly passed: number;
  readonly failed: number;
  /** What there is to say of the failures. */
  readonly details?: string;
}

/** A program that checks something. */
export interface Part {
  readonly name: string;
  readonly argv: readonly string[];
  /** Added to the environment. */
  readonly env?: Readonly<Record<string, string>>;
  /** It is killed after this time, and has failed. */
  readonly minutesMax: number;
  /** Counts its checks by what it wrote. Default: it is one check, judged by its exit code. */
  readonly count?: (end: PartEnd) => Outcome;
  /** Runs beside the program until the returned function is called, and may add lines to its output. */
  readonly watch?: (say: (line: string) => void) => () => void;
  /** What one has to know to repeat it, in a few words. */
  readonly note?: string;
}

export interface PartEnd {
  /** Undefined where a signal ended it. */
  readonly exitCode: number | undefined;
  /** Standard output and standard error. */
  readonly output: string;
}

export interface PartResult extends Outcome {
  readonly name: string;
  readonly seconds: number;
  readonly note?: string | undefined;
  /** It was ended at its `minutesMax`. */
  readonly isTimedOut?: boolean;
}

const linesOfOutput = 30;
const columnsMax = 200;

/** Runs parts, keeps what they write in a directory, and ends them when this process is ended. */
export class PartRunner {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
    mkdirSync(directory, { recursive: true });
  }

  /** Runs a part, and shows only its result. */
  async runQuietly(part: Part): Promise<PartResult> {
    const result = await this.perform(part, () => {});
    console.log(resultLine(result));
    return result;
  }

  /** Runs parts quietly in their order, `places` of them side by side. */
  async runBeside(parts: readonly Part[], places: number): Promise<readonly PartResult[]> {
    const left = [...parts];
    const results: PartResult[] = [];
    const work = async (): Promise<void> => {
      for (let part = left.shift(); part !== undefined; part = left.shift()) {
        results.push(await this.runQuietly(part));
      }
    };
    await Promise.all(Array.from({ length: places }, work));
    return results;
  }

  /** Runs a part, and passes each line of its output to `show`. */
  async perform(part: Part, show: (text: string) => void): Promise<PartResult> {
    const { name, argv, env = {}, minutesMax, count = countOne, note } = part;
    const began = performance.now();
    const log = createWriteStream(join(this.#directory, `${fileNameOf(name)}.txt`));
    let output = '';
    const take = (text: string): void => {
      output += text;
      log.write(text);
      show(text);
    };
    const limits = { timeoutMs: Math.ceil(minutesMax * 60_000), graceMs: killDelayMs };
    const stopWatching = part.watch?.(take);
    const end = await runProgram(argv, { env, ...limits, onLine: take });
    stopWatching?.();
    if (end.exitCode === undefined) take(`${name} ${howEnded(end)}\n`);
    await finished(log.end());
    const seconds = (performance.now() - began) / 1000;
    const isTimedOut = end.kind === 'timed-out';
    return { name, seconds, note, isTimedOut, ...count({ exitCode: end.exitCode, output }) };
  }
}

const killDelayMs = 15_000;

/** The name of the files of a part, without an extension. */
export function fileNameOf(name: string): string {
  return name.replaceAll(/\W+/g, '-');
}

/**
 * The same part with only the processor time that other parts leave: for pure computation beside tests that mostly wait.
 * Each part is a session of its own, and Linux shares the time between sessions first, so the session is lowered too.
 */
export function inIdleTime(part: Part): Part {
  const lower = 'echo 19 2>/dev/null >/proc/self/autogroup; exec nice -n 19 "$@"';
  return { ...part, argv: ['sh', '-c', lower, 'sh', ...part.argv] };
}

function countOne({ exitCode, output }: PartEnd): Outcome {
  if (exitCode === 0) return { passed: 1, failed: 0 };
  const lines = output.trimEnd().split('\n').slice(-linesOfOutput);
  return { passed: 0, failed: 1, details: lines.map((it) => it.slice(0, columnsMax)).join('\n') };
}

export function heading(text: string): string {
  return `\n== ${text}`;
}

/** What came of one part, in one line. */
export function resultLine({ name, passed, failed, seconds, note }: PartResult): string {
  const more = note === undefined ? '' : ` (${note})`;
  return `${timeText(seconds).padStart(7)}  ${name}: ${passed} passed, ${failed} failed${more}`;
}

/**
 * The end of a run, which is enough to read: a line for each part, what failed, and a last line with the sums.
 * @param seconds of the whole run, which is less than the sum of its parts where they ran side by side
 */
export function summary(results: readonly PartResult[], seconds: number): string {
  return [
    heading('Time of each part'),
    ...results.map(resultLine),
    `${timeText(seconds).padStart(7)}  in all`,
    heading('Result'),
    verdict(results),
  ].join('\n');
}

/** What failed, and a last line with the sums. */
export function verdict(results: readonly PartResult[]): string {
  const sum = (key: 'passed' | 'failed'): number =>
    results.reduce((total, result) => total + result[key], 0);
  const bad = results.filter(({ failed }) => failed > 0);
  return [
    ...bad.flatMap(({ name, details = '' }) => [`--- ${name}`, details, '']),
    ...bad.map(({ name, failed }) => `failed: ${name} (${failed})`),
    `${sum('passed')} passed, ${sum('failed')} failed`,
  ].join('\n');
}

/** Minutes and seconds. */
export function timeText(seconds: number): string {
  const whole = Math.round(seconds);
  return `${Math.floor(whole / 60)}:${String(whole % 60).padStart(2, '0')}`;
}
