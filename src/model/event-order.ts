import type { ClusterEvent } from './event.ts';
import type { NodeId } from './ids.ts';

/**
 * Events, given by their numbers, in the order in which they happened. Only those that reached the log late move: the
 * clocks of two leaders may differ, so the times of the others do not show their order.
 */
export function inOrderOfTime(events: readonly ClusterEvent[]): readonly ClusterEvent[] {
  const ordered: ClusterEvent[] = [];
  /** Late events that stand behind a later one count with the time of that one. */
  const heldBackMs = new Map<ClusterEvent, number>();
  const timeOf = (event: ClusterEvent): number => heldBackMs.get(event) ?? event.atMs;
  for (const event of events) {
    const { follows, atMs } = event;
    const isEarlier = (other: ClusterEvent): boolean => timeOf(other) <= atMs;
    const before = ordered.findLastIndex(
      (other) =>
        follows === undefined ||
        isEarlier(other) ||
        (other.number <= follows && other.index > 0) ||
        isOfSameNode(other, event),
    );
    const previous = ordered[before];
    if (follows !== undefined && previous !== undefined && !isEarlier(previous))
      heldBackMs.set(event, timeOf(previous));
    ordered.splice(before + 1, 0, event);
  }
  return ordered;
}

/** Whether the history has the beginning of a node's time alone, and not the end. */
export function isAloneBy(events: readonly ClusterEvent[], node: NodeId): boolean {
  const kinds = ['alone-begun', 'alone-ended', 'node-joined'];
  const own = events.filter(
    ({ what }) => kinds.includes(what.kind) && 'node' in what && what.node === node,
  );
  return inOrderOfTime(own).at(-1)?.what.kind === 'alone-begun';
}

/** A node reports its events in their order. */
function isOfSameNode({ what: a }: ClusterEvent, { what: b }: ClusterEvent): boolean {
  return 'report' in a && 'report' in b && a.kind !== 'mended' && a.node === b.node;
}
