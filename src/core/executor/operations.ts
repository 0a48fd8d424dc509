import { type MonitorConfig, NOTIFY_TIMEOUT_MS } from '../../model/config.ts';
import type { InstanceId } from '../../model/ids.ts';
import type { AgentAction, Operation } from '../../model/operation.ts';
import { cloneMeta, isBound, nameForAgent } from '../../model/resources/clone-shape.ts';
import type { Order } from '../../model/status.ts';
import { copyLists } from './copy-lists.ts';
import type { Work } from './executor-io.ts';
import type { StopStep } from './forced-stop.ts';

/** The timeout for resources without a monitor in the configuration. */
const PROBE_TIMEOUT_MS = 20_000;
/** A process that a signal does not end within this time waits for a device. */
const KILL_TIMEOUT_MS = 5000;

/** The operation that carries out an order. */
export function orderedOperation(id: number, order: Order, work: Work): Operation {
  const { operations } = work.primitive;
  const { startTimeoutMs, migrateTimeoutMs = startTimeoutMs } = operations;
  switch (order.action) {
    case 'probe':
      return probeOperation(id, order, work);
    case 'start': {
      const meta: Meta = order.takeover ? { takeover: 'yes' } : {};
      const start = operation(id, order, work, 'start', { timeoutMs: startTimeoutMs, meta });
      return order.knownPaths === undefined ? start : { ...start, knownPaths: order.knownPaths };
    }
    case 'stop': {
      const timeoutMs = Math.min(
        operations.stopTimeoutMs,
        work.stopWithinMs ?? Number.POSITIVE_INFINITY,
      );
      const limited = work.stopWithinMs === undefined ? work : { ...work, unitLimited: [] };
      return operation(id, order, limited, 'stop', { timeoutMs, meta: {} });
    }
    case 'promote': {
      const timeoutMs = operations.promoteTimeoutMs ?? startTimeoutMs;
      return operation(id, order, work, 'promote', { timeoutMs, meta: {} });
    }
    case 'demote': {
      const timeoutMs = operations.demoteTimeoutMs ?? operations.stopTimeoutMs;
      return operation(id, order, work, 'demote', { timeoutMs, meta: {} });
    }
    case 'reload':
      return operation(id, order, work, 'reload', { timeoutMs: startTimeoutMs, meta: {} });
    case 'migrate-to':
    case 'migrate-from': {
      const [source, target] =
        order.action === 'migrate-to' ? [order.node, order.peer] : [order.peer, order.node];
      const meta = { 'migrate-source': source ?? '', 'migrate-target': target ?? '' };
      return operation(id, order, work, order.action, { timeoutMs: migrateTimeoutMs, meta });
    }
  }
}

export function probeOperation(
  id: number,
  order: Pick<Order, 'instance' | 'incarnation'>,
  work: Work,
): Operation {
  const { operations } = work.primitive;
  return {
    ...operation(id, order, work, 'monitor', {
      timeoutMs: operations.monitors[0]?.timeoutMs ?? PROBE_TIMEOUT_MS,
      meta: { interval: '0' },
    }),
    // It changes nothing, and must also work when the gate is not open yet.
    exclusive: false,
  };
}

/** Puts a running instance under the lease, or takes it out of that. */
export function handOverOperation(
  id: number,
  place: Pick<Order, 'instance' | 'incarnation'>,
  work: Work,
  action: 'adopt' | 'release',
): Operation {
  return operation(id, place, work, action, { timeoutMs: PROBE_TIMEOUT_MS, meta: {} });
}

/** The stop or the start of a local restart, which has no order yet. */
export function restartOperation(
  id: number,
  place: Pick<Order, 'instance' | 'incarnation'>,
  work: Work,
  action: 'stop' | 'start',
): Operation {
  const { startTimeoutMs, stopTimeoutMs } = work.primitive.operations;
  const timeoutMs = action === 'start' ? startTimeoutMs : stopTimeoutMs;
  return operation(id, place, work, action, { timeoutMs, meta: {} });
}

