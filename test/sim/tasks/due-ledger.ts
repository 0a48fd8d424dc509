import type { Entry } from '../../../src/core/raft/entry.ts';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import type { TaskConfig, TaskStatus } from '../../../src/features/tasks/model.ts';
import type { TaskCommand } from '../../../src/features/tasks/state/task-command.ts';
import { tasks } from '../../../src/features/tasks/state.ts';
import type { Command } from '../../../src/model/command.ts';
import type { ResourceId } from '../../../src/model/ids.ts';
import { taskInstance } from '../features/tasks.ts';
import { Observer, Violation } from '../observer.ts';
import type { Activation } from '../world.ts';
import { duesBetween, type Pattern } from './second-calendar.ts';

/** A task of the simulator: its schedule is also known as numbers. */
export interface PlannedTask {
  readonly config: TaskConfig;
  readonly pattern: Pattern;
}

export interface DueCounts {
  /** Due times that the log has: each was run, or left out for a reason that it names. */
  handled: number;
  /** Of them: left out, as the settings of the task say. */
  leftOut: number;
  /** Due times at which the cluster could run nothing, and that a later one replaces (`missed: once` and `skip`). */
  replaced: number;
  /** Commands that began. */
  begun: number;
}

/** A leader that was active for this time after a due time has handled it. */
const LEADER_MS = 2000;
/** After a longer time without a due time (a step of the wall clock by years) only the last day is compared. */
const COMPARED_MS = 86_400_000;
/** With `missed: all`: number of missed due times that are made up for. */
const MADE_UP_MAX = 100;
/** A clock has returned if it is less than this behind the time from which it was set back. */
const RETURNED_MS = 3_600_000;
/** After all faults, due times are handled within this. */
const ON_TIME_MS = 5000;

/** Proof that a leader was at work: it wrote into the log at this time of its wall clock. */
interface Sign {
  readonly term: number;
  readonly atMs: number;
}

interface Account {
  readonly task: PlannedTask;
  /** Number of signs up to the last due time. */
  signsBefore: number;
  /** The last due times before the clock was set back. */
  readonly setBackFromMs: number[];
  begins: number;
  ownEnds: number;
  begun: number;
}

/**
 * Accounts for every due time of every task. It applies the log once more and compares each entry with its own calendar:
 * - Each due time of the schedule is in the log once, unless no leader could handle it in time.
 * - Each one in the log ends as a run, or is left out with a reason.
 * - A command begins at most once for each run, and at least once for each run that ended by itself.
 */
export class DueLedger extends Observer {
  readonly #state = new ClusterState();
  readonly #accounts: ReadonlyMap<ResourceId, Account>;
  readonly #byInstance: ReadonlyMap<string, Account>;
  readonly #signs: Sign[] = [];
  /** Number of leaders that have written something. */
  leaders = 0;
  readonly counts: DueCounts = { handled: 0, leftOut: 0, replaced: 0, begun: 0 };

  constructor(planned: readonly PlannedTask[]) {
    super();
    const accounts = planned.map((task): readonly [ResourceId, Account] => [
      task.config.id,
      { task, signsBefore: 0, setBackFromMs: [], begins: 0, ownEnds: 0, begun: 0 },
    ]);
    this.#accounts = new Map(accounts);
    this.#byInstance = new Map(accounts.map(([id, account]) => [taskInstance(id), account]));
  }

  override onActivation({ instance, active, why }: Activation): void {
    const account = this.#byInstance.get(instance);
    if (account === undefined || !active || why === 'thawed') return;
    account.begun += 1;
    this.counts.begun += 1;
  }

  onCommit(entry: Entry): void {
    if (entry.kind !== 'command') {
      this.#state.skip(entry.index);
      if (entry.kind === 'configuration') {
        this.#state.votersChanged(entry.configuration.voters);
      }
      return;
    }
    const command = entry.command as Command;
    const item =
      command.kind === 'section' && command.section === tasks.name
        ? (command.command as TaskCommand)
        : undefined;
    if (item === undefined || item.kind === 'follow') {
      this.#state.apply(command, entry.index);
      return;
    }
    const before = this.#status(item.task);
    const outcome = this.#state.apply(command, entry.index);
    const account = this.#accounts.get(item.task);
    const after = this.#status(item.task);
    if (account === undefined || before === undefined || after === undefined) return;
    if (item.kind === 'due' || item.kind === 'begin') this.#sign(entry.term, command.atMs);
    if (outcome.kind !== 'applied' || !outcome.changed) return;
    if (item.kind === 'due') this.#handled(account, before, after, item.dueMs, command.atMs);
    if (item.kind === 'clock-back') {
      account.signsBefore = this.#signs.length;
      account.setBackFromMs.push(before.handledMs);
    }
    if (item.kind === 'begin') account.begins += 1;
    if (item.kind === 'ended' && ['done', 'failed'].includes(item.outcome)) account.ownEnds += 1;
    this.#nothingForgotten(before, after);
  }

