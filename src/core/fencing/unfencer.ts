import { unreachable } from '../../base/assert.ts';
import { addMs, earliest, type Instant } from '../../base/instant.ts';
import type { Machine } from '../../base/machine.ts';
import {
  type FenceDevice,
  type FenceRun,
  type FenceRunResult,
  type FencingConfig,
  plugOf,
} from '../../model/fencing/fencing.ts';
import {
  devicesToUnfence,
  type UnfencedMark,
  unfencedMark,
} from '../../model/fencing/unfencing.ts';
import type { NodeId } from '../../model/ids.ts';

/** Pause after a failure; doubles each time, up to `AGAIN_MAX_MS`. */
const AGAIN_MS = 2000;
const AGAIN_MAX_MS = 60_000;

export interface UnfencerFacts {
  readonly fencing: FencingConfig;
  /** This node's incarnation; 0: it is not a member or is about to be fenced, and must not be unfenced. */
  readonly incarnation: number;
  readonly attributes: Readonly<Record<string, string>> | undefined;
}

export type UnfencerInput =
  | { readonly kind: 'wake' }
  | { readonly kind: 'facts'; readonly facts: UnfencerFacts }
  | { readonly kind: 'run-done'; readonly run: number; readonly result: FenceRunResult };

export type UnfencerEffect =
  | { readonly kind: 'run'; readonly run: FenceRun }
  | { readonly kind: 'cancel'; readonly run: number }
  | { readonly kind: 'unfenced'; readonly mark: UnfencedMark }
  /** The state of the device, for the log: it failed to unfence this node, or succeeded after failures. */
  | {
      readonly kind: 'checked';
      readonly device: string;
      readonly succeeded: boolean;
      readonly reason: string;
      readonly asked: number;
    };

interface Work {
  readonly device: FenceDevice;
  readonly incarnation: number;
  readonly mark: UnfencedMark;
  run: number | undefined;
  dueAt: Instant | undefined;
  failures: number;
}

/**
 * Devices that block a node's access to shared storage must unfence it once in each of its incarnations, before it may
 * run resources that use the storage. A node does that for itself: it has joined, so nothing of its former incarnation
 * runs any more (R12).
 */
export class Unfencer implements Machine<UnfencerInput, UnfencerEffect> {
  readonly #self: NodeId;
  readonly #work = new Map<string, Work>();
  /** Run ids count down here, and up in `FenceRunner`, so they differ. */
  #nextRun = -1;

  constructor(self: NodeId) {
    this.#self = self;
  }

  deadline(): Instant | undefined {
    let due: Instant | undefined;
    for (const { dueAt } of this.#work.values()) due = earliest(due, dueAt);
    return due;
  }

  step(input: UnfencerInput, now: Instant): readonly UnfencerEffect[] {
    switch (input.kind) {
      case 'wake':
        return this.#begin(now);
      case 'facts':
        return [...this.#take(input.facts, now), ...this.#begin(now)];
      case 'run-done':
        return this.#done(input.run, input.result, now);
      default:
        return unreachable(input);
    }
  }

  #take({ fencing, incarnation, attributes }: UnfencerFacts, now: Instant): UnfencerEffect[] {
    const wanted = incarnation === 0 ? [] : devicesToUnfence(fencing, this.#self, attributes);
    const effects: UnfencerEffect[] = [];
    for (const [id, work] of this.#work) {
      const device = wanted.find((item) => item.id === id);
      const isSame =
        device !== undefined &&
        work.incarnation === incarnation &&
        work.mark.value === unfencedMark(device, this.#self).value;
      if (isSame) continue;
      this.#work.delete(id);
      if (work.run !== undefined) effects.push({ kind: 'cancel', run: work.run });
    }
    for (const device of wanted) {
      if (this.#work.has(device.id)) continue;
      const mark = unfencedMark(device, this.#self);
      const state = { run: undefined, dueAt: now, failures: 0 };
      this.#work.set(device.id, { device, incarnation, mark, ...state });
    }
    return effects;
  }

  #begin(now: Instant): UnfencerEffect[] {
    const effects: UnfencerEffect[] = [];
    for (const work of this.#work.values()) {
      if (work.dueAt === undefined || now < work.dueAt) continue;
      const { id: device, agent, parameters, secrets, timeoutMs } = work.device;
      const plug = plugOf(work.device, this.#self);
      const id = this.#nextRun;
      this.#nextRun -= 1;
      work.run = id;
      work.dueAt = undefined;
      const run = {
        id,
        device,
        agent,
        action: 'on',
        parameters,
        secrets,
        target: this.#self,
        plug,
        timeoutMs,
      } as const;
      effects.push({ kind: 'run', run });
    }
    return effects;
  }

  #done(run: number, { status, exitCode, reason }: FenceRunResult, now: Instant): UnfencerEffect[] {
    const work = [...this.#work.values()].find((item) => item.run === run);
    if (work === undefined) return [];
    work.run = undefined;
    const device = work.device.id;
    if (status === 'done' && exitCode === 0) {
      // The work is kept until the log has the mark, so that it is not done twice.
      const unfenced = { kind: 'unfenced', mark: work.mark } as const;
      if (work.failures === 0) return [unfenced];
      const text = `has unfenced ${this.#self}`;
      return [unfenced, { kind: 'checked', device, succeeded: true, reason: text, asked: 0 }];
    }
    work.dueAt = addMs(now, Math.min(AGAIN_MS * 2 ** work.failures, AGAIN_MAX_MS));
    work.failures += 1;
    // Reported after each failure, because a successful check of the device may have replaced the last report.
    const text = `does not unfence ${this.#self}: ${reason}`;
    return [{ kind: 'checked', device, succeeded: false, reason: text, asked: 0 }];
  }
}
