import type { NodeId } from './ids.ts';

/** A stretch of time in which something was in one place, or nowhere. Wall clock, ms since 1970. */
export interface Stretch {
  readonly fromMs: number;
  /** Undefined: it lasts. */
  readonly untilMs: number | undefined;
  /** Undefined: it was nowhere that could be relied upon. */
  readonly node: NodeId | undefined;
  /** Why it began, in the words of the events. */
  readonly why: string | undefined;
  /** Where it ran as well, because it may overlap. */
  readonly also?: readonly NodeId[];
  /** The resource was last known to work at `fromMs`, and may have worked for much longer. */
  readonly isAtMost?: true;
  /** The asked node has no contact with the node that ran it: it may be running. */
  readonly isUnknown?: true;
}

/** When and why something stopped working on a node. */
export type End = Pick<Stretch, 'fromMs' | 'why' | 'isAtMost' | 'isUnknown'>;

/** The stretches of one thing that may run in several places: it is away while it runs in none. */
export class Track {
  readonly #stretches: Stretch[] = [];
  /** The nodes by the name of the place. */
  readonly #places = new Map<string, NodeId>();
  /** The latest end since the last beginning: ends may become known in another order than they happened. */
  #end: End | undefined;

  get stretches(): readonly Stretch[] {
    return this.#stretches;
  }

  /** `instead`: places at which it is taken not to run any more, without a gap. */
  begin(
    place: string,
    node: NodeId,
    { fromMs, why }: Pick<Stretch, 'fromMs' | 'why'>,
    instead: readonly string[] = [],
  ): void {
    if (this.#places.has(place)) return;
    for (const other of instead) this.#places.delete(other);
    this.#places.set(place, node);
    this.#end = undefined;
    this.#turn({ fromMs, why });
  }

  end(place: string, end: End): void {
    if (!this.#places.delete(place)) return;
    if (this.#end === undefined || end.fromMs >= this.#end.fromMs) this.#end = end;
    const { isUnknown } = end.isUnknown === true ? end : this.#end;
    const away = { ...this.#end, ...(isUnknown === undefined ? {} : { isUnknown }) };
    this.#turn(this.#places.size === 0 ? away : { fromMs: end.fromMs, why: end.why });
  }

  /** Adds a gap that is over, unless the present stretch began after its beginning: then the gap is known. */
  interrupt(place: string, end: End, untilMs: number): void {
    const node = this.#places.get(place);
    if (node === undefined || (this.#stretches.at(-1)?.fromMs ?? 0) > end.fromMs) return;
    this.end(place, end);
    this.begin(place, node, { fromMs: untilMs, why: undefined });
  }

  #turn(change: End): void {
    const [node, ...also] = this.#places.values();
    const before = this.#stretches.pop();
    if (before !== undefined) {
      // This node has started it because the other one was gone: so it was away.
      const { isUnknown: _, ...known } = before;
      this.#stretches.push({ ...known, untilMs: Math.max(before.fromMs, change.fromMs) });
    }
    const others = also.length === 0 ? {} : { also };
    this.#stretches.push({ ...change, untilMs: undefined, node, ...others });
  }
}
