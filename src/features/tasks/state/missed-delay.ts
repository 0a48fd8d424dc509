import type { ResourceId } from '../../../model/ids.ts';
import type { TaskConfig, TaskStatus } from '../model.ts';

/** After a power cut of all nodes, the resources start first. */
const FIRST_MS = 30_000;
const APART_MS = 10_000;
/** Many tasks are closer together, so that the last one begins within this time after the first. */
const SPREAD_MS = 300_000;

const byTasks = new WeakMap<readonly TaskConfig[], ReadonlyMap<ResourceId, number>>();

/**
 * How long the run for a missed due time waits; undefined: not at all. Each task has a time of its own, by its place among
 * those that make up for missed due times, so a new leader chooses the same one.
 */
export function missedDelayMs(
  tasks: readonly TaskConfig[],
  { task, ends }: TaskStatus,
  dueMs: number,
): number | undefined {
  // It is making up for several due times, and has waited before the first one.
  if (ends.some(({ outcome, atMs }) => outcome !== 'interrupted' && atMs > dueMs)) return undefined;
  const delays = byTasks.get(tasks) ?? delaysOf(tasks);
  byTasks.set(tasks, delays);
  return delays.get(task);
}

function delaysOf(tasks: readonly TaskConfig[]): ReadonlyMap<ResourceId, number> {
  const some = tasks.filter(({ schedule, missed }) => schedule !== undefined && missed !== 'skip');
  const apartMs = Math.min(APART_MS, SPREAD_MS / some.length);
  return new Map(some.map(({ id }, at) => [id, FIRST_MS + Math.round(at * apartMs)]));
}
