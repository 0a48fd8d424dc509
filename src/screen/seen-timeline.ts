import type { StatusReport } from '../api/requests.ts';
import { viewOf } from '../api/view/cluster-view.ts';
import { isWorking } from '../api/view/instance-view.ts';
import { seenStatus } from '../api/view/seen-status.ts';
import { primitiveOf } from '../model/ids.ts';
import { primitiveById } from '../model/resources/resources.ts';
import type { TimelineSpan } from '../timeline/timeline.ts';

/**
 * A timeline whose present is that of the status. Events may be missing, or out of order by the clocks of two leaders: if they
 * end otherwise, a line for the present follows.
 */
export function seenTimeline(
  status: StatusReport,
  spans: readonly TimelineSpan[],
): readonly TimelineSpan[] {
  const { wallMs } = status;
  const { orders } = seenStatus(status).facts;
  const { of, sights } = viewOf(status);
  return spans.flatMap((span): readonly TimelineSpan[] => {
    const { instance, node, also = [], untilMs } = span;
    const id = primitiveOf(instance);
    if (untilMs !== undefined || primitiveById(status, id) === undefined) return [span];
    const last = node === undefined ? [] : [node, ...also];
    // During an operation the events say more than the status: a stay ends with the order to stop it.
    const busy = orders.filter((order) => order.instance === instance).map((order) => order.node);
    const running = of(id).filter((item) => item.instance === instance && isWorking(item));
    const places = [
      ...last.filter((place) => busy.includes(place)),
      ...running.map((item) => item.node).filter((place) => !busy.includes(place)),
    ].filter((place) => sights.get(place) === 'known');
    const [first, ...others] = places;
    const isUnknown =
      first === undefined &&
      (last.some((place) => sights.get(place) === 'unknown') ||
        of(id).some(
          (it) => it.state === 'unknown' && (it.instance === instance || it.cause === 'no-quorum'),
        ));
    const isSame = places.length === last.length && places.every((place) => last.includes(place));
    if (isSame && (!isUnknown || span.isUnknown)) return [span];
    const why =
      isUnknown || status.own !== undefined
        ? 'the events since then have not reached the log'
        : 'the status shows this, and the events do not';
    const where = isUnknown ? { isUnknown } : others.length > 0 ? { also: others } : {};
    return [
      { ...span, untilMs: Math.max(span.fromMs, wallMs) },
      { instance, fromMs: wallMs, untilMs: undefined, node: first, ...where, why },
    ];
  });
}
