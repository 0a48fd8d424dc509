import type { ClusterEvent, Happening } from '../../model/event.ts';
import { primitiveOf } from '../../model/ids.ts';
import { EARLIER_LEVEL } from '../../model/levels.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import type { State } from './state.ts';

/** Enough for the last two recoveries of an instance. */
const EACH_MAX = 12;
/** Every snapshot has them. In a large cluster each instance and node keeps fewer. */
const ALL_MAX = 4000;

/**
 * Keeps the last events of each instance and node among those that leave the history, so that a busy resource does not erase the past
 * of the others. Those of removed resources and nodes are dropped.
 */
export function keepEarlier(state: State, leaving: readonly ClusterEvent[]): void {
  if (state.level < EARLIER_LEVEL || state.config === undefined) return;
  const events = [...(state.earlierEvents ?? []), ...leaving];
  if (events.length === 0) return;
  const resources = new Set<string>(allPrimitives(state.config).map(({ id }) => id));
  const counts = new Map<string, number>();
  const ranked = events.reverse().flatMap((event) => {
    const subject = subjectOf(event.what, resources, state);
    if (subject === undefined) return [];
    const rank = counts.get(subject) ?? 0;
    counts.set(subject, rank + 1);
    return rank < EACH_MAX ? { event, rank } : [];
  });
  state.earlierEvents = ranked
    .toSorted((a, b) => a.rank - b.rank)
    .slice(0, ALL_MAX)
    .map(({ event }) => event)
    .toSorted((a, b) => a.number - b.number);
}

/** Undefined: no timeline needs the event. */
function subjectOf(
  what: Happening,
  resources: ReadonlySet<string>,
  { members }: State,
): string | undefined {
  if ('instance' in what) {
    const isIdleProbe =
      what.kind === 'done' && what.action === 'probe' && what.outcome === 'stopped';
    return !isIdleProbe && resources.has(primitiveOf(what.instance)) ? what.instance : undefined;
  }
  switch (what.kind) {
    case 'node-joined':
    case 'node-lost':
    case 'contact-lost':
    case 'lease-ended':
    case 'alone-begun':
    case 'alone-ended':
      return members.has(what.node) ? `node ${what.node}` : undefined;
    default:
      return undefined;
  }
}
