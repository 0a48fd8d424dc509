import { featureStatuses } from '../api/feature-status.ts';
import { missingPartner } from '../api/partner-problems.ts';
import { problemsOf } from '../api/problems.ts';
import { abstainingNodes, quorumState } from '../api/quorum.ts';
import type { StatusReport } from '../api/requests.ts';
import { siteViews } from '../api/site-views.ts';
import type { StatusProblem } from '../api/status-problem.ts';
import { type NodeState, type NodeView, nodeViews, runsText } from '../api/view/node-view.ts';
import {
  placesText,
  type ResourceState,
  type ResourceView,
  resourceViews,
  stateText,
} from '../api/view/resource-view.ts';
import { seenStatus } from '../api/view/seen-status.ts';
import { resourceId } from '../model/ids.ts';
import { highestLoad, loadText } from '../model/nodes/load.ts';
import { patienceCause, secondsText } from '../model/patience/patience-text.ts';
import { MESH_NODES_MAX } from '../model/quorum/cluster-size.ts';
import { settingsOf } from '../model/resources/resource-settings.ts';
import { spanText } from '../model/text/duration.ts';
import { briefOf } from './brief-tables.ts';
import { copyLines } from './copy-lines.ts';
import { headlineOf, isWatching } from './headline.ts';
import { fewRows, ROWS_MAX } from './many-resources.ts';
import type { Mood, Paint } from './paint.ts';
import { addressTexts, foldedChecks } from './pair-lines.ts';
import { cut, safeText, wrap } from './safe-text.ts';
import { siteTable } from './site-table.ts';
import { remedyLines } from './survival-lines.ts';
import { type Row, type Table, tableLines } from './table.ts';

/** How much room there is, and whether colours are wanted. */
export interface Screen {
  readonly width: number;
  readonly paint: Paint;
  /** Every problem and note, however long that gets. */
  readonly all?: boolean;
}

/** Number of problems shown in full; the others are only counted. */
const PROBLEMS_SHOWN = 4;
const NOTES_SHOWN = 3;
/** A large cluster: the lines of its screen without the prompt, those for problems, and the nodes named for a resource. */
const BRIEF = { lines: 23, problemLines: 6, places: 3 } as const;

/** `holdfast status`: problems first, then nodes, then resources. Fits 80 × 24 for a small cluster, and for a large one, of which it shows less. */
export function statusScreen(report: StatusReport, screen: Screen): string {
  const status = seenStatus(report);
  const problems = problemsOf(status);
  if (status.removedBy !== undefined || abstainingNodes(status).includes(status.self)) {
    const head = `${status.self} takes no part in its cluster, and does not know what runs there`;
    const lines = problems.flatMap((item) => problemLines(item, screen));
    return [screen.paint('bad', cut(head, screen.width)), ...lines].join('\n');
  }
  const urgent = problems.filter(({ severity }) => severity !== 'note');
  const notes = problems.filter(({ severity }) => severity === 'note');
  const isBrief = !screen.all && status.facts.members.length > MESH_NODES_MAX;
  const problemsMax = screen.all
    ? urgent.length
    : isBrief
      ? fitting(urgent, screen)
      : PROBLEMS_SHOWN;
  const notesMax = screen.all ? notes.length : isBrief ? 1 : NOTES_SHOWN;
  const above = [
    headLine(status, urgent.length, screen),
    ...urgent.slice(0, problemsMax).flatMap((item) => problemLines(item, screen)),
    ...more(urgent.length - problemsMax, 'more problem', screen),
    '',
    ...siteLines(status, isBrief, screen),
  ];
  const shown = screen.all ? undefined : urgent.slice(0, problemsMax);
  const below = [
    ...(isBrief ? [] : featureStatuses)
      .flatMap((feature) => feature.table?.(status) ?? [])
      .flatMap(({ head, rows }) => tableLines(head, rows, screen.width, screen.paint)),
    ...(isBrief ? [] : copyLines(status, shown, screen.width)).map((line) =>
      screen.paint('dim', line),
    ),
    '',
    ...notes
      .slice(0, notesMax)
      .flatMap((note) => (isBrief ? briefNote(note, screen) : noteLines(note, screen))),
    ...more(notes.length - notesMax, 'more note', screen),
    ...featureLines(status, screen),
    ...patienceLines(status, screen),
    emergencyLine(status, screen) ?? failoverLine(status, screen),
  ];
  const room = BRIEF.lines - above.length - below.length;
  const tables = isBrief
    ? briefLines(status, room, screen)
    : (manyLines(status, urgent, room, screen) ?? wholeLines(status, screen));
  return [...above, ...tables, ...below].join('\n');
}

