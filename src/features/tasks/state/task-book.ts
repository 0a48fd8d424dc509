import type { ClusterConfig } from '../../../model/config.ts';
import type { ResourceId } from '../../../model/ids.ts';
import type { MemberStatus } from '../../../model/status.ts';
import { scheduleOf, type TaskConfig, type TaskRun, type TaskStatus, tasksById } from '../model.ts';

/** What the log contains of all tasks. Its items are replaced, never modified. */
export class TaskBook {
  readonly #statuses = new Map<ResourceId, TaskStatus>();
  /** Tasks with a run, or a due time that waits for one. */
  readonly #active = new Set<ResourceId>();
  /** Tasks that have changed since the leader last looked. Not a part of the replicated state. */
  readonly #news = new Set<ResourceId>();

  get size(): number {
    return this.#statuses.size;
  }

  get(task: ResourceId): TaskStatus | undefined {
    return this.#statuses.get(task);
  }

  /** The tasks, in the order in which they were added. */
  all(): readonly TaskStatus[] {
    return [...this.#statuses.values()];
  }

  active(): readonly TaskStatus[] {
    return [...this.#active].flatMap((task) => this.#statuses.get(task) ?? []);
  }

  put(status: TaskStatus): void {
    const { task, run, waiting } = status;
    this.#statuses.set(task, status);
    this.#news.add(task);
    if (run === undefined && waiting === undefined) this.#active.delete(task);
    else this.#active.add(task);
  }

  delete(task: ResourceId): void {
    this.#statuses.delete(task);
    this.#active.delete(task);
    this.#news.add(task);
  }

  /** For the leader: the tasks that have changed since the last call. */
  takeNews(): readonly ResourceId[] {
    if (this.#news.size === 0) return none;
    const news = [...this.#news];
    this.#news.clear();
    return news;
  }

  /** Whether the incarnation that had the run is over, at least by the end of its lease. */
  isOver(
    { node, incarnation }: Pick<TaskRun, 'node' | 'incarnation'>,
    members: readonly MemberStatus[],
  ): boolean {
    const member = members.find((item) => item.node === node);
    if (member === undefined || member.incarnation > incarnation) return true;
    return member.presence === 'down' || member.presence === 'left';
  }

  /** Whether it has exactly the configured tasks, with their present schedules. */
  follows({ tasks = [] }: ClusterConfig): boolean {
    const isKnown = (task: TaskConfig): boolean =>
      this.#statuses.get(task.id)?.schedule === scheduleOf(task);
    // Those whose last run is still ending.
    const deleted = this.active().filter(
      ({ task, run }) => run?.stop !== undefined && !tasksById({ tasks }).has(task),
    );
    return tasks.every(isKnown) && this.#statuses.size === tasks.length + deleted.length;
  }
}

const none: readonly never[] = [];
