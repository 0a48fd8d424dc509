import type { Prng } from '../../../src/base/prng.ts';
import type { LocalRun } from '../../../src/features/tasks/model/local-run.ts';
import type { LocalCall, TaskAnswer } from '../../../src/features/tasks/model/protocol.ts';
import type { TaskOrder, TaskRunEnd } from '../../../src/features/tasks/model.ts';
import type { ResourceId } from '../../../src/model/ids.ts';
import { Violation } from '../observer.ts';
import { between, exponential } from '../random-streams.ts';

interface Around {
  readonly prng: Prng;
  /** An action of the host, which a power-off cancels. */
  readonly later: (ms: number, action: () => void) => void;
  readonly deliver: (answer: TaskAnswer) => void;
  /** Whether a run of the task that the log has given to this host has processes. */
  readonly hasLoggedRun: (task: ResourceId) => boolean;
}

interface Begun {
  readonly task: ResourceId;
  end: TaskRunEnd | undefined;
}

const RUN_MEAN_MS = 4000;

/** The runs of one host without a quorum. No gate ends them; their list reaches the disk late. */
export class LocalHost {
  /** The runs whose end is on the disk, or was. The log must get each of them. */
  readonly durableEnds: Set<number> = new Set();
  readonly #around: Around;
  readonly #begun = new Map<number, Begun>();
  #inMemory: readonly LocalRun[] | undefined;
  #onDisk: readonly LocalRun[] = [];

  constructor(around: Around) {
    this.#around = around;
  }

  poweredOff(): void {
    this.#begun.clear();
    this.#inMemory = undefined;
  }

  isRunning(task: ResourceId): boolean {
    return [...this.#begun.values()].some((run) => run.task === task && run.end === undefined);
  }

  /** What a new agent process finds. */
  stored(): readonly LocalRun[] {
    return this.#inMemory ?? this.#onDisk;
  }

  perform(call: LocalCall): void {
    const { prng, later, deliver } = this.#around;
    if (call.kind === 'load-local') {
      later(between(prng, 1, 50), () =>
        deliver({ kind: 'local-runs', runs: this.stored(), begun: [...this.#begun.keys()] }),
      );
    } else if (call.kind === 'save-local') {
      this.#inMemory = call.runs;
      later(between(prng, 1, 300), () => {
        this.#onDisk = this.stored();
        for (const { number, end } of this.#onDisk) if (end) this.durableEnds.add(number);
      });
    } else this.#order(call.order);
  }

  #order(order: TaskOrder): void {
    const { prng, later, hasLoggedRun } = this.#around;
    if (order.kind === 'stop')
      later(between(prng, 1, 2000), () => this.#end(order.run, order.outcome));
    if (order.kind !== 'start') return;
    const { number, task } = order.run;
    if (this.#begun.has(number)) return this.#report(number);
    if (this.isRunning(task) || hasLoggedRun(task)) {
      throw new Violation('safety', 'two-runs', `a run of ${task} began beside another one`);
    }
    this.#begun.set(number, { task, end: undefined });
    const outcome = prng.chance(0.8) ? 'done' : 'failed';
    const durationMs = Math.round(exponential(prng, RUN_MEAN_MS));
    later(durationMs, () => this.#end(number, outcome, durationMs));
  }

  #end(number: number, outcome: TaskRunEnd['outcome'], durationMs = 1): void {
    const begun = this.#begun.get(number);
    if (begun === undefined || begun.end !== undefined) return;
    begun.end = { outcome, reason: 'it has ended', durationMs };
    this.#report(number);
  }

  #report(run: number): void {
    const { prng, later, deliver } = this.#around;
    const end = this.#begun.get(run)?.end;
    if (end !== undefined)
      later(between(prng, 1, 50), () => deliver({ kind: 'local-ended', run, end }));
  }
}