/** Few nodes with many resources; undefined: all rows are shown. */
function manyLines(
  status: StatusReport,
  problems: readonly StatusProblem[],
  room: number,
  { width, paint, all }: Screen,
): readonly string[] | undefined {
  const resources = all ? [] : resourceViews(status);
  if (resources.length <= ROWS_MAX) return undefined;
  const linesOf = ({ head, rows }: Table): readonly string[] =>
    rows.length === 0 ? [] : tableLines(head, rows, width, paint);
  const counts = nodeViews(status).map((it) =>
    it.runs.length > BRIEF.places ? { ...it, runs: [`${it.runs.length} resources`] } : it,
  );
  const nodes = linesOf(nodeTable(status, counts));
  const { views, rest } = fewRows(resources, problems, room - nodes.length - 2);
  return [
    ...nodes,
    ...linesOf(resourceTable(status, views)),
    ...(rest === undefined ? [] : [paint('dim', cut(`  ${rest}`, width))]),
  ];
}

/** The nodes and resources of a small cluster. A stateless pair shows its votes and the rows of its checks only with `--all`. */
function wholeLines(status: StatusReport, screen: Screen): readonly string[] {
  const { width, paint, all } = screen;
  const usual = (): string[] => [...nodeLines(status, screen), ...resourceLines(status, screen)];
  if (status.pair === undefined) return usual();
  const views = resourceViews(status);
  const addresses = addressTexts(status, views).flatMap((text) => wrap(safeText(text), width));
  const first = addresses.length === 0 ? [] : [...addresses, ''];
  if (all) return [...first, ...usual()];
  const checks = foldedChecks(status, views);
  const isShown = (name: string): boolean => !checks.some(({ rows }) => rows.includes(name));
  const nodes = nodeViews(status).map((view) => ({ ...view, runs: view.runs.filter(isShown) }));
  const resources = views.filter(({ name }) => isShown(name));
  const tables = [
    withoutColumn(nodeTable(status, nodes), 'VOTE'),
    resourceTable(status, resources),
  ];
  const results = checks.map(({ text }) => text).join(', ');
  return [
    ...first,
    ...tables.flatMap(({ head, rows }) => tableLines(head, rows, width, paint)),
    ...(results === '' ? [] : wrap(safeText(`checks: ${results}`), width)),
  ];
}

function withoutColumn({ head, rows }: Table, name: string): Table {
  const at = head.indexOf(name);
  return { head: head.toSpliced(at, 1), rows: rows.map((row) => row.toSpliced(at, 1)) };
}

/** The number of problems that fit into their part of the screen; at least one. */
function fitting(problems: readonly StatusProblem[], screen: Screen): number {
  let lines = 0;
  const beyond = problems.findIndex((item) => {
    lines += problemLines(item, screen).length;
    return lines > BRIEF.problemLines;
  });
  return beyond < 0 ? problems.length : Math.max(1, beyond);
}

function briefNote({ text }: StatusProblem, { width, paint }: Screen): readonly string[] {
  const lines = wrap(`note: ${safeText(text)}`, width);
  const [first = '', ...rest] = lines;
  return [first, ...(rest.length > 0 ? [cut(rest.join(' '), width)] : [])].map((line) =>
    paint('dim', line),
  );
}

/** The nodes and resources of a large cluster, as far as they fit into this number of lines. */
function briefLines(
  status: StatusReport,
  lines: number,
  { width, paint }: Screen,
): readonly string[] {
  const brief = briefOf(status, nodeViews(status), resourceViews(status), lines);
  const linesOf = ({ head, rows }: Table, rest: string | undefined): readonly string[] => [
    ...(rows.length === 0 ? [] : tableLines(head, rows, width, paint)),
    ...(rest === undefined ? [] : [paint('dim', cut(`  ${rest}`, width))]),
  ];
  const resources = brief.resources.map((view) => ({ ...view, nodes: fewNodes(view) }));
  return [
    ...linesOf(nodeTable(status, brief.nodes), brief.nodesLeftOut),
    ...linesOf(resourceTable(status, resources), brief.resourcesLeftOut),
    ...(resources.length === 0 ? [paint('dim', noResources)] : []),
  ];
}

