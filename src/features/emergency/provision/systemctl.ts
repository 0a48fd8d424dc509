import { endText } from '../../../base/program-end.ts';
import { LocalError } from '../../../provision/local-types.ts';
import { runProgram } from '../../../runtime/run-program.ts';

/** Units have time limits of their own, and the recovery of a database can be long. */
const timeoutMs = 24 * 3_600_000;

/** Returns the output, or throws a `LocalError`. */
export async function systemctl(...words: readonly string[]): Promise<string> {
  const end = await runProgram(['systemctl', ...words], { timeoutMs });
  if (end.exitCode !== 0) throw new LocalError('unavailable', endText(end));
  return end.stdout.trim();
}
