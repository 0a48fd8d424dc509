import type { Instant } from '../../base/instant.ts';
import { isBound } from '../../model/clone-shape.ts';
import type { InstanceId } from '../../model/ids.ts';
import type { Operation } from '../../model/operation.ts';
import { probeOperation } from '../executor/operations.ts';
import { later, type NodeContext } from './context.ts';
import { workOf } from './duties.ts';
import type { OwnRuns } from './own-runs.ts';

/** Most nodes have joined again by then, and the cluster has ordered its own probes. */
const FIRST_MS = 500;
const PAUSE_MS = 2000;
/** Ids of operations differ from those of both executors. */
const FIRST_ID = 2 ** 41;

/**
 * Copies of plain clones keep running while their node is no member, and the log orders no monitors then. So that the
 * screens of the node stay true, it probes them itself, one after the other. Nothing else depends on the results.
 */
export class OutsideProbes {
  readonly #runs: Pick<OwnRuns, 'isStopped'>;
  #nextId: number;
  #left: InstanceId[] = [];
  #running: number | undefined;
  /** When the next round begins; undefined: the node is a member, or a round is under way. */
  #roundAt: Instant | undefined;
  #isOutside = false;

  constructor(firstOperation: number, runs: Pick<OwnRuns, 'isStopped'>) {
    this.#nextId = FIRST_ID + firstOperation;
    this.#runs = runs;
  }

  deadline(): Instant | undefined {
    return this.#roundAt;
  }

  ended(operation: number): void {
    if (operation === this.#running) this.#running = undefined;
  }

  /** The probe to begin now, if any. `isWatched`: another part monitors that instance. */
  next(isWatched: (instance: InstanceId) => boolean, context: NodeContext): Operation | undefined {
    const { state, self, incarnation, now } = context;
    if ((incarnation === 0) !== this.#isOutside) {
      this.#isOutside = incarnation === 0;
      this.#roundAt = this.#isOutside ? later(context, FIRST_MS) : undefined;
      this.#left = [];
    }
    if (this.#roundAt !== undefined && now >= this.#roundAt) {
      this.#roundAt = undefined;
      this.#left = this.#copies(context).filter((instance) => !isWatched(instance));
    }
    if (!this.#isOutside || this.#running !== undefined || this.#roundAt !== undefined)
      return undefined;
    const instance = this.#left.pop();
    const work = instance && workOf(state, instance, self);
    if (instance === undefined || work === undefined) {
      this.#roundAt = later(context, PAUSE_MS);
      return undefined;
    }
    this.#running = this.#nextId++;
    return probeOperation(this.#running, { instance, incarnation }, work);
  }

  /** Those that may be running, and that have monitors. */
  #copies({ state, self }: NodeContext): InstanceId[] {
    const started = state.instancesOn(self).filter(({ role }) => role !== 'stopped');
    const unprobed = state.unprobedCopies().filter(({ node }) => node === self);
    return [...started, ...unprobed]
      .map(({ instance }) => instance)
      .filter((instance) => {
        const work = this.#runs.isStopped(instance) ? undefined : workOf(state, instance, self);
        if (work === undefined || isBound(instance, work.shape)) return false;
        return work.primitive.operations.monitors.length > 0;
      });
  }
}
