import { runProgram } from '../run-program.ts';
import { linesOf, pause } from './command.ts';

/** The cause comes first; after it many programs say only that they have failed. */
const causePattern = /\b(?:emerg|alert|crit|critical|error|fatal|panic)\b/i;
/** Times, which the journal shows by itself, and which would make the same failure another text each time. */
const timePattern = /^\[?\d{4}[-/]\d\d[-/]\d\d[T ][\d:.,]+(?:Z| ?[+-]\d\d:?\d\d)?\]? *(?:UTC )?/;
const linesMax = 50;
/** The journal takes up the last words of a program after its end; on a busy host that takes some tenths of a second. */
const [tries, retryMs] = [10, 50] as const;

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
export async function causeInJournal(matches: readonly string[]): Promise<string | undefined> {
  const argv = ['journalctl', '--quiet', '--output=cat', `--lines=${linesMax}`, ...matches];
  let text = '';
  for (let left = tries; left > 0; left -= 1) {
    const { exitCode, stdout } = await runProgram(argv);
    if (exitCode !== 0) break;
    // Without an error among them, the lines so far may be only the beginning.
    const isComplete = errorLine(stdout) !== undefined || (stdout !== '' && stdout === text);
    text = stdout;
    if (isComplete) break;
    await pause(retryMs);
  }
  return causeLine(text);
}
