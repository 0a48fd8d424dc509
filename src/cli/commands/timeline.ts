import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import { spanText } from '../../model/duration.ts';
import { type InstanceId, primitiveOf } from '../../model/ids.ts';
import {
  type Downtime,
  downtimesOf,
  knownEvents,
  type TimelineSpan,
  timelineOf,
} from '../../model/timeline.ts';
import { partsOf } from '../../screen/resource-view.ts';
import { seenTimeline } from '../../screen/seen-timeline.ts';
import type { Screen } from '../../screen/status-screen.ts';
import { type Row, tableLines } from '../../screen/table.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { checkKnown, resourceNames } from '../known-names.ts';

export default class Timeline extends ClusterCommand {
  static override summary = 'Show where a resource ran, and each downtime with its cause.';
  static override description =
    'A downtime counts from the last moment at which the resource was known to work. It covers the events that the cluster keeps: about the last thousand of all resources.';
  static override examples: string[] = ['timeline web', 'timeline site --json'];
  static override args: ArgInput<{ resource: string }> = {
    resource: string({ description: 'resource, group or clone', required: true }),
  };

  async run(): Promise<{
    readonly spans: readonly TimelineSpan[];
    readonly downtimes: readonly Downtime[];
  }> {
    const { args } = await this.parse(Timeline);
    const events = knownEvents(await this.client.events(0, 10_000, 0));
    // The status has the last word about the present, so it must not be the older answer.
    const status = await this.client.status();
    // A deleted resource has a past, too.
    const past = new Set<string>(
      events.flatMap(({ what }) => ('instance' in what ? [primitiveOf(what.instance)] : [])),
    );
    checkKnown('resource', args.resource, [...resourceNames(status.resources), ...past]);
    const parts = new Set([args.resource, ...partsOf(status, args.resource)]);
    const isAsked = (instance: InstanceId): boolean => parts.has(primitiveOf(instance));
    const spans = seenTimeline(status, timelineOf(events, isAsked));
    const downtimes = downtimesOf(events, isAsked);
    for (const line of timelineLines(spans, downtimes, status.wallMs, this.screen)) this.log(line);
    return { spans, downtimes };
  }
}

/** The stays of instances, and the times between them. `nowMs`: wall clock of the node that was asked. */
function timelineLines(
  spans: readonly TimelineSpan[],
  downtimes: readonly Downtime[],
  nowMs: number,
  { width, paint }: Screen,
): readonly string[] {
  if (spans.length === 0) return ['it has not run in the events that are kept'];
  const areSeveral = new Set(spans.map(({ instance }) => instance)).size > 1;
  const rows = spans.map((span): Row => {
    const { instance, fromMs, untilMs, why, isAtMost } = span;
    return [
      ...(areSeveral ? [instance] : []),
      new Date(fromMs).toISOString(),
      placeCell(span),
      `${isAtMost === true ? 'up to ' : ''}${lengthText((untilMs ?? nowMs) - fromMs)}${untilMs === undefined ? ' until now' : ''}`,
      why ?? '',
    ];
  });
  const head = [...(areSeveral ? ['INSTANCE'] : []), 'FROM', 'WHERE', 'FOR', 'BECAUSE'];
  return [...tableLines(head, rows, width, paint), '', sumText(downtimes, nowMs)];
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