/** A start that may follow soon, for agents that can prepare it. */
export function expectedStart(instance: InstanceId, work: Work): Operation {
  const timeoutMs = work.primitive.operations.startTimeoutMs;
  return operation(0, { instance, incarnation: 0 }, work, 'start', { timeoutMs, meta: {} });
}

/** A node that has lost its lease demotes a copy without an order; `look`: it checks the result with a monitor. */
export function selfDemotion(
  id: number,
  instance: InstanceId,
  work: Work,
  incarnation: number,
  step: 'demote' | 'look',
): Operation {
  const { demoteTimeoutMs, stopTimeoutMs } = work.primitive.operations;
  const timeoutMs = demoteTimeoutMs ?? stopTimeoutMs;
  const action = step === 'look' ? 'monitor' : 'demote';
  const meta = step === 'look' ? { interval: '0' } : {};
  return operation(id, { instance, incarnation }, work, action, { timeoutMs, meta });
}

/** A step of a stop that failed (`afterStop`), or the first step of any order once more. */
export function stopStepOperation(id: number, order: Order, work: Work, step: StopStep): Operation {
  switch (step) {
    case 'kill':
      return operation(id, order, work, 'kill', { timeoutMs: KILL_TIMEOUT_MS, meta: {} });
    case 'look':
      return probeOperation(id, order, work);
    case 'stop':
      return orderedOperation(id, order, work);
    case 'stop-again':
      return orderedOperation(id, order, { ...work, stopWithinMs: undefined, unitLimited: [] });
  }
}

/** A recurring check. */
export function monitorOperation(
  id: number,
  instance: InstanceId,
  work: Work,
  incarnation: number,
  monitor: MonitorConfig,
): Operation {
  const base = operation(id, { instance, incarnation }, work, 'monitor', {
    timeoutMs: monitor.timeoutMs,
    meta: { interval: String(monitor.intervalMs) },
  });
  return { ...base, checkLevel: monitor.depth };
}

/** How long an action on one copy waits until another copy has answered its notification, ms. */
export function notifyTimeoutMs(work: Work | undefined): number {
  return work?.primitive.operations.notifyTimeoutMs ?? NOTIFY_TIMEOUT_MS;
}

/** Notifies a copy before or after an action on other copies. */
export function notifyOperation(
  id: number,
  instance: InstanceId,
  work: Work,
  incarnation: number,
  meta: Meta,
): Operation {
  return operation(id, { instance, incarnation }, work, 'notify', {
    timeoutMs: notifyTimeoutMs(work),
    meta,
  });
}

type Meta = Readonly<Record<string, string>>;

/** Actions for which agents may need the state of the other copies. */
const changes: readonly AgentAction[] = ['start', 'stop', 'promote', 'demote'];

function operation(
  id: number,
  { instance, incarnation }: Pick<Order, 'instance' | 'incarnation'>,
  { primitive, shape, copies, isOnlyDemoted, isKept, mayOverlap, isHandedOver, unitLimited }: Work,
  action: AgentAction,
  how: { readonly timeoutMs: number; readonly meta: Meta },
): Operation {
  const { timeoutMs } = how;
  const name = nameForAgent(instance, shape);
  const lists = copies === undefined || !changes.includes(action) ? {} : copyLists(copies);
  return {
    id,
    instance,
    ...(name === instance ? {} : { nameForAgent: name }),
    agent: primitive.agent,
    action,
    parameters: primitive.parameters,
    meta: {
      name: action,
      timeout: String(timeoutMs),
      ...cloneMeta(instance, shape),
      ...lists,
      ...how.meta,
    },
    timeoutMs,
    ...(unitLimited?.includes(action) ? { isUnitLimited: true } : {}),
    incarnation,
    // A promotion that comes late must find the gate shut (R11).
    exclusive: isBound(instance, shape) && (!isOnlyDemoted || action === 'promote'),
    ...(isOnlyDemoted && action !== 'promote' ? { demotable: true } : {}),
    ...(isKept ? { keeps: true } : {}),
    ...(mayOverlap ? { mayOverlap } : {}),
    ...(isHandedOver ? { isHandedOver } : {}),
  };
}
