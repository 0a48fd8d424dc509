import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import { viewOf } from '../../api/view/cluster-view.ts';
import { partsOf } from '../../api/view/resource-view.ts';
import { type MeasuredOutage, measuredOutages } from '../../model/health/measured-outages.ts';
import { type InstanceId, primitiveOf } from '../../model/ids.ts';
import { spanText } from '../../model/text/duration.ts';
import { seenTimeline } from '../../screen/seen-timeline.ts';
import type { Screen } from '../../screen/status-screen.ts';
import { type Row, tableLines } from '../../screen/table.ts';
import { earlierEventsOf, withPresentSpans } from '../../timeline/long-ago.ts';
import {
  type Downtime,
  downtimesIn,
  downtimesOf,
  knownEvents,
  type TimelineSpan,
  timelineOf,
} from '../../timeline/timeline.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { checkKnown, resourceNames } from '../known-names.ts';

export default class Timeline extends ClusterCommand {
  static override summary = 'Show where a resource ran, and each downtime with its cause.';
  static override description =
    'A downtime counts from the last moment at which the resource was known to work; with a health check also while it gave no answer. It covers the events that the cluster keeps: about the last thousand of all resources, and the last few of each.';
  static override examples: string[] = ['timeline web', 'timeline site --json'];
  static override args: ArgInput<{ resource: string }> = {
    resource: string({ description: 'resource, group or clone', required: true }),
  };

  async run(): Promise<{
    readonly spans: readonly TimelineSpan[];
    readonly downtimes: readonly Downtime[];
    readonly unanswered: readonly MeasuredOutage[];
  }> {
    const { args } = await this.parse(Timeline);
    const answer = await this.client.events(0, 10_000, 0);
    const recent = knownEvents(answer);
    // The status has the last word about the present, so it must not be the older answer.
    const status = await this.client.status();
    // A deleted resource has a past, too.
    const past = new Set<string>(
      recent.flatMap(({ what }) => ('instance' in what ? [primitiveOf(what.instance)] : [])),
    );
    checkKnown('resource', args.resource, [...resourceNames(status.resources), ...past]);
    const parts = new Set([args.resource, ...partsOf(status, args.resource)]);
    const isAsked = (instance: InstanceId): boolean => parts.has(primitiveOf(instance));
    const events = [...earlierEventsOf(answer.earlier ?? [], isAsked), ...recent];
    const statuses = viewOf(status)
      .instances.filter(({ instance }) => isAsked(instance))
      .map((it) => ({ ...it, isWorking: it.last === 'working' }));
    const spans = seenTimeline(status, withPresentSpans(timelineOf(events, isAsked), statuses));
    const unanswered = measuredOutages(recent, status.facts).filter(({ resource }) =>
      [resource, ...partsOf(status, resource)].some((id) => parts.has(id)),
    );
    // The time since the removal of a resource is no downtime.
    const isRemoved = !resourceNames(status.resources).includes(args.resource);
    const all = [...downtimesOf(events, isAsked), ...unanswered].filter(
      ({ untilMs }) => !isRemoved || untilMs !== undefined,
    );
    const downtimes = downtimesIn(all.map((downtime) => ({ ...downtime, node: undefined })));
    const { wallMs } = status;
    const tables = [
      spanLines(spans, wallMs, this.screen),
      outageLines(unanswered, wallMs, this.screen),
    ];
    const lines = tables.flatMap((table) => (table.length > 0 ? [...table, ''] : []));
    if (lines.length === 0) this.log('it has not run in the events that are kept');
    else this.log([...lines, sumText(downtimes, wallMs)].join('\n'));
    return { spans, downtimes, unanswered };
  }
}

/** The stays of instances, and the times between them. `nowMs`: wall clock of the node that was asked. */
function spanLines(
  spans: readonly TimelineSpan[],
  nowMs: number,
  { width, paint }: Screen,
): readonly string[] {
  if (spans.length === 0) return [];
  const areSeveral = new Set(spans.map(({ instance }) => instance)).size > 1;
  const rows = spans.map((span): Row => {
    const { instance, fromMs, why, isAtMost } = span;
    return [
      ...(areSeveral ? [instance] : []),
      new Date(fromMs).toISOString(),
      placeCell(span),
      `${isAtMost === true ? 'up to ' : ''}${forText(span, nowMs)}`,
      why ?? '',
    ];
  });
  const head = [...(areSeveral ? ['INSTANCE'] : []), 'FROM', 'WHERE', 'FOR', 'BECAUSE'];
  return tableLines(head, rows, width, paint);
}

/** The times in which health checks got no answer. */
function outageLines(
  outages: readonly MeasuredOutage[],
  nowMs: number,
  { width, paint }: Screen,
): readonly string[] {
  if (outages.length === 0) return [];
  const rows = outages.map(
    (outage): Row => [
      new Date(outage.fromMs).toISOString(),
      { text: outage.node, mood: 'bad' },
      forText(outage, nowMs),
      outage.why,
    ],
  );
  return tableLines(['NO ANSWER FROM', 'WHERE', 'FOR', 'BECAUSE'], rows, width, paint);
}

function forText({ fromMs, untilMs }: Pick<Downtime, 'fromMs' | 'untilMs'>, nowMs: number): string {
  return `${lengthText((untilMs ?? nowMs) - fromMs)}${untilMs === undefined ? ' until now' : ''}`;
}

function placeCell({ node, also = [], isUnknown }: TimelineSpan): Row[number] {
  if (node !== undefined) return { text: [node, ...also].join(' '), mood: 'good' };
  return isUnknown === true ? { text: 'unknown', mood: 'warn' } : { text: 'away', mood: 'bad' };
}

/** Uptimes are rounded; downtimes are exact to a hundredth of a second. */
function lengthText(ms: number): string {
  return ms < 60_000 ? `${(ms / 1000).toFixed(2)} s` : spanText(ms);
}

function sumText(away: readonly Downtime[], nowMs: number): string {
  if (away.length === 0) return 'no downtime in the events that are kept';
  const lengths = away.map(({ fromMs, untilMs }) => (untilMs ?? nowMs) - fromMs);
  const sum = lengths.reduce((total, ms) => total + ms, 0);
  const times = away.length === 1 ? 'once' : `${away.length} times`;
  const bound = away.some(({ isAtMost }) => isAtMost === true) ? 'up to ' : '';
  return `down ${times}, ${bound}${lengthText(sum)} in total, ${lengthText(Math.max(...lengths))} at most`;
}
