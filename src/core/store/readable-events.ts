import type { ClusterEvent, Happening } from '../../model/event.ts';
import type { Patience } from '../../model/patience/patience.ts';
import type { Reason } from '../../model/reason.ts';
import type { State } from './state.ts';

/**
 * The kinds of events and reasons that each level has added. The previous release ignores a new field, but cannot print a new kind.
 * A level has a row only after its events have been compared with those of the level before.
 */
const addedBy: Readonly<
  Record<number, readonly (Happening['kind'] | Reason['rule'] | Patience['why'])[]>
> = {
  28: [
    'stopped-by-hand',
    'started-by-hand',
    'replicas-changed',
    'loss-accepted',
    'primary-restarted',
    'copy-repaired',
    'data-unchosen',
    'no-fit-replica',
  ],
  29: [
    'copies-changed',
    'directories-moved',
    'volume-retired',
    'no-copy',
    'data-moving',
    'commits-unguarded',
    'busy',
  ],
  30: ['files-outdated'],
};

/** Call it before the level is lowered. Keeps the events that the programs of `level` can print, or none if that is unknown. */
export function keepReadableEvents(state: State, level: number): void {
  const rows = Array.from({ length: state.level - level }, (_, at) => addedBy[level + at + 1]);
  const words = new Set<unknown>(rows.flat());
  const isReadable = ({ what }: ClusterEvent): boolean =>
    !rows.includes(undefined) && !mentions(what, words);
  const kept = state.events.filter(isReadable);
  const earlier = state.earlierEvents?.filter(isReadable);
  state.events.splice(0, state.events.length, ...withoutGaps(kept, state.nextEvent));
  state.earlierEvents = earlier?.length ? earlier : undefined;
}

function mentions(value: unknown, words: ReadonlySet<unknown>): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries(value).some(([key, inner]) =>
    ['kind', 'rule', 'why'].includes(key) && typeof inner === 'string'
      ? words.has(inner)
      : mentions(inner, words),
  );
}

/** Older events move up, so that a reader who has seen the newest one misses none that follows. */
function withoutGaps(events: readonly ClusterEvent[], next: number): readonly ClusterEvent[] {
  const first = next - events.length;
  const moved = (number: number): number => {
    const at = events.findLastIndex((it) => it.number <= number);
    return at < 0 ? number : first + at;
  };
  return events.map((event, at) => ({
    ...event,
    number: first + at,
    ...(event.follows !== undefined && { follows: moved(event.follows) }),
  }));
}
