import { fileURLToPath } from 'node:url';
import { endText } from '../../../base/program-end.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { threadProgram } from '../../../runtime/thread-program.ts';
import type { Errand, ErrandEnd, JoinedReport, RoleReport } from './errand-protocol.ts';

const ERRAND_MS = 60_000;

/** An error with the code and the next step that the command reports. */
export class WitnessError extends Error {
  readonly code: string;
  readonly hint: string | undefined;

  constructor(code: string, message: string, hint?: string) {
    super(message);
    this.code = code;
    this.hint = hint;
  }
}

/** Runs an errand in a process that ends with it. Rejects with a `WitnessError`. */
export async function runErrand(errand: Errand & { readonly kind: 'join' }): Promise<JoinedReport>;
export async function runErrand(errand: Errand & { readonly kind: 'role' }): Promise<RoleReport>;
export async function runErrand(errand: Errand): Promise<JoinedReport | RoleReport> {
  const program = fileURLToPath(threadProgram('./errand.ts', import.meta.url));
  const options = { input: JSON.stringify(errand), timeoutMs: ERRAND_MS };
  const end = await runProgram([process.execPath, program], options);
  if (end.kind !== 'exited' || end.exitCode !== 0) {
    throw new WitnessError('internal', `${endText(end)}: ${end.stderr.trim().split('\n').at(-1)}`);
  }
  const result = JSON.parse(end.stdout) as ErrandEnd<JoinedReport | RoleReport>;
  if (result.kind === 'done') return result.report;
  throw new WitnessError(result.code, result.message, result.hint);
}
