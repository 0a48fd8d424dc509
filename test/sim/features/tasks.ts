import type { Prng } from '../../../src/base/prng.ts';
import { answerDue } from '../../../src/features/tasks/calendar/due-times.ts';
import { EndedRuns } from '../../../src/features/tasks/model/ended-runs.ts';
import {
  type TaskAnswer,
  type TaskCall,
  taskProtocol,
} from '../../../src/features/tasks/model/protocol.ts';
import type { PartId, TaskOrder, TaskRunEnd } from '../../../src/features/tasks/model.ts';
import { type InstanceId, instanceId, type ResourceId } from '../../../src/model/ids.ts';
import { gateNumber } from '../../../src/model/lease/gate-number.ts';
import { Violation } from '../observer.ts';
import { between, exponential, forkPrng } from '../random-streams.ts';
import type { SimulatedFeature, SimulatedPort } from '../simulated-feature.ts';
import { LocalHost } from '../tasks/local-host.ts';
import type { World } from '../world.ts';

export const simulatedFeature: SimulatedFeature = {
  port: (host, { world, seed }) =>
    new TaskHost(host.index, world, forkPrng(seed, `tasks ${host.index}`), (answer) =>
      host.agent?.deliver(taskProtocol.answer(answer)),
    ),
};

/** What a host has in `/run` about a run or a part of one. */
interface KnownRun {
  readonly run: number;
  readonly part: PartId | undefined;
  readonly instance: InstanceId;
  end: TaskRunEnd | undefined;
}

const RUN_MEAN_MS = 6000;
const PART_MEAN_MS = 300;
const LOOK_MS = 250;

/** The name of a task or of one of its parts in the world; no resource has such a name. */
export function taskInstance(task: ResourceId, part?: number): InstanceId {
  return instanceId(part === undefined ? `.task-${task}` : `.task-${task}+${part}`);
}

function nameOf(run: number, part: PartId | undefined): string {
  return part === undefined ? String(run) : `${run} ${part.taken} ${part.part}`;
}

export function isTaskRun(instance: InstanceId): boolean {
  return instance.startsWith('.task-');
}

/**
 * The commands of tasks on one host. They outlive the agent, whose next process asks for them again, and end with their gate
 * or with the power.
 */
export class TaskHost implements SimulatedPort<TaskCall> {
  readonly protocol: typeof taskProtocol = taskProtocol;
  readonly local: LocalHost;
  readonly #host: number;
  readonly #world: World;
  readonly #prng: Prng;
  /** To the present process of the agent; what it does not take is reported to the next one. */
  readonly #deliver: (answer: TaskAnswer) => void;
  readonly #runs = new Map<string, KnownRun>();
  readonly #ended = new EndedRuns();

  constructor(host: number, world: World, prng: Prng, deliver: (answer: TaskAnswer) => void) {
    this.#host = host;
    this.#world = world;
    this.#prng = prng;
    this.#deliver = deliver;
    this.local = new LocalHost({
      prng,
      deliver,
      later: (ms, action) => this.#later(ms, action),
      hasLoggedRun: (task) => world.kernel(host).things.has(taskInstance(task)),
    });
  }

  /** `/run` is empty after a boot. */
  poweredOff(): void {
    this.#runs.clear();
    this.local.poweredOff();
  }

