import type {
  ClusterConfig,
  MonitorConfig,
  OnFail,
  OperationWord,
  PrimitiveConfig,
} from '../config.ts';
import { primitiveOf } from '../ids.ts';
import type { Failure } from '../status.ts';
import { defaultApplies } from './resource-settings.ts';
import { primitiveById } from './resources.ts';

/** The `on-fail` setting for a failure; undefined: there is none, or the resource no longer exists. */
export function onFailOf(
  config: ClusterConfig,
  { instance, action, check }: Pick<Failure, 'instance' | 'action' | 'check'>,
): OnFail | undefined {
  const primitive = primitiveById(config, primitiveOf(instance));
  // The node that has judged an unanswered check has respected `on-fail` already.
  if (primitive === undefined || check === 'health') return undefined;
  const word = check === 'probe' ? check : words[action];
  if (word !== undefined) return onFailOfOperation(config, primitive, word);
  const monitor = failedMonitor(primitive, check);
  return monitor && onFailOfMonitor(config, primitive, monitor);
}

/** The monitor that has found a failure. The first one stands in for one that is not named, or no longer configured. */
export function failedMonitor(
  { operations: { monitors } }: PrimitiveConfig,
  check: Failure['check'],
): MonitorConfig | undefined {
  if (typeof check !== 'object') return monitors[0];
  const named = monitors.find(
    ({ intervalMs, depth, role }) =>
      intervalMs === check.intervalMs && depth === check.depth && role === check.role,
  );
  return named ?? monitors[0];
}

export function onFailOfMonitor(
  config: ClusterConfig,
  primitive: PrimitiveConfig,
  monitor: MonitorConfig,
): OnFail | undefined {
  const operation = { name: 'monitor', intervalMs: monitor.intervalMs };
  return monitor.onFail ?? onFailByDefault(config, primitive, operation);
}

/** What follows the failure of an operation that is done once. */
export function onFailOfOperation(
  config: ClusterConfig,
  primitive: PrimitiveConfig,
  word: OperationWord,
): OnFail | undefined {
  const operation = { name: word, intervalMs: 0 };
  return primitive.operations.onFail?.[word] ?? onFailByDefault(config, primitive, operation);
}

/** Whether its effect (node on standby, resource stopped) lasts until `cleanup`, no matter how old the failure is. */
export function isLasting(config: ClusterConfig, failure: Failure): boolean {
  const onFail = onFailOf(config, failure);
  return onFail === 'stop' || onFail === 'standby';
}

function onFailByDefault(
  { defaults }: ClusterConfig,
  primitive: PrimitiveConfig,
  operation: { readonly name: string; readonly intervalMs: number },
): OnFail | undefined {
  return defaults?.operations.find(
    ({ when, onFail }) =>
      onFail !== undefined && defaultApplies(when, { primitive, operation, nowMs: 0 }),
  )?.onFail;
}

const words: Partial<Record<Failure['action'], OperationWord>> = {
  start: 'start',
  stop: 'stop',
  promote: 'promote',
  demote: 'demote',
  'migrate-to': 'migrate',
  'migrate-from': 'migrate',
};
