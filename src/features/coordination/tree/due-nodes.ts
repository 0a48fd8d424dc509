import { Heap } from '../../../base/heap.ts';

/** What the rule needs to know of a node. */
export interface DueView {
  path(node: number): string;
  hasChildren(node: number): boolean;
}

export interface NodeRest {
  readonly restMs: number;
  /** Since when it rests; undefined: a container that never had a child. */
  readonly since: number | undefined;
}

interface Rest extends NodeRest {
  since: number | undefined;
  /** The time with which it is in the queue: its own or an earlier one. Undefined: not in the queue. */
  queuedAt: number | undefined;
}

interface Waiting {
  readonly at: number;
  readonly path: string;
  readonly node: number;
}

/**
 * The nodes that go by themselves when they have rested long enough: containers after their last child has gone, TTL
 * nodes after their last change if they have no children. Times are those of the entries (`passedMs`), never of a wall
 * clock. The order in which nodes become due is the same on all servers, whatever each has in its queue.
 */
export class DueNodes {
  readonly #view: DueView;
  readonly #rests = new Map<number, Rest>();
  /** The nodes by time, then by path. */
  readonly #queue = new Heap<Waiting>(isBefore);

  constructor(view: DueView) {
    this.#view = view;
  }

  add(node: number, restMs: number, since: number | undefined): void {
    this.#rests.set(node, { restMs, since, queuedAt: undefined });
    this.check(node);
  }

  remove(node: number): void {
    this.#rests.delete(node);
  }

  /** All of them, for snapshots. */
  entries(): Iterable<readonly [node: number, rest: NodeRest]> {
    return this.#rests.entries();
  }

  restOf(node: number): NodeRest | undefined {
    return this.#rests.get(node);
  }

  /** The node rests from now on. Returns since when it had rested. */
  touch(node: number, since: number | undefined): number | undefined {
    const rest = this.#rests.get(node);
    if (rest === undefined) return undefined;
    const before = rest.since;
    rest.since = since;
    this.check(node);
    return before;
  }

  /** Must be called when a node has lost its last child. */
  check(node: number): void {
    const rest = this.#rests.get(node);
    if (rest?.since === undefined || this.#view.hasChildren(node)) return;
    const at = rest.since + rest.restMs;
    if (rest.queuedAt !== undefined && rest.queuedAt <= at) return;
    rest.queuedAt = at;
    this.#queue.push({ at, path: this.#view.path(node), node });
  }

  /** When the next node is due. */
  nextAt(): number | undefined {
    return this.#first()?.at;
  }

  /** The next node that is due by now; the caller removes it. */
  next(now: number): number | undefined {
    const first = this.#first();
    return first !== undefined && first.at <= now ? first.node : undefined;
  }

  /** The first of the queue after all before it were corrected that changed since they came into it. */
  #first(): Waiting | undefined {
    for (let first = this.#queue.first; first !== undefined; first = this.#queue.first) {
      const { at, path, node } = first;
      const rest = this.#rests.get(node);
      const isCurrent = rest?.queuedAt === at && this.#view.path(node) === path;
      const dueAt =
        rest?.since === undefined || this.#view.hasChildren(node)
          ? undefined
          : rest.since + rest.restMs;
      if (isCurrent && dueAt === at) return first;
      this.#queue.pop();
      if (!isCurrent) continue;
      rest.queuedAt = undefined;
      this.check(node);
    }
    return undefined;
  }
}

function isBefore(a: Waiting, b: Waiting): boolean {
  return a.at < b.at || (a.at === b.at && a.path < b.path);
}
