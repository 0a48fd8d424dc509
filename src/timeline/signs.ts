import type { ClusterEvent, Happening } from '../model/event.ts';
import { isExclusive, type NodeId } from '../model/ids.ts';

/** A leader declares a dead node lost within this time: twice the default of `detect.max`, and a margin. */
const NOTICE_MS = 12_000;

/** Events that a node causes itself, apart from results. Others, such as an order, are also recorded for a node that is dead. */
const ownKinds: readonly Happening['kind'][] = [
  'node-joined',
  'failed',
  'mended',
  'degraded',
  'fitness',
  'resumed',
  'alone-started',
  'alone-stopped',
  'alone-failed',
];

/** Reads events in the order of time, and keeps when each node was last known to work. */
export class SignsOfLife {
  readonly #ownMs = new Map<NodeId, number>();
  /** Each member worked at this time, because the leader would have noticed a loss. */
  #allMs = 0;
  /** The same for each node that is no member, when it last was one. It may run resources alone. */
  readonly #formerMs = new Map<NodeId, number>();
  /** The present leader; its node is undefined if the election is older than the oldest event. */
  #leader: { readonly node?: NodeId; readonly sinceMs: number } = { sinceMs: 0 };
  #firstMs: number | undefined;
  /** The times of the orders without a result, by their ids. */
  readonly #orderedMs = new Map<number, number>();

  read({ atMs, what, follows }: ClusterEvent): void {
    this.#firstMs ??= atMs;
    if (what.kind === 'leader-elected') this.#leader = { node: what.node, sinceMs: atMs };
    if (what.kind === 'node-joined') this.#formerMs.delete(what.node);
    if (what.kind === 'node-lost' || what.kind === 'node-left') {
      this.#formerMs.set(what.node, this.#allMs);
    }
    if (what.kind === 'ordered') this.#orderedMs.set(what.order, atMs);
    if (what.kind === 'done') this.#readResult(what, atMs);
    if (ownKinds.includes(what.kind) && 'node' in what && what.node !== undefined) {
      this.#ownMs.set(what.node, atMs);
    }
    // A new leader has not noticed yet what happened before its election, and may itself have just booted.
    if (follows !== undefined || atMs - this.#leader.sinceMs < NOTICE_MS) return;
    this.#allMs = atMs - NOTICE_MS;
    if (this.#leader.node !== undefined) this.#ownMs.set(this.#leader.node, atMs);
  }

  /** The result of a copy may have waited until the other copies were notified, long after its node has failed. */
  #readResult(result: Extract<Happening, { kind: 'done' }>, atMs: number): void {
    const { order, action, instance, node, durationMs } = result;
    const orderedMs = this.#orderedMs.get(order) ?? Number.NEGATIVE_INFINITY;
    this.#orderedMs.delete(order);
    const mayHaveWaited = !isExclusive(instance) && action !== 'probe';
    const signMs = mayHaveWaited ? Math.min(atMs, orderedMs + durationMs) : atMs;
    this.worked(node, signMs);
  }

  /** The log has the end of its last incarnation, and no join since. */
  isOut(node: NodeId): boolean {
    return this.#formerMs.has(node);
  }

  /** The node is known to have worked at this time. */
  worked(node: NodeId, atMs: number): void {
    if (atMs > (this.#ownMs.get(node) ?? 0)) this.#ownMs.set(node, atMs);
  }

  lastMs(node: NodeId): number {
    const ownMs = this.#ownMs.get(node) ?? this.#firstMs ?? 0;
    return Math.max(ownMs, this.#formerMs.get(node) ?? this.#allMs);
  }
}
