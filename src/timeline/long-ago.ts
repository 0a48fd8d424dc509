import type { ClusterEvent } from '../model/event.ts';
import type { InstanceId } from '../model/ids.ts';
import type { InstanceStatus } from '../model/status.ts';
import type { TimelineSpan } from './timeline.ts';

/**
 * Of the events that are kept from before the history: those of each asked instance from its first known stay on, and those of nodes
 * since then. With an older event, an instance would seem to have run since that.
 */
export function earlierEventsOf(
  earlier: readonly ClusterEvent[],
  isAsked: (instance: InstanceId) => boolean,
): readonly ClusterEvent[] {
  const begun = new Set<InstanceId>();
  return earlier.filter(({ what }) => {
    if (!('instance' in what)) return begun.size > 0;
    const begins =
      (what.kind === 'ordered' && what.action === 'start') ||
      (what.kind === 'done' && what.outcome !== 'stopped');
    if (begins && isAsked(what.instance)) begun.add(what.instance);
    return begun.has(what.instance);
  });
}

type LastReport = Pick<InstanceStatus, 'instance' | 'node' | 'sinceMs' | 'lastStop'> & {
  readonly isWorking: boolean;
};

/** Adds the present span of each of these instances that has run, and of which no event is left. */
export function withPresentSpans(
  spans: readonly TimelineSpan[],
  statuses: readonly LastReport[],
): readonly TimelineSpan[] {
  const shown = new Set(spans.map(({ instance }) => instance));
  const newestFirst = statuses
    .filter((item) => !shown.has(item.instance) && (item.isWorking || item.lastStop !== undefined))
    .toSorted((a, b) => Number(b.isWorking) - Number(a.isWorking) || b.sinceMs - a.sinceMs);
  const present = [...Map.groupBy(newestFirst, ({ instance }) => instance)].flatMap(
    ([instance, [status]]): readonly TimelineSpan[] => {
      if (status === undefined) return [];
      const node = status.isWorking ? status.node : undefined;
      const why = 'the status shows this, and the events do not';
      return [{ instance, fromMs: status.sinceMs, untilMs: undefined, node, why }];
    },
  );
  return [...spans, ...present];
}
