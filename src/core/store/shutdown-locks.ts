import { sortedBy } from '../../base/order.ts';
import type { NodeId } from '../../model/ids.ts';
import { mayRunOnce } from '../../model/runs/rivals.ts';
import type { ShutdownLock } from '../../model/status.ts';
import type { State } from './state.ts';

/** Instances that run only once, on a node that asks to leave, wait for its return if the option says so. */
export function lockWhatRuns(state: State, node: NodeId, atMs: number): void {
  if (state.config === undefined || state.config.options.shutdownLockMs === 0) return;
  const locks: ShutdownLock[] = [];
  for (const { instance, node: at, role, assignment } of state.instances.values()) {
    if (at !== node || role === 'stopped' || assignment === undefined) continue;
    if (mayRunOnce(state.config, instance)) locks.push({ instance, node, sinceMs: atMs });
  }
  // Sorted, as in a state that was restored from a snapshot.
  const inOrder = sortedBy(locks, (lock) => lock.instance);
  if (locks.length > 0) state.locks = [...state.locks, ...inOrder];
}

/** Returns whether there was one. */
export function endLocks(state: State, isMeant: (lock: ShutdownLock) => boolean): boolean {
  const kept = state.locks.filter((lock) => !isMeant(lock));
  const isAny = kept.length < state.locks.length;
  if (isAny) state.locks = kept;
  return isAny;
}
