import type { NodeEffect } from '../../../src/core/node/node-io.ts';
import type { Entry } from '../../../src/core/raft/entry.ts';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import type { Position } from '../../../src/features/positions/model.ts';
import { positions } from '../../../src/features/positions/state.ts';
import { taskProtocol } from '../../../src/features/tasks/model/protocol.ts';
import type { TaskCommand } from '../../../src/features/tasks/state/task-command.ts';
import { tasks } from '../../../src/features/tasks/state.ts';
import type { Command } from '../../../src/model/command.ts';
import type { ResourceId } from '../../../src/model/ids.ts';
import { Observer, Violation } from '../observer.ts';

export interface LocalCounts {
  /** Commands that began without a quorum, and those of them whose end the log has. */
  local: number;
  recorded: number;
  /** Saves of positions that the log has accepted, and those that it has refused. */
  saved: number;
  refused: number;
}

/** A run of a task, or a resource from its start to its stop, as its host saw it begin. */
export interface Began {
  readonly name: ResourceId;
  readonly run: number;
  readonly host: number;
}

/**
 * Applies the log once more, and checks the runs without a quorum and the positions:
 * - A run is recorded once, and the cluster does not begin a due time again whose success it has recorded.
 * - No save of a run is accepted after a later run has begun on any host, and the saves of one run keep their order.
 */
export class LocalLedger extends Observer {
  readonly counts: LocalCounts = { local: 0, recorded: 0, saved: 0, refused: 0 };
  /** The runs of the log and of resources, in the order in which they began. */
  readonly began: Began[] = [];
  /** By task: the latest due time for which any host has begun a command. */
  readonly begunMs: Map<ResourceId, number> = new Map();
  /** `NODE NUMBER` of each run without a quorum whose end the log has. */
  readonly recorded: Set<string> = new Set();
  readonly #state = new ClusterState();
  readonly #local = new Set<string>();
  readonly #doneMs = new Map<ResourceId, number>();
  /** By name: the newest run that the log has begun. */
  readonly #newest = new Map<string, number>();

  position(name: ResourceId): Position | undefined {
    return this.#state.sections.of(positions).get(name);
  }

  override onNodeEffect(host: number, effect: NodeEffect): void {
    const call = taskProtocol.callIn(effect);
    const order = call?.kind === 'local' ? call.order : call;
    if (order?.kind !== 'start' || order.config === undefined) return;
    const { task, dueMs, number, isLocal } = order.run;
    this.begunMs.set(task, Math.max(dueMs, this.begunMs.get(task) ?? 0));
    if (isLocal) this.counts.local = this.#local.add(`${host} ${number}`).size;
    else this.began.push({ name: task, run: number, host });
  }

  onCommit(entry: Entry): void {
    if (entry.kind !== 'command') {
      this.#state.skip(entry.index);
      if (entry.kind === 'configuration') this.#state.votersChanged(entry.configuration.voters);
      return;
    }
    const command = entry.command as Command;
    const before = new Map(this.#state.sections.of(positions));
    const outcome = this.#state.apply(command, entry.index);
    const isChange = outcome.kind === 'applied' && outcome.changed;
    this.#noteStarts();
    if (command.kind !== 'section') return;
    if (command.section === tasks.name && isChange) this.#task(command.command as TaskCommand);
    if (command.section !== positions.name) return;
    this.counts[isChange ? 'saved' : 'refused'] += 1;
    for (const now of this.#state.sections.of(positions).values()) {
      if (now.version === entry.index) this.#saved(now, before.get(now.name));
    }
  }

  #noteStarts(): void {
    for (const { instance, id, action, node } of this.#state.orders()) {
      if (action !== 'start' || id <= (this.#newest.get(instance) ?? 0)) continue;
      this.#newest.set(instance, id);
      const host = this.#state.members().findIndex((member) => member.node === node);
      this.began.push({ name: instance as string as ResourceId, run: id, host });
    }
  }

  #task(command: TaskCommand): void {
    if (command.kind === 'follow') return;
    const { task } = command;
    const { run, ends = [] } = this.#state.sections.of(tasks).get(task) ?? {};
    if (command.kind === 'begin' && run !== undefined) {
      this.#newest.set(task, run.number);
      if (run.dueMs > (this.#doneMs.get(task) ?? 0)) return;
      throw new Violation(
        'safety',
        'due-repeated',
        `${task} was done without a quorum, and begins again`,
      );
    }
    if (command.kind !== 'local') return;
    for (const { number, dueMs, end } of command.runs) {
      if (end === undefined) continue;
      if (ends.filter((item) => item.run === number && item.node === command.node).length > 1) {
        throw new Violation('safety', 'recorded-twice', `run ${number} of ${task} has two ends`);
      }
      this.counts.recorded = this.recorded.add(`${command.node} ${number}`).size;
      if (end.outcome === 'done')
        this.#doneMs.set(task, Math.max(dueMs, this.#doneMs.get(task) ?? 0));
    }
  }

  /** A value is `RUN COUNT`. */
  #saved({ name, value }: Position, before: Position | undefined): void {
    const [run = 0, count = 0] = value.split(' ').map(Number);
    const [formerRun = 0, formerCount = 0] = (before?.value ?? '').split(' ').map(Number);
    const isOvertaken = run === formerRun && count < formerCount;
    if (run >= (this.#newest.get(name) ?? 0) && !isOvertaken) return;
    throw new Violation('safety', 'late-save', `${value} of ${name} has replaced ${before?.value}`);
  }
}
