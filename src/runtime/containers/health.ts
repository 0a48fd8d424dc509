import { gateOf } from '../../model/gate-number.ts';
import type { Operation } from '../../model/operation.ts';
import type { Gate } from '../gate/gate.ts';
import { reasonLine, runCommand, tidyOutput } from '../resources/command.ts';
import type { Launcher } from '../resources/launcher.ts';
import { type ReadyCheck, readReady } from '../resources/process-parameters.ts';
import { answerProblem } from '../resources/ready-checks.ts';
import { leaseEnded } from '../resources/result.ts';
import { containerName, podmanEnvironment, podmanError } from './podman.ts';

export interface HealthAround {
  readonly gate: Gate;
  readonly launcher: Launcher;
  readonly outputDirectory: string;
}

/** The parameter `health` as a check on the host, or why it is invalid. */
export function healthCheck({ instance }: Operation, health: string): ReadyCheck | string {
  const name = containerName(instance);
  if (health === 'image') return { kind: 'command', argv: ['podman', 'healthcheck', 'run', name] };
  const check = readReady(health, 'health');
  if (typeof check === 'string' || check.kind !== 'command') return check;
  return { kind: 'command', argv: ['podman', 'exec', name, ...check.argv] };
}

/** Why the container is not healthy; undefined: it is. */
export async function healthProblem(
  { gate, launcher, outputDirectory }: HealthAround,
  operation: Operation,
  check: ReadyCheck,
  limits: { readonly timeoutMs: number; readonly signal: AbortSignal },
): Promise<string | undefined> {
  if (check.kind !== 'command') return await answerProblem(check, limits.timeoutMs, limits.signal);
  const { instance, id } = operation;
  // `podman exec` leaves its conmon for a moment, so the cell of the last check may remain.
  for (const cell of gate.cellsOf(instance)) if (cell.name.startsWith('ready-')) cell.remove();
  const name = `ready-${id}-${Math.round(performance.now() * 1000)}`;
  const cell = gate.makeCell(gateOf(operation), instance, name);
  if (cell === undefined) return leaseEnded;
  const command = { launcher, cell, argv: check.argv, environment: podmanEnvironment };
  const { end, stdout, stderr } = await runCommand({ ...command, outputDirectory, ...limits });
  tidyOutput(outputDirectory, cell, true);
  if (end.kind === 'not-run') return end.error;
  if (end.kind === 'gate-shut') return leaseEnded;
  if (end.kind === 'timed-out') return `no answer within ${Math.round(limits.timeoutMs)} ms`;
  if (end.kind !== 'exited') return end.kind;
  if (end.code === 0) return undefined;
  return podmanError(stderr) ?? reasonLine(stdout) ?? `exit code ${end.code}`;
}