/** Of a clone with many copies only the promoted ones are named. */
function fewNodes({ nodes, promoted }: ResourceView): readonly string[] {
  if (nodes.length <= BRIEF.places) return nodes;
  return [
    promoted.length === 0 ? `${nodes.length} nodes` : `and ${nodes.length - promoted.length} more`,
  ];
}

/** The first line: name, whether all is well, how many nodes. */
export function headLine(status: StatusReport, urgent: number, { width, paint }: Screen): string {
  const { state, mood, rest } = headlineOf(status, urgent);
  const left = `${safeText(status.cluster)}: ${state}`;
  const room = width - left.length - 3;
  const tail = room >= 20 ? ` (${cut(safeText(rest), room)})` : '';
  return paint('strong', `${safeText(status.cluster)}: `) + paint(mood, state) + paint('dim', tail);
}

/** A problem, and the command that helps. */
export function problemLines(item: StatusProblem, { width, paint }: Screen): readonly string[] {
  const mood: Mood = item.severity === 'critical' ? 'bad' : 'warn';
  const [first = '', ...rest] = wrap(safeText(item.text), width - 2);
  const next = item.next === undefined ? [] : [paint('strong', `    ${safeText(item.next)}`)];
  const mark = paint(mood, item.severity === 'critical' ? '!' : '-');
  return [
    `${mark} ${paint(mood, first)}`,
    ...rest.map((line) => `  ${paint(mood, line)}`),
    ...(item.remedies === undefined ? next : remedyLines(item.remedies, width)),
  ];
}

function more(count: number, what: string, { paint }: Screen): readonly string[] {
  if (count <= 0) return [];
  return [paint('dim', `  … and ${count} ${what}${count === 1 ? '' : 's'}: holdfast status --all`)];
}

function noteLines(
  { text, next, remedies }: StatusProblem,
  { width, paint, all }: Screen,
): readonly string[] {
  const lines = wrap(`note: ${safeText(text)}`, width).map((part) => paint('dim', part));
  if (remedies !== undefined) return [...lines, ...remedyLines(remedies, width)];
  const more = !all || next === undefined ? [] : [paint('strong', `    ${safeText(next)}`)];
  return [...lines, ...more];
}

/** Without a quorum there is no failover, so this takes the place of its times. A disarmed node, or one of a pair, keeps its services. */
function emergencyLine(status: StatusReport, { width, paint }: Screen): string | undefined {
  const { emergencyRuns, pair, facts } = status;
  if (quorumState(status) !== 'lost' || emergencyRuns || pair || facts.disarmed) return undefined;
  return paint(
    'strong',
    cut('in an emergency, run a service without a quorum: holdfast run-here NAME', width),
  );
}

function featureLines(status: StatusReport, { width, paint }: Screen): readonly string[] {
  return featureStatuses
    .flatMap((feature) => feature.line?.(status) ?? [])
    .map((text) => paint('dim', cut(text, width)));
}

/** One line for the nodes that have the same wait and cause; without `--all` only the longest waits. */
function patienceLines(
  { patience = [], facts, options }: StatusReport,
  screen: Screen,
): readonly string[] {
  if (facts.disarmed !== undefined || options.maintenance) return [];
  const alike = Map.groupBy(
    patience.toSorted((a, b) => b.ms - a.ms),
    (it) => `${secondsText(it.ms)}, because ${patienceCause(it)}`,
  );
  return [...alike].slice(0, screen.all ? undefined : 2).map(([wait, nodes]) => {
    const names =
      nodes.length > 3 ? `${nodes.length} nodes` : nodes.map(({ node }) => node).join(', ');
    return screen.paint('dim', cut(`patience with ${names}: ${wait}`, screen.width));
  });
}

export function failoverLine(status: StatusReport, { width, paint }: Screen): string {
  return paint('dim', cut(failoverText(status), width));
}

