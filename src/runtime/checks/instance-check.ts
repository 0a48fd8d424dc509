import { gateOf } from '../../model/gate-number.ts';
import type { Question } from '../../model/health/question.ts';
import type { Operation } from '../../model/operation.ts';
import type { Gate } from '../gate/gate.ts';
import { reasonLine, runCommand, tidyOutput } from '../resources/command.ts';
import type { Launcher } from '../resources/launcher.ts';
import type { ReadyCheck } from '../resources/process-parameters.ts';
import { leaseEnded } from '../resources/result.ts';
import { ask } from './ask.ts';
import { urlQuestion } from './url-question.ts';

export interface CheckAround {
  readonly gate: Gate;
  readonly launcher: Launcher;
  readonly outputDirectory: string;
}

/** How an agent runs the commands of its checks. */
export interface CommandManner {
  readonly environment: Readonly<Record<string, string>>;
  /** The line of the error output that explains a failure. */
  readonly reasonIn: (stderr: string) => string | undefined;
}

export interface CheckLimits {
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/**
 * Why `ready` of a process, or `health` among the parameters of a container, fails; undefined: it passes. These checks are part
 * of an operation, so a command runs inside the gate and ends with the lease.
 */
export async function instanceProblem(
  { gate, launcher, outputDirectory }: CheckAround,
  operation: Operation,
  check: ReadyCheck,
  { timeoutMs, signal }: CheckLimits,
  { environment, reasonIn }: CommandManner,
): Promise<string | undefined> {
  if (check.kind !== 'command') {
    const finding = await ask(questionOf(check, timeoutMs), signal);
    return finding.kind === 'passed' ? undefined : (finding.error ?? finding.text);
  }
  const name = `ready-${operation.id}-${Math.round(performance.now() * 1000)}`;
  const cell = gate.makeCell(gateOf(operation), operation.instance, name);
  if (cell === undefined) return leaseEnded;
  const command = { launcher, cell, argv: check.argv, environment, outputDirectory, timeoutMs };
  const { end, stdout, stderr } = await runCommand({ ...command, ...(signal && { signal }) });
  tidyOutput(outputDirectory, cell, true);
  if (end.kind === 'not-run') return end.error;
  if (end.kind === 'gate-shut') return leaseEnded;
  if (end.kind === 'timed-out') return end.cause ?? `no answer within ${Math.round(timeoutMs)} ms`;
  if (end.kind !== 'exited') return end.kind;
  if (end.code === 0) return undefined;
  return reasonIn(stderr) ?? reasonLine(stdout) ?? `exit code ${end.code}`;
}

function questionOf(
  check: Exclude<ReadyCheck, { readonly kind: 'command' }>,
  timeoutMs: number,
): Question {
  if (check.kind === 'url') return urlQuestion(check.url, 'system', timeoutMs);
  if (check.kind === 'socket')
    return { kind: 'http', to: { socket: check.path }, path: '/', timeoutMs };
  return { kind: 'port', to: { host: check.host, port: check.port }, timeoutMs };
}
