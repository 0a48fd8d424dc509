import { provenText } from '../../api/fencing-problems.ts';
import type { FencingReport } from '../../api/fencing-report.ts';
import { problemsOf } from '../../api/problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import { causeText } from '../../model/event-text.ts';
import {
  type FenceCheck,
  type FenceRequest,
  isPending,
  tryUnderWay,
} from '../../model/fencing/fencing.ts';
import { watchdogWaitMs } from '../../model/fencing/watchdog.ts';
import { durationText, spanText } from '../../model/text/duration.ts';
import { utcText } from '../../model/text/utc-time.ts';
import { cut, safeText, wrap } from '../../screen/safe-text.ts';
import type { Screen } from '../../screen/status-screen.ts';
import { type Row, tableLines } from '../../screen/table.ts';

/** `holdfast fence status`: devices, how they answered last, and what is being fenced. */
export function fenceLines(status: StatusReport, screen: Screen): readonly string[] {
  const { fencing, options } = status;
  if (fencing === undefined || fencing.devices.length === 0) {
    return [
      'no fence device is configured: see "holdfast help protection"',
      ...watchdogLines(status, screen),
      ...awaitedLines(status, screen),
    ];
  }
  const needs = { lease: 'the end of its lease', fencing: 'a confirmed fencing' }[options.takeover];
  return [
    `a lost node is fenced (${fencing.action}); its resources start elsewhere after ${needs}`,
    '',
    ...deviceLines(fencing, status.wallMs, screen),
    ...(fencing.unfenceable.length === 0
      ? []
      : ['', `no device can fence: ${fencing.unfenceable.join(', ')}`]),
    ...watchdogLines(status, screen),
    ...openLines(fencing, status.wallMs, screen),
    ...awaitedLines(status, screen),
  ];
}

/** The nodes that no device is fencing, and for which the cluster needs the word of a person. */
function awaitedLines(status: StatusReport, { width }: Screen): readonly string[] {
  const fenced = status.fencing?.status.requests.filter(isPending) ?? [];
  return problemsOf(status)
    .filter(({ next }) => next?.includes('fence confirm'))
    .filter(({ about }) => fenced.every(({ node }) => node !== about))
    .flatMap(({ text, next = '' }) => ['', ...wrap(safeText(text), width), `  ${safeText(next)}`]);
}

function watchdogLines({ facts }: StatusReport, { width, paint }: Screen): readonly string[] {
  const rows = facts.members.flatMap(({ node, watchdogMs, watchdogResetMs }): readonly Row[] => {
    if (watchdogMs === undefined) return [];
    const measured = watchdogResetMs === undefined ? 'not measured' : durationText(watchdogResetMs);
    const wait = durationText(watchdogWaitMs(watchdogMs, watchdogResetMs));
    return [[node, durationText(watchdogMs), measured, wait]];
  });
  const titles = ['NODE', 'WATCHDOG', 'RESETS WITHIN', 'OTHERS WAIT'];
  return rows.length === 0 ? [] : ['', ...tableLines(titles, rows, width, paint)];
}

/** The devices, a line for each node that looks at one, and what is wrong in full. */
export function deviceLines(
  { devices, status: { checks } }: FencingReport,
  wallMs: number,
  { width, paint }: Screen,
): readonly string[] {
  const rows = devices.flatMap(({ id, agent, nodes, runners }): readonly Row[] => {
    const head = [id, agent.slice(agent.lastIndexOf('/') + 1), nodes.join(', ')];
    const seen = runners.map((runner): Row => {
      const check = checks.find((item) => item.device === id && item.runner === runner);
      if (check === undefined) return [runner, 'not asked yet', '-'];
      const { succeeded, provenAtMs } = check;
      const proof = provenAtMs === undefined ? 'never' : `${spanText(wallMs - provenAtMs)} ago`;
      const state = succeeded ? 'ok' : 'fails';
      return [runner, { text: state, mood: succeeded ? 'good' : 'bad' }, proof];
    });
    const rest = seen.length === 0 ? [['-', 'no node can run it', '-']] : seen;
    return rest.map((row, i): Row => (i === 0 ? [...head, ...row] : ['', '', '', ...row]));
  });
  const titles = ['DEVICE', 'AGENT', 'FENCES', 'FROM', 'STATE', 'LAST PROOF'];
  const failed = checks
    .filter(({ succeeded }) => !succeeded)
    .flatMap(({ device, runner, reason }) =>
      wrap(`${device} from ${runner}: ${reason}`, width - 2),
    );
  return [
    ...tableLines(titles, rows, width, paint),
    ...(failed.length === 0 ? [] : ['', ...failed.map((line) => `  ${safeText(line)}`)]),
  ];
}

function openLines(
  { status, held }: FencingReport,
  wallMs: number,
  { paint }: Screen,
): readonly string[] {
  const open = status.requests.filter((request) => isPending(request));
  if (open.length === 0) return [];
  const lines = open.map((request) => {
    const text = held.includes(request.id)
      ? 'held, because too many nodes were to be fenced at the same time'
      : stateText(request);
    return `  ${paint('strong', request.node)}: ${text}, for ${spanText(wallMs - request.sinceMs)}`;
  });
  return ['', 'being fenced:', ...lines];
}

function stateText(request: FenceRequest): string {
  const at = tryUnderWay(request);
  const last = request.tries.findLast(({ end }) => end !== undefined);
  const said = last?.end === undefined ? '' : ` (${last.device}: ${last.end.reason})`;
  if (at !== undefined) return `${at.device} is to switch it ${at.action}, run by ${at.runner}`;
  if (request.phase === 'failed') return `failed; it will be retried${said}`;
  return `waiting for the next attempt${said}`;
}

const phaseWords = {
  open: 'in progress',
  proven: 'off',
  failed: 'failed',
  over: 'off',
  void: 'no longer needed',
} as const;

/** `holdfast fence history`, newest last. */
export function fenceHistoryLines(
  fencing: FencingReport | undefined,
  { width, paint }: Screen,
): readonly string[] {
  const requests = fencing?.status.requests ?? [];
  if (requests.length === 0) return ['no node has been fenced'];
  return requests.flatMap(({ node, action, cause, by, atMs, phase, tries }) => {
    const isBad = phase === 'failed';
    const isGood = phase === 'over' || phase === 'proven';
    const state = paint(isBad ? 'bad' : isGood ? 'good' : 'dim', phaseWords[phase]);
    const why = `, because ${causeText(cause, by)}`;
    return [
      `${timeText(atMs)}  ${paint('strong', safeText(node))} (${action}): ${state}${safeText(why)}`,
      ...tries.map(({ device, action: did, runner, atMs: tried, end }) => {
        const how = end === undefined ? 'in progress' : end.succeeded ? 'done' : 'failed';
        const said = end === undefined ? '' : `: ${end.reason}`;
        const text = `${did} by ${device}, run by ${runner}, ${how}${said}`;
        return `  ${timeText(tried)}  ${cut(safeText(text), width - timeWidth - 4)}`;
      }),
    ];
  });
}

const timeWidth = 20;

/** The time, exact to the second. */
function timeText(atMs: number): string {
  return utcText(Math.floor(atMs / 1000) * 1000);
}

/** The answers of one device to all nodes that check it, for the end of `fence test`. */
export function testedText(own: readonly FenceCheck[], device: string, wallMs: number): string {
  const bad = own.filter(({ succeeded }) => !succeeded);
  if (bad.length === 0) return `${device} answers`;
  const who = bad.map(({ runner, reason }) => `${runner}: ${reason}`).join('; ');
  return `${device} fails: ${who} (${provenText(own, wallMs)})`;
}
