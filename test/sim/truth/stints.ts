import type { ClusterEvent } from '../../../src/model/event.ts';
import type { InstanceId } from '../../../src/model/ids.ts';
import { timelineOf } from '../../../src/timeline/timeline.ts';

/** A time in which an instance ran on a node that had its lease and worked. */
interface Stint {
  readonly instance: InstanceId;
  readonly node: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** When instances certainly ran, so that `timeline` must not show them as down. Times are those of the simulation. */
export class Stints {
  readonly #limitMs: number;
  readonly #open = new Map<string, Omit<Stint, 'untilMs'>>();
  #closed: Stint[] = [];

  /** `limitMs`: for so long a node that is cut off may still have its lease. Its downtime counts from the cut. */
  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  change(instance: InstanceId, node: string, isRunning: boolean, atMs: number): void {
    const key = `${instance} ${node}`;
    const open = this.#open.get(key);
    if (isRunning) return void this.#open.set(key, open ?? { instance, node, fromMs: atMs });
    this.#open.delete(key);
    if (open === undefined || atMs - open.fromMs <= this.#limitMs) return;
    this.#closed.push({ ...open, untilMs: atMs });
  }

  /** At this moment the node has no lease, or does not work. */
  doubt(node: string, atMs: number): void {
    for (const { instance } of [...this.#open.values()].filter((open) => open.node === node)) {
      this.change(instance, node, false, atMs);
      this.change(instance, node, true, atMs);
    }
  }

  /** Forgets what has been compared. */
  beginAgain(): void {
    this.#closed = [];
  }

  /**
   * The first downtime after the loss of a node in which the instance ran, as the end of a sentence. One that is shown as "at
   * most" may, and so may one in which the cluster could not record any loss. `aheadMs`: the wall clock minus the time of the simulation.
   */
  inventedDowntime(events: readonly ClusterEvent[], aheadMs: number): string | undefined {
    const spans = timelineOf(events, (id) => this.#closed.some(({ instance }) => instance === id));
    for (const { instance, node, why, isAtMost, fromMs, untilMs = fromMs } of spans) {
      if (node !== undefined || isAtMost === true || !why?.endsWith(' is lost')) continue;
      for (const stint of this.#closed.filter((other) => other.instance === instance)) {
        const ranMs =
          Math.min(untilMs - aheadMs, stint.untilMs) - Math.max(fromMs - aheadMs, stint.fromMs);
        const isRecorded = ({ what, atMs }: ClusterEvent): boolean =>
          what.kind === 'node-lost' && atMs > fromMs && atMs - aheadMs < stint.untilMs;
        if (ranMs <= this.#limitMs || !events.some(isRecorded)) continue;
        return `timeline ${instance}: down for ${Math.round(untilMs - fromMs)} ms (${why}), but it ran on ${stint.node} for ${Math.round(ranMs)} ms of them`;
      }
    }
    return undefined;
  }
}
