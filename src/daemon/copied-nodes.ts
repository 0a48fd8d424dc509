import type { NodeId } from '../model/ids.ts';

/** While both machines are on, the heart says so at least this often. */
const freshMs = 30_000;

/** Nodes in whose name two machines send: one was started from a copy of the other's disk. */
export class CopiedNodes {
  readonly #self: NodeId;
  readonly #now: () => number;
  readonly #seenAt = new Map<NodeId, number>();

  /** `now`: monotonic, in ms. */
  constructor(self: NodeId, now: () => number) {
    this.#self = self;
    this.#now = now;
  }

  seen(node: NodeId): void {
    this.#seenAt.set(node, this.#now());
  }

  /** The problems for `status`. */
  get trouble(): readonly string[] {
    return [...this.#seenAt]
      .filter(([, at]) => this.#now() - at < freshMs)
      .map(([node]) => {
        const who = node === this.#self ? 'this node' : node;
        return `two machines send as ${who}: one of them is a copy of its disk. Switch the copy off; to keep it, remove /etc/holdfast and /var/lib/holdfast there and let it join under a name of its own`;
      });
  }
}
