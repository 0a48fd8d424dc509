import type { NodeId } from '../model/ids.ts';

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
  /** This node got the order to start it at `fromMs`, and the start failed or the node was lost before it answered. */
  readonly mayHaveRunOn?: NodeId;
}

/** When and why something stopped working on a node. */
export type End = Pick<Stretch, 'fromMs' | 'why' | 'isAtMost' | 'isUnknown'>;

/** A change of the places of something. */
interface Turn {
  readonly change: End;
  /** The nodes by the name of the place. */
  readonly places: ReadonlyMap<string, NodeId>;
}

/** The stretches of one thing that may run in several places: it is away while it runs in none. */
export class Track {
  readonly #turns: Turn[] = [];

  get stretches(): readonly Stretch[] {
    return this.#turns.map(({ change, places }, at): Stretch => {
      const { fromMs, why } = change;
      const nextMs = this.#turns[at + 1]?.change.fromMs;
      const untilMs = nextMs === undefined ? undefined : Math.max(fromMs, nextMs);
      const [node, ...also] = places.values();
      if (node !== undefined) {
        return { fromMs, why, untilMs, node, ...(also.length === 0 ? {} : { also }) };
      }
      // A node has started it later because the other one was gone: so it was away.
      const { isUnknown: _, ...known } = change;
      return { ...(untilMs === undefined ? change : known), untilMs, node };
    });
  }

  /** `instead`: places at which it is taken not to run any more, without a gap. */
  begin(
    place: string,
    node: NodeId,
    { fromMs, why }: Pick<Stretch, 'fromMs' | 'why'>,
    instead: readonly string[] = [],
  ): void {
    const last = this.#turns.at(-1);
    if (last?.places.has(place)) return;
    const others = [...(last?.places ?? [])].filter(([other]) => !instead.includes(other));
    this.#turns.push({ change: { fromMs, why }, places: new Map([...others, [place, node]]) });
  }

  /** An end may become known long after it happened: then the place is also removed from the stretches since. */
  end(place: string, end: End): void {
    const turns = this.#turns;
    const first = turns.findLastIndex(({ places }) => !places.has(place)) + 1;
    const lastBefore = turns.findLastIndex(({ change }) => change.fromMs <= end.fromMs);
    const at = Math.max(first, lastBefore);
    const divided = turns[at];
    if (divided === undefined) return;
    const doubt = end.isUnknown === true ? { isUnknown: end.isUnknown } : {};
    // A mere bound may be older than the start.
    const fromMs = end.isAtMost === true ? Math.max(end.fromMs, divided.change.fromMs) : end.fromMs;
    const since = [{ ...divided, change: { ...end, fromMs } }, ...turns.splice(at + 1)];
    for (const { change, places } of since) {
      const others = [...places].filter(([other]) => other !== place);
      turns.push({ change: { ...change, ...doubt }, places: new Map(others) });
    }
  }

  /** Moves the end of the last stay at the place back, if that is later than the time at which this end was found. */
  endEarlier(place: string, end: End, foundMs: number): void {
    const after = this.#turns.findLastIndex(({ places }) => places.has(place)) + 1;
    if ((this.#turns[after]?.change.fromMs ?? foundMs) <= foundMs) return;
    const later = this.#turns.splice(after);
    this.end(place, end);
    this.#turns.push(...later);
  }

  /** Adds a gap that is over, unless the present stretch began after its beginning: then the gap is known. */
  interrupt(place: string, end: End, untilMs: number): void {
    const last = this.#turns.at(-1);
    const node = last?.places.get(place);
    if (last === undefined || node === undefined || last.change.fromMs > end.fromMs) return;
    this.end(place, end);
    this.begin(place, node, { fromMs: untilMs, why: undefined });
  }
}
