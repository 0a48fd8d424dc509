import { problemsOf } from '../../api/problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import { eventText } from '../../model/event-text.ts';
import type { Paint } from '../../screen/paint.ts';
import { cut, safeText } from '../../screen/safe-text.ts';
import {
  failoverLine,
  headLine,
  nodeLines,
  problemLines,
  resourceLines,
  type Screen,
} from '../../screen/status-screen.ts';
import { askText, type Item, isSame, itemsOf, type TopState } from './top-state.ts';

/** Minimum number of lines for events, if there is room. */
const EVENTS_MIN = 4;
/** The lines of a problem: its text and, last, the command that helps. */
const PROBLEM_LINES_MAX = 3;

/** The whole screen: problems, nodes, resources, events, and keys. */
export function topFrame(
  state: TopState,
  { columns, rows }: { readonly columns: number; readonly rows: number },
  paint: Paint,
): readonly string[] {
  const screen = { width: columns, paint };
  const { status } = state;
  const foot = footLines(state, screen);
  if (status === undefined) {
    const waiting = cut(safeText(state.trouble ?? 'asking the agent …'), columns);
    return [waiting, ...foot].slice(0, rows);
  }
  // The question at the foot must be seen, and the chosen line.
  const headMax = Math.max(2, Math.floor((rows - foot.length) / 2));
  const head = headLines(state, status, screen, rows >= 30 ? 4 : 2).slice(0, headMax);
  const room = Math.max(0, rows - head.length - foot.length);
  const lists = listLines(state, status, screen);
  // As long as nothing has happened the lists have its room.
  const eventsMin = state.events.length === 0 ? 0 : EVENTS_MIN;
  const listRoom = Math.max(room - eventsMin, Math.ceil(room / 2));
  const shown = windowOf(lists, listRoom, columns);
  const events = eventLines(state, screen, room - shown.length);
  const gap = Math.max(0, room - shown.length - events.length);
  return [...head, ...shown, ...events, ...Array<string>(gap).fill(''), ...foot].slice(0, rows);
}

function headLines(
  { trouble }: TopState,
  status: StatusReport,
  screen: Screen,
  problemsMax: number,
): readonly string[] {
  const { width, paint } = screen;
  const urgent = problemsOf(status).filter(({ severity }) => severity !== 'note');
  const hidden = urgent.length - problemsMax;
  const old = safeText(`not up to date: ${trouble}`);
  return [
    headLine(status, urgent.length, screen),
    ...(trouble === undefined ? [] : [paint('bad', cut(old, width))]),
    ...urgent.slice(0, problemsMax).flatMap((item) => shortened(problemLines(item, screen))),
    ...(hidden <= 0 ? [] : [paint('dim', `  … and ${hidden} more: holdfast status --all`)]),
    linksLine(status, screen),
    '',
  ];
}

/** The first lines of a problem; `holdfast status` has all of them. */
function shortened(lines: readonly string[]): readonly string[] {
  if (lines.length <= PROBLEM_LINES_MAX) return lines;
  return [...lines.slice(0, PROBLEM_LINES_MAX - 1), ...lines.slice(-1)];
}

/** All paths of this node in one line. Broken paths are among the problems. */
function linksLine({ links }: StatusReport, { width, paint }: Screen): string {
  if (links.length === 0) return paint('dim', 'links: none, this is the only node');
  const up = links.filter((link) => link.up);
  const times = up.flatMap(({ rttMs }) => (rttMs === undefined ? [] : [rttMs]));
  const loss = Math.max(0, ...up.map(({ lossPercent }) => lossPercent)).toFixed(0);
  const least = Math.min(...times).toFixed(1);
  const most = Math.max(...times).toFixed(1);
  const span = least === most ? least : `${least}–${most}`;
  const time = times.length === 0 ? '' : `, round trip ${span} ms`;
  const text = `links: ${up.length} of ${links.length} up${time}, loss ${loss} %`;
  return paint('dim', cut(text, width));
}

/** Nodes, then resources, with a mark before the chosen one, and its line. */
function listLines(
  { chosen }: TopState,
  status: StatusReport,
  { width, paint }: Screen,
): { readonly lines: readonly string[]; readonly chosen: number } {
  const inner = { width: width - 2, paint };
  const items = itemsOf(status);
  const nodes = items.filter(({ kind }) => kind === 'node');
  const resources = items.filter(({ kind }) => kind === 'resource');
  const marked = (lines: readonly string[], of: readonly Item[]) =>
    lines.map((line, i) => {
      const item = of[i - 1];
      const isChosen = item !== undefined && isSame(item, chosen);
      return isChosen ? `${paint('strong', '>')} ${line}` : `  ${line}`;
    });
  const lines = [
    ...marked(nodeLines(status, inner), nodes),
    ...marked(resourceLines(status, inner), resources),
  ];
  const at = items.findIndex((item) => isSame(item, chosen));
  if (at < 0) return { lines, chosen: 0 };
  return { lines, chosen: at + (at < nodes.length ? 1 : 2) };
}

/** As many lines as there is room for, around the chosen one, with the number of the hidden ones. */
function windowOf(
  { lines, chosen }: { readonly lines: readonly string[]; readonly chosen: number },
  room: number,
  columns: number,
): readonly string[] {
  if (lines.length <= room) return lines;
  const inside = Math.max(1, room - 1);
  const from = Math.min(Math.max(0, chosen - inside + 2), lines.length - inside);
  const hidden = lines.length - inside;
  return [
    ...lines.slice(from, from + inside),
    cut(`  … ${hidden} more lines: arrow keys`, columns),
  ];
}

function eventLines(
  { events }: TopState,
  { width, paint }: Screen,
  room: number,
): readonly string[] {
  if (room < 2) return [];
  const lines = events.slice(1 - room).map((event) => {
    const time = new Date(event.atMs).toISOString().slice(11, 21);
    return paint('dim', cut(`${time}  ${safeText(eventText(event))}`, width));
  });
  return ['', ...lines];
}

const keys = '↑↓ choose  w why  m move  c cleanup  s standby  o online  ? help  q quit';

function footLines(state: TopState, screen: Screen): readonly string[] {
  const { width, paint } = screen;
  const { asked, message, status } = state;
  const failover = status === undefined ? [] : [failoverLine(status, screen)];
  const last =
    asked !== undefined
      ? paint('warn', cut(safeText(`${askText(asked)} y: yes, any other key: no`), width))
      : message !== undefined
        ? cut(safeText(message), width)
        : paint('dim', cut(keys, width));
  return ['', ...failover, last];
}
