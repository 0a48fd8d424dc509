import { resourceViews } from '../../../../api/view/resource-view.ts';
import { sortedTexts } from '../../../../base/order.ts';
import type { ClusterEvent } from '../../../../model/event.ts';
import { inOrderOfTime } from '../../../../model/event-order.ts';
import { eventText } from '../../../../model/event-text.ts';
import { primitiveOf, type ResourceId } from '../../../../model/ids.ts';
import { listText } from '../../../../model/reason-text.ts';
import { primitivesOf } from '../../../../model/resources/resources.ts';
import { addressesOf, isWarm } from '../../../../model/resources/warm-standby.ts';
import { spanText } from '../../../../model/text/duration.ts';
import { eventMoods } from '../../../../screen/event-moods.ts';
import { servingOf } from '../../../../timeline/timeline.ts';
import type { Stretch } from '../../../../timeline/track.ts';
import type { ClusterAnswer } from './cluster-view.ts';
import { type Failover, failoversOf } from './failovers.ts';
import { type Html, html } from './html.ts';
import { section, timeHtml } from './page-parts.ts';

/** The bars cover this time; the list below them goes back as far as the events do. */
const BARS_MS = 24 * 3_600_000;
const BARS_MAX = 12;
/** Width of a bar in its own units, and the least that an interruption takes of it. */
const BAR = 1000;
const AWAY_MIN = 4;
/** Number of colours for nodes in the style. */
const COLOURS = 6;
const FAILOVERS_MAX = 20;
const EVENTS_SHOWN = 40;

/** When services moved or were interrupted: bars for the last day, and a list. */
export function failoverSection({ status, events }: ClusterAnswer): Html {
  const wanted = new Set(
    resourceViews(status)
      .filter(({ kind, stoppedByWish }) => kind === 'primitive' && !stoppedByWish)
      .map(({ name }) => name),
  );
  const serving = servingOf(events, (instance) => wanted.has(primitiveOf(instance)));
  const failovers = failoversOf(
    status.resources.map((resource) => ({
      name: resource.id,
      stretches: (isWarm(resource) ? addressesOf(resource) : primitivesOf(resource)).flatMap(
        ({ id }) => serving.get(id) ?? [],
      ),
    })),
  );
  const [first] = events;
  if (failovers.length === 0) {
    const since =
      first === undefined ? undefined : html` since ${timeHtml(first.atMs, 'date and time')}`;
    const text = html`<p class="dim">No service moved or was interrupted${since}.</p>\n`;
    return section('failovers', 'Failovers', text);
  }
  const rows = failovers.slice(0, FAILOVERS_MAX).map(failoverRow);
  return section('failovers', 'Failovers', [
    barsHtml(serving, status.wallMs, sortedTexts(status.facts.members.map(({ node }) => node))),
    html`<table class="lines">
<caption>Interruptions, newest first</caption>
<thead><tr><th scope="col">Time (UTC)</th><th scope="col">Resource</th><th scope="col">Node</th><th scope="col">Away</th><th scope="col">Because</th></tr></thead>
<tbody>
${rows}</tbody>
</table>
`,
  ]);
}

function failoverRow({ resources, atMs, from, to, awayMs, why, isAtMost }: Failover): Html {
  const way = to === from ? `${from}, restarted` : `${from} → ${to ?? 'nowhere yet'}`;
  const away =
    awayMs === undefined
      ? html`<span class="bad">until now</span>`
      : awayMs < 60_000
        ? `${(awayMs / 1000).toFixed(2)} s`
        : spanText(awayMs);
  return html`<tr><td>${timeHtml(atMs, 'date and time')}</td><th scope="row">${listText(resources)}</th><td>${way}</td><td>${isAtMost === true ? 'up to ' : ''}${away}</td><td>${why ?? '-'}</td></tr>
`;
}

/** A bar for each resource that was elsewhere or away within the last day. */
function barsHtml(
  serving: ReadonlyMap<ResourceId, readonly Stretch[]>,
  nowMs: number,
  nodes: readonly string[],
): Html | undefined {
  const fromMs = nowMs - BARS_MS;
  const isRecent = ({ untilMs }: Stretch): boolean => untilMs === undefined || untilMs > fromMs;
  const changed = [...serving]
    .map(([resource, own]) => [resource, own.filter(isRecent)] as const)
    .filter(([, own]) => own.length > 1 || own[0]?.node === undefined)
    .toSorted(([, a], [, b]) => (b.at(-1)?.fromMs ?? 0) - (a.at(-1)?.fromMs ?? 0))
    .slice(0, BARS_MAX);
  if (changed.length === 0) return undefined;
  const key = nodes.map((node, i) => html`<li class="n${i % COLOURS}">${node}</li>`);
  return html`<div class="bars">
${changed.map(([resource, own]) => barHtml(resource, own, fromMs, nowMs, nodes))}<p class="axis dim"><span>24 h ago</span><span>12 h</span><span>now</span></p>
<ul class="key">${key}<li class="away">away</li></ul>
</div>
`;
}

function barHtml(
  resource: ResourceId,
  spans: readonly Stretch[],
  fromMs: number,
  nowMs: number,
  nodes: readonly string[],
): Html {
  const at = (ms: number): number =>
    Math.round(Math.min(1, Math.max(0, (ms - fromMs) / (nowMs - fromMs))) * BAR * 10) / 10;
  // Interruptions last: they are short, and must not be covered.
  const inOrder = [...spans.filter(({ node }) => node), ...spans.filter(({ node }) => !node)];
  const parts = inOrder.map((span) => {
    const left = at(span.fromMs);
    const right = at(span.untilMs ?? nowMs);
    const isAway = span.node === undefined;
    const width = Math.max(isAway ? AWAY_MIN : 0, right - left);
    const x = Math.min(left, BAR - width);
    if (span.isUnknown === true) return undefined;
    const colour = isAway ? 'away' : `n${nodes.indexOf(span.node) % COLOURS}`;
    const length = spanText((span.untilMs ?? nowMs) - span.fromMs);
    return html`<rect class="${colour}" x="${x}" width="${width.toFixed(1)}" height="10"><title>${span.node ?? 'away'} for ${length}</title></rect>`;
  });
  const places = spans
    .map(({ node, isUnknown }) => node ?? (isUnknown ? 'unknown' : 'away'))
    .join(', ');
  return html`<div class="bar"><span>${resource}</span><svg viewBox="0 0 ${BAR} 10" preserveAspectRatio="none" role="img" aria-label="${resource} in the last 24 hours: ${places}">${parts}</svg></div>
`;
}

/** The newest events first. Probes that found nothing would hide the others. */
export function eventSection({ events }: ClusterAnswer): Html {
  const shown = inOrderOfTime(events).filter(isOfInterest).slice(-EVENTS_SHOWN).toReversed();
  const rows = shown.map((event) => {
    const text = eventText(event);
    const mood = eventMoods[event.what.kind];
    const content = mood === undefined ? text : html`<span class="${mood}">${text}</span>`;
    return html`<li>${timeHtml(event.atMs, 'date and time')} ${content}</li>
`;
  });
  return section('events', 'Recent events', [
    html`<ol class="events">
${rows}</ol>
`,
    html`<p class="dim">All of them, in UTC: <code>holdfast events</code></p>\n`,
  ]);
}

function isOfInterest({ what }: ClusterEvent): boolean {
  if (what.kind === 'ordered') return what.action !== 'probe';
  return what.kind !== 'done' || what.action !== 'probe' || what.outcome !== 'stopped';
}
