import type { Happening } from '../model/event.ts';
import { type InstanceId, isExclusive, type NodeId } from '../model/ids.ts';
import type { Places } from './places.ts';
import type { End } from './track.ts';

type Of<K extends Happening['kind']> = Extract<Happening, { readonly kind: K }>;

interface Sweep extends Pick<Of<'lease-ended'>, 'stopped' | 'demoted' | 'paused'> {
  readonly atMs: number;
  readonly end: End;
  /** Instances with an operation that began before the end of the lease, and reported its success after it. */
  readonly undone: Set<InstanceId>;
  /** Exclusive instances whose ordered start had no result then. A result that has waited may be dated too late. */
  readonly starts: Set<InstanceId>;
}

/**
 * Operations that were under way when a lease ended. Their results say that an instance runs or is promoted, although the
 * heart has undone that. It is certain only when the node joins again without further news of the instance.
 */
export class SweptOperations {
  readonly #sweeps = new Map<NodeId, Sweep>();
  /** Starts without a result so far, by instance and node. */
  readonly #starting = new Set<string>();

  leaseEnded(
    { node, stopped, demoted, paused = [] }: Of<'lease-ended'>,
    atMs: number,
    end: End,
  ): void {
    const starts = new Set(
      stopped.filter((id) => isExclusive(id) && this.#starting.has(`${id} ${node}`)),
    );
    this.#sweeps.set(node, { stopped, demoted, paused, atMs, end, undone: new Set(), starts });
  }

  /** The paused operations of a node go on, so nothing has undone them. */
  continued(node: NodeId): void {
    const sweep = this.#sweeps.get(node);
    if (sweep === undefined) return;
    const stopped = sweep.stopped.filter((instance) => !sweep.paused?.includes(instance));
    this.#sweeps.set(node, { ...sweep, stopped });
  }

  /** Call it with each event about an instance. */
  read(what: Extract<Happening, { readonly instance: InstanceId }>, atMs: number): void {
    if (!('node' in what)) return;
    const { instance, node } = what;
    if (what.kind === 'ordered' && what.action === 'start')
      this.#starting.add(`${instance} ${node}`);
    if (what.kind === 'done') this.#starting.delete(`${instance} ${node}`);
    const sweep = this.#sweeps.get(node);
    if (sweep === undefined) return;
    // The node has continued in its incarnation.
    if (what.kind === 'ordered' && sweep.starts.has(instance)) sweep.starts.clear();
    if (what.kind === 'resumed' || what.kind === 'alone-started') {
      sweep.undone.delete(instance);
      sweep.starts.delete(instance);
    } else if (what.kind === 'done' && atMs - what.durationMs <= sweep.atMs) {
      sweep.undone.add(instance);
    } else if (what.kind === 'done') {
      sweep.undone.delete(instance);
    }
  }

  joined(node: NodeId, places: Places): void {
    const sweep = this.#sweeps.get(node);
    if (sweep === undefined) return;
    this.#sweeps.delete(node);
    for (const instance of new Set([...sweep.undone, ...sweep.starts])) {
      if (sweep.stopped.includes(instance)) places.end({ instance, node }, sweep.end);
      if (sweep.demoted.includes(instance)) places.demote({ instance, node }, sweep.end);
    }
  }
}
