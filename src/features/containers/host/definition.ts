import { type ReadyCheck, readReady } from '../../../model/health/ready-check.ts';
import type { Operation } from '../../../model/operation.ts';
import { secretOfParameter } from '../../../model/security/secret-names.ts';
import {
  type CheckAround,
  type CheckLimits,
  instanceProblem,
} from '../../../runtime/checks/instance-check.ts';
import { missingSecretText, storedBytes, storedSecret } from '../../../runtime/stored-secrets.ts';
import { type ContainerSpec, readContainer } from '../model/container.ts';
import { containerName, podmanEnvironment, podmanError } from './podman.ts';
import type { RunSpec } from './run-arguments.ts';

/** The parameters of an operation, read. */
export interface Definition {
  readonly spec: ContainerSpec;
  readonly check: ReadyCheck | undefined;
}

export function definitionOf(operation: Operation): Definition | string {
  const { spec, problems } = readContainer(operation.parameters);
  const [problem] = problems;
  if (problem !== undefined) return `${problem.key}: ${problem.message}`;
  if (spec.image === '') return 'image is missing';
  const check = spec.health === undefined ? undefined : healthCheck(operation, spec.health);
  return typeof check === 'string' ? check : { spec, check };
}

/** The parameter `health` as a check on the host, or why it is invalid. */
function healthCheck({ instance }: Operation, health: string): ReadyCheck | string | undefined {
  const name = containerName(instance);
  if (health === 'image') return { kind: 'command', argv: ['podman', 'healthcheck', 'run', name] };
  const check = readReady(health);
  if (check?.kind === 'wrong') return `health ${check.message}`;
  if (check?.kind !== 'command') return check;
  return { ...check, argv: ['podman', 'exec', name, ...check.argv] };
}

/** Why the container is not healthy; undefined: it is. */
export function healthProblem(
  around: CheckAround,
  operation: Operation,
  check: ReadyCheck,
  limits: CheckLimits,
): Promise<string | undefined> {
  // `podman exec` leaves its conmon for a moment, so the cell of the last check may remain.
  const cells = check.kind === 'command' ? around.gate.cellsOf(operation.instance) : [];
  for (const cell of cells) if (cell.name.startsWith('ready-')) cell.remove();
  const manner = {
    environment: podmanEnvironment,
    reasonIn: podmanError,
    missing: /invoke a command that was not found/,
  };
  return instanceProblem(around, operation, check, limits, manner);
}

/** The container with the values of its secrets, or which of them this node lacks. */
export function withSecrets(spec: ContainerSpec): RunSpec | string {
  const variables = withValues(spec.variables, storedSecret);
  if (typeof variables === 'string') return variables;
  const secrets = withValues(spec.secrets, storedBytes);
  return typeof secrets === 'string' ? secrets : { ...spec, variables, secrets };
}

function withValues<Value>(
  texts: ContainerSpec['variables'],
  stored: (name: string) => Value | undefined,
): Record<string, string | Value> | string {
  const values: Record<string, string | Value> = {};
  for (const [key, text] of Object.entries(texts)) {
    const name = secretOfParameter(text);
    const value = name === undefined ? text : stored(name);
    if (value === undefined) return missingSecretText(name ?? '');
    values[key] = value;
  }
  return values;
}

/** The longest time of the first health check of a start. Later ones get more, so that a slow check can pass. */
export function firstTryMs(check: ReadyCheck | undefined): number {
  return check?.kind === 'command' ? 30_000 : 2000;
}
