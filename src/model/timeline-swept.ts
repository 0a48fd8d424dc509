import type { Happening } from './event.ts';
import type { InstanceId, NodeId } from './ids.ts';
import type { Places } from './timeline-places.ts';
import type { End } from './timeline-track.ts';

type Of<K extends Happening['kind']> = Extract<Happening, { readonly kind: K }>;

interface Sweep extends Pick<Of<'lease-ended'>, 'stopped' | 'demoted'> {
  readonly atMs: number;
  readonly end: End;
  /** Instances with an operation that began before the end of the lease, and reported its success after it. */
  readonly undone: Set<InstanceId>;
}

/**
 * Operations that were under way when a lease ended. Their results say that an instance runs or is promoted, although the
 * heart has undone that. It is certain only when the node joins again without further news of the instance.
 */
export class SweptOperations {
  readonly #sweeps = new Map<NodeId, Sweep>();

  leaseEnded({ node, stopped, demoted }: Of<'lease-ended'>, atMs: number, end: End): void {
    this.#sweeps.set(node, { stopped, demoted, atMs, end, undone: new Set() });
  }

  /** Call it with each event about an instance. */
  read(what: Extract<Happening, { readonly instance: InstanceId }>, atMs: number): void {
    const sweep = 'node' in what ? this.#sweeps.get(what.node) : undefined;
    if (sweep === undefined) return;
    if (what.kind === 'done' && atMs - what.durationMs <= sweep.atMs) {
      sweep.undone.add(what.instance);
    } else if (what.kind === 'done' || what.kind === 'resumed' || what.kind === 'alone-started') {
      sweep.undone.delete(what.instance);
    }
  }

  joined(node: NodeId, places: Places): void {
    const sweep = this.#sweeps.get(node);
    if (sweep === undefined) return;
    this.#sweeps.delete(node);
    for (const instance of sweep.undone) {
      if (sweep.stopped.includes(instance)) places.end({ instance, node }, sweep.end);
      if (sweep.demoted.includes(instance)) places.demote({ instance, node }, sweep.end);
    }
  }
}
