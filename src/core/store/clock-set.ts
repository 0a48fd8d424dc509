import type { Command } from '../../model/command.ts';
import { AGREED_CLOCK_LEVEL } from '../../model/levels.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import { heldCopyText, isCopyAttribute, readHeldCopy } from '../../model/resources/copy-holders.ts';
import { record } from './event-log.ts';
import type { State } from './state.ts';
import { moveTimedEnds } from './timed-ends.ts';
import { withLeaves } from './with-leaves.ts';

/**
 * Keys of the moments at which something happened, or may happen again. A section names its further ones (`timeKeys`).
 * Due times of schedules and dates that people have named are meant by the clock on the wall, whatever it shows.
 */
const momentKeys: ReadonlySet<string> = new Set([
  'atMs',
  'sinceMs',
  'provenAtMs',
  'lossesMs',
  'notBeforeMs',
  'successMs',
  'failedSinceMs',
]);

/** The cluster's clock was set: all that has happened stays as long ago as it was, and each duration ends as late as it would. */
export function clockSet(
  state: State,
  { node, byMs, atMs }: Extract<Command, { kind: 'clock-set' }>,
): Outcome {
  if (byMs === 0) return unchanged;
  const move = <T>(value: T): T => moved(value, byMs);
  moveValues(state.members, move);
  moveValues(state.instances, move);
  moveValues(state.orders, move);
  state.failures = move(state.failures);
  state.locks = move(state.locks);
  state.health &&= move(state.health);
  state.updates &&= move(state.updates);
  state.disruption &&= move(state.disruption);
  state.wishes = move(state.wishes);
  state.fencing = move(state.fencing);
  state.halt = move(state.halt);
  state.disarmed &&= moved(state.disarmed, byMs, ['untilMs']);
  state.revisions = move(state.revisions);
  state.events.splice(0, state.events.length, ...move(state.events));
  state.earlierEvents &&= move(state.earlierEvents);
  const movesEnds = state.level >= AGREED_CLOCK_LEVEL;
  state.sections.convert(
    (items, { timeKeys }) => moved(items, byMs, movesEnds ? timeKeys : []),
    state.index,
  );
  if (movesEnds) {
    moveTimedEnds(state, atMs, byMs);
    state.lastMs = atMs + byMs;
  }
  record(state, atMs + byMs, { kind: 'clock-set', node, byMs });
  return applied;
}

function moveValues<K, V>(map: Map<K, V>, move: (value: V) => V): void {
  for (const [key, value] of map) map.set(key, move(value));
}

/** A copy with the times of these keys moved; the same object if it has none. */
function moved<T>(value: T, byMs: number, moreKeys: readonly string[] = []): T {
  return withLeaves(value, (leaf, key) => {
    if (typeof leaf === 'string') return movedText(leaf, byMs, key);
    // 0: it has not happened.
    return leaf !== 0 && (momentKeys.has(key) || moreKeys.includes(key)) ? leaf + byMs : leaf;
  });
}

/** An attribute may say since when a node has an old copy of the data. */
function movedText(text: string, byMs: number, key: string): string {
  const sinceMs = isCopyAttribute(key) ? readHeldCopy(text)?.sinceMs : undefined;
  return sinceMs === undefined ? text : heldCopyText({ sinceMs: sinceMs + byMs });
}
