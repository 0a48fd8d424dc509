import type { InstanceId, NodeId } from '../../model/ids.ts';
import { isReleasedAndDown } from '../../model/lease/released.ts';
import { type InstanceStatus, isAlive, type Order, works } from '../../model/status.ts';
import type { Sight } from './seen-status.ts';

/**
 * What an instance does on one node. `running` needs a current report of that node. `stopped` needs such a report, or the end
 * of the node's lease. `held`: a person has stopped it, and the node stays its owner.
 */
export type InstanceState =
  | 'running'
  | 'starting'
  | 'stopping'
  | 'paused'
  | 'held'
  | 'failed'
  | 'blocked'
  | 'stopped'
  | 'unknown';

/**
 * - `no-news`: it ran on that node, or was to start there, and the asked node has no current reports from there.
 * - `outside-lease`: its node is away, and the end of the lease does not stop it.
 * - `not-probed`: it may have been started before the cluster knew it there, and no probe has answered yet.
 * - `may-be-alone`: the other one of two nodes may have started it alone.
 * - `no-quorum`: the other nodes may have started it without the knowledge of the asked one.
 */
export type UnknownCause =
  | 'no-news'
  | 'outside-lease'
  | 'not-probed'
  | 'may-be-alone'
  | 'no-quorum';

/** It has no `role`, so that no screen takes the last report of a node for the present. */
export interface InstanceView extends Omit<InstanceStatus, 'role' | 'isPaused'> {
  readonly state: InstanceState;
  /** With the state `unknown`. */
  readonly cause?: UnknownCause;
  /** The last report of its node, which may be old. `faulty`: it is there, and needs recovery. `dead`: it has ended, and is not cleaned up. */
  readonly last: 'working' | 'faulty' | 'dead' | 'held' | 'stopped';
  /** By that report. */
  readonly isPromoted: boolean;
}

/** The row of an instance about which a node has reported nothing. */
export function emptyRow(instance: InstanceId, node: NodeId): InstanceStatus {
  const none = { assignment: undefined, failed: undefined, blocked: undefined };
  return { instance, node, role: 'stopped', sinceMs: 0, ...none };
}

/**
 * @param orders the unanswered orders for this instance on this node
 * @param doubt why it may run there even if its row says that it does not
 */
export function instanceView(
  row: InstanceStatus,
  sight: Sight,
  orders: readonly Order[],
  doubt: UnknownCause | undefined,
): InstanceView {
  const { role, isPaused: _, ...details } = row;
  const view = { ...details, last: lastReport(row), isPromoted: role === 'promoted' };
  const state = reportedState(row, sight, orders);
  if (state === 'unknown') return { ...view, state, cause: 'no-news' };
  if (state === 'stopped' && doubt !== undefined)
    return { ...view, state: 'unknown', cause: doubt };
  return { ...view, state };
}

function reportedState(row: InstanceStatus, sight: Sight, orders: readonly Order[]): InstanceState {
  const has = (wanted: Order['action']): boolean => orders.some(({ action }) => action === wanted);
  if (row.blocked !== undefined) return 'blocked';
  if (row.isPaused) return 'paused';
  if (sight === 'gone') return 'stopped';
  if (sight === 'unknown') return row.role !== 'stopped' || has('start') ? 'unknown' : 'stopped';
  if (has('start')) return 'starting';
  if (has('stop')) return 'stopping';
  const states = { working: 'running', faulty: 'failed', dead: 'failed' } as const;
  const last = lastReport(row);
  return last === 'held' || last === 'stopped' ? last : states[last];
}

function lastReport(row: InstanceStatus): InstanceView['last'] {
  if (row.role === 'stopped') return 'stopped';
  if (works(row)) return 'working';
  if (isReleasedAndDown(row) || (row.failed ?? row.blocked) === undefined) return 'held';
  return isAlive(row) ? 'faulty' : 'dead';
}

/** Whether its node has last reported a process or an address of it. */
export function wasThere({ last }: InstanceView): boolean {
  return last === 'working' || last === 'faulty';
}

/** Whether that report is current. */
export function isThere(view: InstanceView): boolean {
  return wasThere(view) && view.state !== 'unknown' && view.state !== 'stopped';
}

/** Whether it is known to do its work. An instance does that until its stop has taken effect. */
export function isWorking({ state, last }: InstanceView): boolean {
  return last === 'working' && state !== 'unknown' && state !== 'stopped';
}