  perform(wish: TaskCall): void {
    if (wish.kind === 'find-dues') {
      const dues = wish.questions.map(answerDue);
      this.#later(between(this.#prng, 0.5, 5), () => this.#deliver({ kind: 'dues', dues }));
    } else if (wish.kind === 'local' || wish.kind === 'load-local' || wish.kind === 'save-local') {
      this.local.perform(wish);
    } else if (wish.kind === 'open') {
      const known = new Set([...this.#runs.values()].map(({ run }) => run));
      const forgotten = new Set(this.#ended.forgettable([...known], wish));
      for (const [name, { run }] of this.#runs) if (forgotten.has(run)) this.#runs.delete(name);
    } else if (wish.kind === 'stop') {
      const { run, part, outcome } = wish;
      this.#later(between(this.#prng, 1, 2000), () => this.#end(nameOf(run, part), outcome));
    } else this.#start(wish);
  }

  /** Whether a run or part has begun on this host since it booted. */
  knows(name: string): boolean {
    return this.#runs.has(name);
  }

  #start({ config, run, part }: TaskOrder & { kind: 'start' }): void {
    const { number, incarnation, task } = run;
    const name = nameOf(number, part);
    if (this.knows(name)) {
      const end = this.#runs.get(name)?.end;
      if (end !== undefined) this.#report(name, end);
      return;
    }
    const instance = taskInstance(task, part?.part);
    this.#runs.set(name, { run: number, part, instance, end: undefined });
    if (config === undefined) {
      this.#finish(name, { outcome: 'stopped', reason: 'had not begun', durationMs: 0 });
      return;
    }
    const gate = incarnation === 0 ? undefined : gateNumber(incarnation, false);
    let hasBegun = false;
    const killed = (): void => {
      // As on a real host, a run that is slow to die ends only with its last process, which `#watch` waits for.
      if (this.#world.kernel(this.#host).things.has(instance) && hasBegun) return;
      this.#finish(name, { outcome: 'interrupted', reason: 'it was killed', durationMs: 0 });
    };
    const inGate = (ms: number, run: () => void): void =>
      this.#world.inGate(this.#host, gate, ms, { instance, run, killed });
    inGate(between(this.#prng, 3, 60), () => {
      // It was stopped before it began.
      if (this.#runs.get(name)?.end !== undefined) return;
      if (this.#world.kernel(this.#host).things.has(instance) || this.local.isRunning(task)) {
        throw new Violation('safety', 'two-runs', `a run of ${task} began beside another one`);
      }
      if (!this.#world.start(this.#host, instance, gate, undefined)) {
        this.#finish(name, { outcome: 'interrupted', reason: 'the gate is shut', durationMs: 0 });
        return;
      }
      hasBegun = true;
      const outcome = this.#prng.chance(0.8) ? 'done' : 'failed';
      const meanMs = part === undefined ? RUN_MEAN_MS : PART_MEAN_MS;
      inGate(exponential(this.#prng, meanMs), () => this.#end(name, outcome));
      this.#watch(name);
    });
  }

  /** Notices that its processes were killed. */
  #watch(run: string): void {
    this.#later(LOOK_MS, () => {
      const known = this.#runs.get(run);
      if (known === undefined || known.end !== undefined) return;
      if (this.#world.kernel(this.#host).things.has(known.instance)) this.#watch(run);
      else this.#finish(run, { outcome: 'interrupted', reason: 'it was killed', durationMs: 0 });
    });
  }

  #end(run: string, outcome: TaskRunEnd['outcome']): void {
    const known = this.#runs.get(run);
    if (known === undefined || known.end !== undefined) return;
    const isRunning = this.#world.kernel(this.#host).things.has(known.instance);
    this.#world.stop(this.#host, known.instance);
    const end = isRunning ? outcome : 'interrupted';
    this.#finish(run, { outcome: end, reason: 'it has ended', durationMs: 1 });
  }

  #finish(run: string, end: TaskRunEnd): void {
    const known = this.#runs.get(run);
    if (known === undefined || known.end !== undefined) return;
    known.end = end;
    this.#report(run, end);
  }

  #report(name: string, end: TaskRunEnd): void {
    const known = this.#runs.get(name);
    if (known === undefined) return;
    const { run, part } = known;
    this.#later(between(this.#prng, 1, 50), () => this.#deliver({ kind: 'ended', run, part, end }));
  }

  #later(ms: number, action: () => void): void {
    this.#world.onHost(this.#host, ms, action);
  }
}