  #status(task: ResourceId): TaskStatus | undefined {
    return this.#state.sections.of(tasks).get(task);
  }

  #sign(term: number, atMs: number): void {
    const last = this.#signs.at(-1);
    if (last?.term !== term) this.leaders += 1;
    if (last?.term !== term || last.atMs !== atMs) this.#signs.push({ term, atMs });
  }

  #handled(
    account: Account,
    before: TaskStatus,
    after: TaskStatus,
    dueMs: number,
    atMs: number,
  ): void {
    const { config, pattern } = account.task;
    const afterMs = Math.max(before.handledMs, dueMs - COMPARED_MS);
    const dues = duesBetween(pattern, afterMs, dueMs);
    if (dues.at(-1) !== dueMs) {
      const text = `${config.id} (${pattern.schedule}) is not due at ${time(dueMs)}`;
      throw new Violation('safety', 'wrong-due', text);
    }
    const signs = dues.length > 1 ? this.#signs.slice(account.signsBefore) : [];
    for (const [at, missedMs] of dues.slice(0, -1).entries()) {
      const nextMs = dues[at + 1] ?? dueMs;
      const isReplaced =
        config.missed === 'all'
          ? duesBetween(pattern, dueMs, Math.min(atMs, dueMs + COMPARED_MS)).length >=
            MADE_UP_MAX - 2
          : !wasLed(signs, missedMs, nextMs);
      if (isReplaced) continue;
      const text = `${config.id} was due at ${time(missedMs)}, and the log goes on with ${time(dueMs)}`;
      throw new Violation('safety', 'due-forgotten', text);
    }
    account.signsBefore = this.#signs.length;
    this.counts.handled += 1;
    this.counts.replaced += dues.length - 1;
    if (after.waiting?.dueMs !== dueMs) this.counts.leftOut += 1;
    // A clock that was set back and has returned passes these due times for the second time.
    const isRepeated = account.setBackFromMs.some((ms) => dueMs <= ms && atMs > ms - RETURNED_MS);
    if (!isRepeated && !isKnown(after, dueMs))
      throw forgotten(after, `its due time ${time(dueMs)}`);
  }

  /** What waits or runs is still there, or its end is recorded. */
  #nothingForgotten(before: TaskStatus, after: TaskStatus): void {
    const { waiting, run } = before;
    if (waiting !== undefined && !isKnown(after, waiting.dueMs)) {
      throw forgotten(after, `its due time ${time(waiting.dueMs)}`);
    }
    if (run === undefined || after.run?.number === run.number) return;
    if (!after.ends.some((end) => end.run === run.number)) {
      throw forgotten(after, `its run ${run.number}`);
    }
  }

  /** At the end of a run of the simulator, long enough after the last fault. */
  checkEnd(): void {
    const nowMs = this.#signs.at(-1)?.atMs ?? 0;
    for (const { task, begins, ownEnds, begun } of this.#accounts.values()) {
      const { config, pattern } = task;
      if (begun > begins || begun < ownEnds) {
        const text = `${config.id} began ${begun} times; the log has ${begins} runs, and ${ownEnds} ended by themselves`;
        throw new Violation('safety', 'runs-differ', text);
      }
      const { handledMs = 0, run, waiting, ends = [] } = this.#status(config.id) ?? {};
      // Missed due times are made up for one after the other.
      const isActive =
        (run ?? waiting) !== undefined || (ends.at(-1)?.atMs ?? 0) > nowMs - ON_TIME_MS;
      if (config.missed === 'all' && isActive) continue;
      const fromMs = Math.max(handledMs, nowMs - COMPARED_MS);
      const [late] = duesBetween(pattern, fromMs, nowMs - ON_TIME_MS);
      if (late === undefined) continue;
      const text = `${config.id} was due at ${time(late)}, and it is ${time(nowMs)}`;
      throw new Violation('liveness', 'task-late', text);
    }
  }
}

/** Whether one leader was at work for a while between a due time and the next one. */
function wasLed(signs: readonly Sign[], dueMs: number, nextMs: number): boolean {
  const first = new Map<number, number>();
  for (const { term, atMs } of signs) {
    if (atMs < dueMs || atMs >= nextMs) continue;
    const sinceMs = first.get(term) ?? atMs;
    first.set(term, sinceMs);
    if (atMs - sinceMs >= LEADER_MS) return true;
  }
  return false;
}

function isKnown({ waiting, run, ends }: TaskStatus, dueMs: number): boolean {
  return [waiting, run, ...ends].some((item) => item?.dueMs === dueMs);
}

function forgotten({ task }: TaskStatus, what: string): Violation {
  return new Violation('safety', 'due-lost', `${task}: the log has lost ${what}`);
}

function time(ms: number): string {
  return new Date(ms).toISOString();
}
