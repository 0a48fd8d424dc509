import { runProgram } from '../run-program.ts';
import { linesOf, pause } from './command.ts';

/** The cause comes first; after it many programs say only that they have failed. */
const causePattern = /\b(?:emerg|alert|crit|critical|error|fatal|panic)\b/i;
/** Times, which the journal shows by itself, and which would make the same failure another text each time. */
const timePattern = /^\[?\d{4}[-/]\d\d[-/]\d\d[T ][\d:.,]+(?:Z| ?[+-]\d\d:?\d\d)?\]? *(?:UTC )?/;
const linesMax = 50;
/** The journal takes up the last words of a program after its end; on a busy host that takes some tenths of a second. */
const triesMax = 10;
const retryMs = 50;

/** Older output of a program that has run for long is not the cause of its end. */
export const lastWordsMs = 5000;
/** The recovery of a program that has died waits this long at most for its last words. */
const deathWaitMs = 250;

/** The line in the output of a program that names the cause of its failure: the first error, else the last line. */
export function causeLine(text: string): string | undefined {
  return errorLine(text) ?? linesOf(text).at(-1)?.replace(timePattern, '');
}

/** The first line in the output of a program that calls itself an error. */
export function errorLine(text: string): string | undefined {
  return linesOf(text)
    .find((line) => causePattern.test(line))
    ?.replace(timePattern, '');
}

/**
 * The cause of a failure, from the journal. Undefined: the program logged nothing, or there is no journal.
 * @param matches arguments of journalctl(1) that select the lines of one run of the program
 */
export async function causeInJournal(
  matches: readonly string[],
  tries: number = triesMax,
): Promise<string | undefined> {
  const argv = ['journalctl', '--quiet', '--output=cat', `--lines=${linesMax}`, ...matches];
  let text = '';
  for (let left = tries; left > 0; left -= 1) {
    const { exitCode, stdout } = await runProgram(argv);
    if (exitCode !== 0) break;
    // Without an error among them, the lines so far may be only the beginning.
    const isComplete = errorLine(stdout) !== undefined || (stdout !== '' && stdout === text);
    text = stdout;
    if (isComplete || left === 1) break;
    await pause(retryMs);
  }
  return causeLine(text);
}

/**
 * The same for a program that has died while it served. Its recovery waits for the answer, so a slow journal gives none.
 * @param startedMs wall clock
 */
export function causeOfDeath(match: string, startedMs = 0): Promise<string | undefined> {
  const since = sinceArgument(Math.max(startedMs, Date.now() - lastWordsMs));
  return soon(causeInJournal(['--boot', since, match], 2));
}

/** The result of some work, or undefined if a recovery cannot wait for it any longer. */
export function soon<T>(work: Promise<T> | undefined): Promise<T | undefined> {
  return Promise.race([work, pause(deathWaitMs).then(() => undefined)]);
}

/** The argument of journalctl(1) that selects the lines from a time on. */
export function sinceArgument(wallMs: number): string {
  return `--since=@${(wallMs / 1000).toFixed(3)}`;
}
