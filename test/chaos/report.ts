import type { Happening } from '../../src/model/event.ts';
import type { Gap } from '../lab/observation.ts';

/** What is looked at. `two-owners` by the address, the programs and the file; the others as their words say. */
export const checkNames = [
  'two-owners',
  'acknowledged-writes',
  'facts-agree',
  'runs-again',
  'as-the-cluster-says',
  'untouched',
  'truth',
] as const;
export type CheckName = (typeof checkNames)[number];

/** A promise that did not hold, with what happened around it. */
export interface Violation {
  readonly check: CheckName;
  readonly text: string;
  /** Seconds since the run began, and the round in which it was found. */
  readonly atSeconds: number;
  readonly round: number;
  readonly steps: readonly string[];
  readonly events: readonly Happening[];
}

export interface ChaosReport {
  readonly seed: number;
  readonly hosts: number;
  readonly fencing: boolean;
  readonly services: boolean;
  readonly kinds: readonly string[] | undefined;
  readonly minutes: number;
  readonly rounds: number;
  /** How often each was done; in `notDone`, how often it could not be. */
  readonly faults: Readonly<Record<string, number>>;
  readonly notDone: Readonly<Record<string, number>>;
  /** How often each check was made. */
  readonly checks: Readonly<Record<CheckName, number>>;
  readonly acknowledgedWrites: number;
  readonly unansweredWrites: number;
  /** Files on the disk that moves. */
  readonly storedFiles: number;
  readonly ledgerLines: number;
  /** What the documentation allows of a host that was frozen as a whole, without fencing. */
  readonly documentedLimits: Readonly<Record<string, number>>;
  /** Of the address, by the fault that was the latest when the gap began; ms. */
  readonly worstGapMs: Readonly<Record<string, number>>;
  readonly gaps: number;
  readonly longestRecoveryMs: number;
  readonly violations: readonly Violation[];
}

/** A step with its time on the observer's clock. */
export interface TimedStep {
  readonly kind: string;
  readonly atMs: number;
}

/** A fault shows in the address a moment after it, and the last good answer may have come a moment before. */
const leadMs = 300;

/** The longest gap for each kind of fault: the latest that was done when the gap began. */
export function worstGaps(
  gaps: readonly Gap[],
  steps: readonly TimedStep[],
): Readonly<Record<string, number>> {
  const worst: Record<string, number> = {};
  for (const { startMs, durationMs } of gaps) {
    const step = steps.findLast(({ atMs }) => atMs <= startMs + leadMs);
    const kind = step?.kind ?? 'none';
    worst[kind] = Math.max(worst[kind] ?? 0, Math.round(durationMs));
  }
  return worst;
}

export function reportText(report: ChaosReport): string {
  const list = (counts: Readonly<Record<string, number>>): string =>
    Object.entries(counts)
      .map(([what, count]) => `${count} ${what}`)
      .join(', ') || 'none';
  const { seed, hosts, fencing, services, minutes, violations } = report;
  const replay = `npm run chaos -- --seed ${seed} --minutes ${minutes} --hosts ${hosts} --fencing ${fencing ? 'on' : 'off'} --services ${services ? 'on' : 'off'}${report.kinds === undefined ? '' : ` --kinds ${report.kinds.join()}`}`;
  const gaps = Object.entries(report.worstGapMs)
    .map(([kind, durationMs]) => `${kind} ${durationMs} ms`)
    .join(', ');
  return [
    `seed ${seed}, ${hosts} hosts, ${fencing ? 'fence devices' : 'no fence devices'}, ${services ? 'with the services of the examples' : 'no services of the examples'}, ${report.rounds} rounds`,
    `done: ${list(report.faults)}`,
    `could not be done: ${list(report.notDone)}`,
    `checks: ${list(report.checks)}`,
    `${report.acknowledgedWrites} acknowledged writes, ${report.storedFiles} files stored, ${report.ledgerLines} lines of the one writer`,
    `documented limits: ${list(report.documentedLimits)}`,
    `worst gap of the address by the latest fault: ${gaps || 'none'}`,
    `longest recovery: ${report.longestRecoveryMs} ms`,
    ...violations.map(
      ({ check, text, atSeconds, round, steps }) =>
        `BROKEN ${check} (${atSeconds} s, round ${round}: ${steps.join('; ')}): ${text}`,
    ),
    violations.length === 0 ? 'every promise was kept' : `the same schedule: ${replay}`,
    '',
  ].join('\n');
}