/** The times that follow from the present settings. */
export function failoverText(status: StatusReport): string {
  const { failover, options, facts, pair } = status;
  if (isWatching(status)) return `failover: by ${facts.disarmed?.manager}; holdfast only watches`;
  if (facts.disarmed !== undefined) return 'failover: none by holdfast, which is disarmed';
  if (options.maintenance) return 'failover: none until the maintenance ends';
  if (missingPartner(status) !== undefined) return `failover: none without ${pair?.partner}`;
  const spreadMs = failover.detectMs - (failover.usualDetectMs ?? failover.detectMs);
  const seconds = (ms: number): string =>
    `${spreadMs > 0 ? `${((ms - spreadMs) / 1000).toFixed(1)}-` : ''}${secondsText(ms)}`;
  const lost = `failover: a node is lost after ${seconds(failover.detectMs)} of silence`;
  if (pair !== undefined && options.takeover !== 'fencing')
    return `${lost}, and taken over immediately`;
  const after =
    options.takeover === 'fencing'
      ? 'taken over after a confirmed fencing'
      : `taken over after ${seconds(failover.takeoverMs)}`;
  return `${lost}, ${after}`;
}

const nodeMoods: Readonly<Record<NodeState, Mood | undefined>> = {
  online: 'good',
  standby: 'warn',
  maintenance: 'warn',
  leaving: 'warn',
  silent: 'warn',
  lost: 'bad',
  down: 'bad',
  left: 'dim',
  absent: 'dim',
};

function siteLines(
  status: StatusReport,
  isBrief: boolean,
  { width, paint }: Screen,
): readonly string[] {
  const sites = siteViews(status);
  if (sites.length < 2 && !isBrief) return [];
  const { head, rows } = siteTable(status, sites);
  return tableLines(head, rows, width, paint);
}

/** The table of `holdfast node list`. */
export function nodeLines(status: StatusReport, { width, paint }: Screen): readonly string[] {
  const { head, rows } = nodeTable(status);
  return tableLines(head, rows, width, paint);
}

/**
 * Of the load only the highest figure: the screen has no room for more. New columns go to the end, because scripts read
 * them by position.
 */
export function nodeTable(
  status: StatusReport,
  views: readonly NodeView[] = nodeViews(status),
): Table {
  const rows = views.map(
    (node): Row => [
      node.self ? `${node.node} (here)` : node.node,
      {
        text: node.state === 'maintenance' && isWatching(status) ? 'watching' : node.state,
        mood: nodeMoods[node.state],
      },
      node.vote,
      node.links === undefined ? '-' : `${node.links.up}/${node.links.all}`,
      node.sinceMs > 0 ? spanText(status.wallMs - node.sinceMs) : '-',
      runsText(node, ' ', '-'),
      loadText(highestLoad(node.load)) || '-',
    ],
  );
  return { head: ['NODE', 'STATE', 'VOTE', 'LINKS', 'SINCE', 'RUNS', 'LOAD'], rows };
}

const resourceMoods: Readonly<Record<ResourceState, Mood | undefined>> = {
  running: 'good',
  starting: 'warn',
  stopping: 'warn',
  stopped: undefined,
  failed: 'bad',
  blocked: 'bad',
  unknown: 'bad',
};

/** The table of `holdfast resource list`. */
export function resourceLines(status: StatusReport, { width, paint }: Screen): readonly string[] {
  const { head, rows } = resourceTable(status, resourceViews(status));
  return rows.length === 0 ? [paint('dim', noResources)] : tableLines(head, rows, width, paint);
}

export const noResources: string =
  'no resources yet: holdfast resource create NAME AGENT, or holdfast apply -f FILE';

export function resourceTable(status: StatusReport, views: readonly ResourceView[]): Table {
  const rows = views.map((view) => resourceRow(status, view));
  return { head: ['RESOURCE', 'STATE', 'NODE', 'SINCE', 'KIND'], rows };
}

function resourceRow(status: StatusReport, view: ResourceView): Row {
  const odd = view.state === 'stopped' && !view.stoppedByWish && !status.options.maintenance;
  const state = stateText(view);
  const mode = settingsOf(status, resourceId(view.name)).maintenance ? 'maintenance' : 'unmanaged';
  const mood = odd ? 'bad' : view.lacksPrimary ? 'warn' : resourceMoods[view.state];
  return [
    '  '.repeat(view.depth) + view.name,
    // Maintenance of all is said once, above.
    { text: view.managed || status.options.maintenance ? state : `${state} (${mode})`, mood },
    placesText(view, ' '),
    view.sinceMs === undefined || view.sinceMs <= 0 ? '-' : spanText(status.wallMs - view.sinceMs),
    view.agent ?? view.kind,
  ];
}
