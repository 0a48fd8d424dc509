import type { NodeInput } from '../../../src/core/node/node-io.ts';
import type { Entry } from '../../../src/core/raft/entry.ts';
import { nextDue } from '../../../src/features/tasks/calendar/due-times.ts';
import { taskProtocol } from '../../../src/features/tasks/model/protocol.ts';
import type { TaskConfig, TaskStatus } from '../../../src/features/tasks/model.ts';
import type { TaskCommand } from '../../../src/features/tasks/state/task-command.ts';
import { LATE_MS } from '../../../src/features/tasks/state/task-leader.ts';
import type { Command } from '../../../src/model/command.ts';
import type { ResourceId } from '../../../src/model/ids.ts';
import { Observer, Violation } from '../observer.ts';
import type { Simulation } from '../simulation.ts';

/** More missed due times are not made up for. */
const MISSED_MAX = 100;
/** After all faults the tasks are on time again within this. */
const ON_TIME_MS = 90_000;

/**
 * Due times as the log has them: none is handled twice, and none is forgotten; and no part of a run is forgotten. That no
 * task or part runs twice at the same time is what the world checks, as for resources.
 */
export class TaskChecker extends Observer {
  readonly #tasks: ReadonlyMap<ResourceId, TaskConfig>;
  /** The last due time of each task that the log has accepted. */
  readonly #last = new Map<ResourceId, number>();
  /** The parts of each run that have succeeded on any host, as the host saw it. */
  readonly #succeeded = new Map<number, Set<number>>();

  constructor(tasks: readonly TaskConfig[]) {
    super();
    this.#tasks = new Map(tasks.map((task) => [task.id, task]));
  }

  /** `accepted`: the state has applied it. */
  onCommit(entry: Entry): void {
    if (entry.kind !== 'command') return;
    const command = entry.command as Command;
    if (command.kind !== 'section' || command.section !== 'tasks') return;
    const item = command.command as TaskCommand;
    if (item.kind === 'clock-back') this.#clockBack(item.task, command.atMs);
    if (item.kind === 'due') this.#due(item.task, item.dueMs, command.atMs);
  }

  #clockBack(task: ResourceId, atMs: number): void {
    const last = this.#last.get(task);
    if (last !== undefined && last > atMs) this.#last.set(task, atMs);
  }

  #due(id: ResourceId, dueMs: number, atMs: number): void {
    const task = this.#tasks.get(id);
    const last = this.#last.get(id);
    // The state refuses it: another leader was faster.
    if (task?.schedule === undefined || (last !== undefined && dueMs <= last)) return;
    this.#last.set(id, dueMs);
    if (last === undefined || task.missed !== 'all') return;
    const next = nextDue(task.schedule, task.timeZone, last);
    const everyMs = (next ?? dueMs) - last;
    const isBeyondLimit = atMs - dueMs > (MISSED_MAX - 2) * everyMs - LATE_MS;
    if (next === dueMs || isBeyondLimit) return;
    const text = `${id} was due at ${next}, and at ${atMs} the log goes on with ${dueMs}`;
    throw new Violation('safety', 'due-forgotten', text);
  }

  override onNodeInput(_host: number, input: NodeInput): void {
    const answer = taskProtocol.answerIn(input);
    if (answer?.kind !== 'ended' || answer.part === undefined) return;
    if (answer.end.outcome !== 'done') return;
    const parts = this.#succeeded.get(answer.run) ?? new Set();
    this.#succeeded.set(answer.run, parts.add(answer.part.part));
  }

  /** No part counts as done that has never run to its end. */
  #checkParts({ task, ends }: TaskStatus): void {
    for (const { run = 0, parts } of ends) {
      const succeeded = this.#succeeded.get(run)?.size ?? 0;
      if (parts === undefined || parts.done <= succeeded) continue;
      const text = `run ${run} of ${task} counts ${parts.done} parts as done, and ${succeeded} were`;
      throw new Violation('safety', 'part-forgotten', text);
    }
  }

  /**
   * Whether every task is on time again after all faults. After the step of a clock a hundred missed due times may have to be
   * run one after another, and a run may take as long as its period: then it is enough that they are.
   */
  checkOnTime(simulation: Simulation): void {
    if (this.#tasks.size === 0) return;
    let late = 'no answer';
    let isAnyStuck = true;
    const firstHandled = new Map<string, number>();
    const isOnTime = (): boolean => {
      const request = { kind: 'read-section', section: 'tasks', request: 'list' } as const;
      simulation.request(0, { ...request, body: {}, after: undefined }, (answer) => {
        if (answer.kind !== 'section') return;
        const statuses = answer.value as readonly TaskStatus[];
        for (const status of statuses) this.#checkParts(status);
        const nowMs = simulation.host(0).clock.now() + simulation.host(0).clock.wallOffsetMs;
        const isStuck = ({ task, handledMs }: TaskStatus): boolean =>
          firstHandled.get(task) === handledMs;
        const texts = statuses.map((status) => this.#lateness(status, nowMs));
        late = texts.filter((text) => text !== undefined).join('; ');
        isAnyStuck = statuses.some((status, at) => texts[at] !== undefined && isStuck(status));
        for (const { task, handledMs } of statuses) {
          if (!firstHandled.has(task)) firstHandled.set(task, handledMs);
        }
      });
      return late === '';
    };
    if (simulation.waitFor(ON_TIME_MS, isOnTime, 500) || !isAnyStuck) return;
    simulation.fail('liveness', 'task-late', late);
  }

  #lateness({ task, handledMs, ends }: TaskStatus, nowMs: number): string | undefined {
    const config = this.#tasks.get(task);
    if (config?.schedule === undefined) return undefined;
    if (ends.length === 0) return `${task} has never run`;
    // The clocks of the hosts may differ by years; the leader goes by its own.
    const next = nextDue(config.schedule, config.timeZone, handledMs);
    const isFarOff = Math.abs(nowMs - handledMs) > 3_600_000;
    return isFarOff || next === undefined || nowMs - next < LATE_MS ? undefined : `${task} is late`;
  }
}
