import { timeText } from '../../../cli/screen/event-line.ts';
import { counted } from '../../../model/reason-text.ts';
import { durationText, spanText } from '../../../model/text/duration.ts';
import { PROBES_APART_MS } from '../model/evidence.ts';
import type { Evidence } from '../model.ts';

type Failover = Evidence['failovers'][number];
type WrongLoss = Evidence['wrongLosses'][number];

/** What holdfast has seen while it watched, beside what it would have done. */
export function evidenceLines(
  { manager = 'the other manager', sinceMs, isComplete, failovers, wrongLosses }: Evidence,
  nowMs: number,
): readonly string[] {
  const count = failovers.filter(
    (it, at) => !failovers.slice(0, at).some((other) => isSameEvent(it, other)),
  ).length;
  const seen = count === 0 ? 'no failover' : counted(count, 'failover', 'failovers');
  const wrong =
    wrongLosses.length === 0
      ? 'no false alarm'
      : counted(wrongLosses.length, 'false alarm', 'false alarms');
  return [
    `holdfast has watched ${manager} for ${spanText(nowMs - sinceMs)}: ${seen}, ${wrong}${isComplete ? '' : '; older records were dropped'}`,
    ...(failovers.length === 0
      ? []
      : ['', `Failovers of ${manager}:`, ...failovers.flatMap(failoverLines)]),
    ...(failovers.some(({ cause }) => cause === 'stopped')
      ? [
          `  The time after a stop does not include the time that ${manager} needed to notice the fault.`,
        ]
      : []),
    ...(wrongLosses.length === 0
      ? []
      : ['', 'False alarms:', ...wrongLosses.flatMap(lossLines), ...remedy(wrongLosses)]),
  ];
}

/** Resources that have left one node for the same cause, and were under way at the same time. */
function isSameEvent(a: Failover, b: Failover): boolean {
  const overlap =
    a.beganMs <= b.doneMs + PROBES_APART_MS && b.beganMs <= a.doneMs + PROBES_APART_MS;
  return a.resource !== b.resource && a.from === b.from && a.cause === b.cause && overlap;
}

function seconds(ms: number): string {
  return `${(Math.abs(ms) / 1000).toFixed(1)} s`;
}

function failoverLines(failover: Failover): readonly string[] {
  const { resource, role, from, to, cause, beganMs, doneMs } = failover;
  const what = role === 'promoted' ? `${resource} was promoted` : `${resource} ran`;
  const why = cause === 'node-silent' ? `${from} fell silent` : `it stopped on ${from}`;
  return [
    `  ${timeText(beganMs)}  ${what} on ${to} ${seconds(doneMs - beganMs)} after ${why}`,
    `    ${wouldText(failover)}`,
  ];
}

function wouldText({ would: { action, node, atMs, why }, to, cause, beganMs }: Failover): string {
  const reason = why === undefined ? '' : `: ${why}`;
  if (action === 'nothing') return `holdfast would have done nothing${reason}`;
  // Only a silence has the same beginning for both managers.
  const when = atMs === undefined || cause === 'stopped' ? '' : ` after ${seconds(atMs - beganMs)}`;
  if (action === 'restart')
    return `holdfast would have restarted it${node === undefined ? '' : ` on ${node}`}${when}${reason}`;
  return `holdfast would have begun the takeover on ${node === to ? 'the same node' : node}${when}${reason}`;
}

function lossLines({ node, atMs, silentMs, detectMs, resources }: WrongLoss): readonly string[] {
  const effect =
    resources.length === 0
      ? 'it ran nothing that would have moved'
      : `${resources.join(', ')} would have been interrupted`;
  return [
    `  ${timeText(atMs)}  ${node} was silent for ${seconds(silentMs)}, and came back`,
    `    holdfast would have declared it lost after ${seconds(detectMs)}; ${effect}`,
  ];
}

function remedy(losses: readonly WrongLoss[]): readonly string[] {
  const longest = (of: (loss: WrongLoss) => number): string =>
    durationText(Math.max(...losses.map(of)));
  const min = longest(({ avoidedBy }) => avoidedBy.detectMinMs);
  const max = longest(({ avoidedBy }) => avoidedBy.detectMaxMs);
  return [
    'These times would have avoided them, and make each failover as much slower:',
    `  holdfast set detect.min=${min} detect.max=${max}`,
  ];
}
