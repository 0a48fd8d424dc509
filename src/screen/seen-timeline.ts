import type { StatusReport } from '../api/requests.ts';
import { isOutdated, seenStatus, sightsOf, unseenPlaces } from '../api/seen-status.ts';
import { isExclusive, type NodeId, primitiveOf } from '../model/ids.ts';
import { isAlive, works } from '../model/status.ts';
import type { TimelineSpan } from '../model/timeline.ts';

/**
 * A timeline whose last lines agree with the status. Events say where an instance was last, and not whether it is still
 * there: if the asked node knows better, or has no news, a line for the present follows.
 */
export function seenTimeline(
  status: StatusReport,
  spans: readonly TimelineSpan[],
): readonly TimelineSpan[] {
  const { self, wallMs } = status;
  const { instances } = seenStatus(status).facts;
  const sights = sightsOf(status);
  const isOld = isOutdated(status) && sights.size > 1;
  return spans.flatMap((span): readonly TimelineSpan[] => {
    const { instance, node, also = [], untilMs, isUnknown } = span;
    if (untilMs !== undefined) return [span];
    const own = instances.find((item) => item.instance === instance && item.node === self);
    const isThere = (place: NodeId): boolean =>
      place === self && status.own !== undefined
        ? own !== undefined && isAlive(own)
        : sights.get(place) !== 'unknown';
    const places = node === undefined ? [] : [node, ...also];
    const isHere = own !== undefined && works(own) && (status.own !== undefined || isOld);
    const [first, ...others] = new Set([...places.filter(isThere), ...(isHere ? [self] : [])]);
    const isDoubted =
      places.length > 0
        ? !places.every(isThere)
        : isUnknown !== true &&
          (isOld ||
            (isExclusive(instance) && unseenPlaces(status, primitiveOf(instance)).length > 0));
    if (!isDoubted && (!isHere || places.includes(self))) return [span];
    const present = { instance, fromMs: wallMs, untilMs: undefined, node: first };
    const where =
      first === undefined
        ? { isUnknown: true as const }
        : others.length > 0
          ? { also: others }
          : {};
    const why = 'the events since then have not reached the log';
    return [
      { ...span, untilMs: Math.max(span.fromMs, wallMs) },
      { ...present, ...where, why },
    ];
  });
}
