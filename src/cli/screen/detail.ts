import { problemsOf } from '../../api/problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import { watchesOnlyVoters } from '../../api/unwatched-nodes.ts';
import { viewOf } from '../../api/view/cluster-view.ts';
import type { InstanceView } from '../../api/view/instance-view.ts';
import { nodeViews, runsText } from '../../api/view/node-view.ts';
import { placesText, resourceViews, stateText } from '../../api/view/resource-view.ts';
import { seenStatus, sightsOf } from '../../api/view/seen-status.ts';
import { type NodeId, primitiveOf } from '../../model/ids.ts';
import { loadText } from '../../model/nodes/load.ts';
import { shownFailure } from '../../model/stored-texts.ts';
import { spanText } from '../../model/text/duration.ts';
import { safeText, wrap } from '../../screen/safe-text.ts';
import type { Screen } from '../../screen/status-screen.ts';

type Fact = readonly [label: string, text: string];

/** A long fact goes on below itself. */
function factLines(facts: readonly Fact[], { width }: Screen): string {
  const column = Math.max(...facts.map(([label]) => label.length)) + 2;
  return facts
    .flatMap(([label, text]) =>
      wrap(safeText(text), Math.max(20, width - column)).map(
        (line, i) => `${(i === 0 ? label : '').padEnd(column)}${line}`,
      ),
    )
    .join('\n');
}

export function nodeDetail(status: StatusReport, name: string, screen: Screen): string {
  const view = nodeViews(status).find(({ node }) => node === name);
  if (view === undefined) return '';
  const peer = status.peers.find(({ node }) => node === name);
  const since = spanText(status.wallMs - view.sinceMs);
  return [
    factLines(
      [
        ['node', view.self ? `${view.node} (here)` : view.node],
        ['state', `${view.state} for ${since}`],
        ['vote', view.vote],
        ['runs', runsText(view, ', ', 'nothing')],
        ...(loadText(view.load) === '' ? [] : [['load', loadText(view.load)] as const]),
        ['addresses', view.addresses.join(', ')],
        ...(view.links === undefined
          ? []
          : [['links up', `${view.links.up} of ${view.links.all}`] as const]),
        // A voter does not report all that it hears to a node without a vote.
        ...(peer?.heard !== true || watchesOnlyVoters(status)
          ? []
          : [['receives', peer.hears.join(', ') || 'nothing'] as const]),
        ['version', view.version],
      ],
      screen,
    ),
    ...problemTexts(status, [name], screen),
  ].join('\n');
}

export function resourceDetail(status: StatusReport, name: string, screen: Screen): string {
  const views = resourceViews(status);
  const at = views.findIndex((view) => view.name === name);
  const view = views[at];
  if (view === undefined) return '';
  const after = views.slice(at + 1);
  const end = after.findIndex(({ depth }) => depth <= view.depth);
  const parts = [view, ...(end < 0 ? after : after.slice(0, end))].map((part) => part.name);
  const facts = placesOf(status, parts);
  const failures = seenStatus(status).facts.failures.filter(({ instance }) =>
    parts.includes(primitiveOf(instance)),
  );
  return [
    factLines(
      [
        ['resource', view.name],
        ['kind', view.agent ?? view.kind],
        ['state', stateText(view)],
        ['node', placesText(view, ', ')],
        ...facts.map((fact): Fact => {
          const { role, sinceMs } = fact.degraded?.isStoppedByHand
            ? { ...fact.degraded, role: 'stopped by hand' }
            : { ...fact, role: lastRole(fact) };
          const since = sinceMs > 0 ? ` for ${spanText(status.wallMs - sinceMs)}` : '';
          const doubt = doubtText(status, fact.node);
          return [`  ${fact.instance}`, `${role} on ${fact.node}${since}${doubt}`];
        }),
        ...failures.map((failure): Fact => {
          const ago = spanText(status.wallMs - failure.atMs);
          const reason = shownFailure(failure.reason);
          return ['failure', `${failure.action} on ${failure.node} ${ago} ago: ${reason}`];
        }),
      ],
      screen,
    ),
    ...problemTexts(status, parts, screen),
    `why: holdfast why ${name}`,
  ].join('\n');
}

function lastRole({ last, isPromoted }: InstanceView): string {
  return last === 'stopped' ? last : isPromoted ? 'promoted' : 'started';
}

function doubtText(status: StatusReport, node: NodeId): string {
  if (sightsOf(status).get(node) !== 'unknown') return '';
  const isLost = status.facts.members.some(
    (item) => item.node === node && item.presence === 'lost',
  );
  return isLost ? ' (last known state: the node is lost)' : ' (last known state)';
}

/** Where a resource runs or may run. If it runs nowhere, only its last place. */
function placesOf(status: StatusReport, parts: readonly string[]): readonly InstanceView[] {
  const { instances, sights } = viewOf(status);
  const matters = ({ last, failed, blocked }: InstanceView): boolean =>
    last !== 'stopped' || failed !== undefined || blocked !== undefined;
  const facts = instances.filter(
    (it) =>
      (sights.get(it.node) ?? 'gone') !== 'gone' &&
      parts.includes(primitiveOf(it.instance)) &&
      (matters(it) || it.state !== 'unknown'),
  );
  const active = facts.filter(matters);
  if (active.length > 0) return active;
  const latest = facts.toSorted((a, b) => b.sinceMs - a.sinceMs)[0];
  return latest === undefined ? [] : [latest];
}

function problemTexts(
  status: StatusReport,
  about: readonly string[],
  { paint, width }: Screen,
): readonly string[] {
  return problemsOf(status)
    .filter((item) => item.about !== undefined && about.includes(item.about.split(':')[0] ?? ''))
    .flatMap(({ text, next, severity }) => [
      ...wrap(safeText(text), width).map((line) =>
        paint(severity === 'critical' ? 'bad' : 'warn', line),
      ),
      ...(next === undefined ? [] : [paint('strong', `  ${safeText(next)}`)]),
    ]);
}
