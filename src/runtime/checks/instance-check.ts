import {
  type AskedForm,
  demandsIn,
  type ReadyCheck,
  readyQuestion,
} from '../../model/health/ready-check.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { gateOf } from '../../model/lease/gate-number.ts';
import type { Operation } from '../../model/operation.ts';
import type { Gate } from '../gate/gate.ts';
import { reasonLine, runCommand, tidyOutput } from '../resources/command.ts';
import type { Launcher } from '../resources/launcher.ts';
import { leaseEnded } from '../resources/result.ts';
import { ask } from './ask.ts';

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
  /** Matches that line if the program does not exist. */
  readonly missing: RegExp;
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
  { environment, reasonIn, missing }: CommandManner,
): Promise<string | undefined> {
  const until = performance.now() + timeoutMs;
  const demands = demandsIn(
    operation.parameters,
    kindOf(operation.agent).checkParameter?.name ?? '',
  );
  const asked = async (form: AskedForm): Promise<string | undefined> => {
    const leftMs = Math.max(1, until - performance.now());
    const finding = await ask(readyQuestion(form, leftMs, demands), signal);
    return finding.kind === 'passed' ? undefined : (finding.error ?? finding.text);
  };
  if (check.kind !== 'command') return await asked(check);
  const name = `ready-${operation.id}-${Math.round(performance.now() * 1000)}`;
  const cell = gate.makeCell(gateOf(operation), operation.instance, name);
  if (cell === undefined) return leaseEnded;
  const command = { launcher, cell, argv: check.argv, environment, outputDirectory, timeoutMs };
  const { end, stdout, stderr } = await runCommand({ ...command, ...(signal && { signal }) });
  tidyOutput(outputDirectory, cell, true);
  const orAsked = async (reason: string): Promise<string | undefined> => {
    if (check.otherwise === undefined || !missing.test(reason)) return reason;
    const problem = await asked(check.otherwise);
    return (
      problem && `there is no program ${check.argv.at(-1)}, and as the path of a URL: ${problem}`
    );
  };
  if (end.kind === 'not-run') return await orAsked(end.error);
  if (end.kind === 'gate-shut') return leaseEnded;
  if (end.kind === 'timed-out') return end.cause ?? `no answer within ${Math.round(timeoutMs)} ms`;
  if (end.kind !== 'exited') return end.kind;
  if (end.code === 0) return undefined;
  const reason = reasonIn(stderr) ?? reasonLine(stdout) ?? `exit code ${end.code}`;
  return await orAsked(reason);
}
