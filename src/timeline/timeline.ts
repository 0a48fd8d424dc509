import { sortedBy } from '../base/order.ts';
import type { ClusterEvent } from '../model/event.ts';
import { inOrderOfTime } from '../model/event-order.ts';
import type { InstanceId, ResourceId } from '../model/ids.ts';
import { lostStarts, withLostStart } from './lost-starts.ts';
import { TimelineReader } from './reader.ts';
import type { Stretch } from './track.ts';

/** A stretch of time in which an instance was in one place, or nowhere. */
export interface TimelineSpan extends Stretch {
  readonly instance: InstanceId;
}

/** A time in which clients were not served. */
export type Downtime = Pick<Stretch, 'fromMs' | 'untilMs' | 'why' | 'isAtMost'>;

/**
 * Where the instances ran and when they were away: one after the other, each oldest first. `events`: by their numbers,
 * then the unreported ones of the asked node.
 *
 * An instance is away from the last moment at which it was known to work until a start is done. That moment is the order
 * of its stop, the end of its process, its last good monitor, the end of the lease, or the last heartbeat of its node:
 * also of a node that was only cut off, because clients may have been cut off with it.
 */
export function timelineOf(
  events: readonly ClusterEvent[],
  isAsked: (instance: InstanceId) => boolean,
): readonly TimelineSpan[] {
  const ordered = inOrderOfTime(events);
  const { instances } = new TimelineReader(ordered, isAsked).places;
  const lost = lostStarts(ordered).filter(({ instance }) => isAsked(instance));
  const all = new Set([...instances.keys(), ...lost.map(({ instance }) => instance)]);
  return sortedBy(all, (instance) => instance).flatMap((instance) =>
    lost
      .filter((start) => start.instance === instance)
      .reduce(withLostStart, instances.get(instance)?.stretches ?? [])
      .map((stretch) => ({ instance, ...stretch })),
  );
}

/**
 * When the service that these instances make up was down, oldest first: any of its resources was away. A clone is away
 * while no copy runs, or none is promoted.
 */
export function downtimesOf(
  events: readonly ClusterEvent[],
  isAsked: (instance: InstanceId) => boolean,
): readonly Downtime[] {
  return downtimesIn([...servingOf(events, isAsked).values()].flat());
}

/** For each primitive, where it served clients and when it did not: by any copy, or by the promoted one. */
export function servingOf(
  events: readonly ClusterEvent[],
  isAsked: (instance: InstanceId) => boolean,
): ReadonlyMap<ResourceId, readonly Stretch[]> {
  return new TimelineReader(inOrderOfTime(events), isAsked).places.services();
}

/** The downtimes of a service, from the stretches of all its primitives. */
export function downtimesIn(stretches: readonly Stretch[]): readonly Downtime[] {
  const away = stretches
    .filter(({ node, isUnknown }) => node === undefined && isUnknown !== true)
    .toSorted((a, b) => a.fromMs - b.fromMs);
  const downtimes: Downtime[] = [];
  for (const { fromMs, untilMs, why, isAtMost } of away) {
    const last = downtimes.at(-1);
    const doubt = isAtMost === undefined ? {} : { isAtMost };
    if (last === undefined || (last.untilMs !== undefined && last.untilMs < fromMs)) {
      downtimes.push({ fromMs, untilMs, why, ...doubt });
    } else if (last.untilMs !== undefined && (untilMs === undefined || untilMs > last.untilMs)) {
      downtimes.splice(-1, 1, { ...last, untilMs, ...doubt });
    }
  }
  return downtimes;
}

/** All that an answer of a node says about the past, as `timelineOf` needs it. */
export function knownEvents(answer: {
  readonly events: readonly ClusterEvent[];
  readonly unreported?: readonly ClusterEvent[] | undefined;
}): readonly ClusterEvent[] {
  return [...answer.events, ...(answer.unreported ?? [])];
}
