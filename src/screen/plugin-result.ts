import { problemsOf } from '../api/problems.ts';
import { presentNodes } from '../api/redundancy.ts';
import type { StatusReport } from '../api/requests.ts';
import type { StatusProblem } from '../api/status-problem.ts';
import { resourceViews } from '../api/view/resource-view.ts';
import { nodesInReach, seenStatus } from '../api/view/seen-status.ts';

/** A figure as plugins print it: `'label'=1;warn;crit;min;max`. */
interface PluginFigure {
  readonly label: string;
  readonly value: number;
  /** Worse than this is a warning. */
  readonly warning: string;
  readonly critical: string;
  readonly max: number | undefined;
}

/** The output of a monitoring plugin (Monitoring Plugins Development Guidelines, sections 2.2 to 2.6). */
export interface PluginResult {
  readonly state: 'OK' | 'WARNING' | 'CRITICAL' | 'UNKNOWN';
  readonly exitCode: 0 | 1 | 2 | 3;
  readonly summary: string;
  /** A line each. */
  readonly details: readonly string[];
  readonly figures: readonly PluginFigure[];
}

/** The state of a cluster by its problems; notes are deliberate states, and no reason for an alarm. */
export function checkedCluster(report: StatusReport): PluginResult {
  const status = seenStatus(report);
  const problems = problemsOf(status).filter(({ severity }) => severity !== 'note');
  const [first] = problems;
  const isCritical = first?.severity === 'critical';
  const joined = nodesInReach(status).length;
  const counted = status.facts.members.length;
  const tops = resourceViews(status).filter(({ kind }) => kind === 'primitive');
  const running = tops.filter(({ state }) => state === 'running').length;
  const wanted = tops.filter(({ stoppedByWish }) => !stoppedByWish).length;
  // A node or resource that left in good order, starts at the moment or waits for a ticket is no problem: no figure
  // may contradict OK.
  const expected = first === undefined ? Math.min(running, wanted) : wanted;
  const awaited =
    presentNodes(status).length +
    status.facts.members.filter(({ presence }) => presence === 'lost' || presence === 'down')
      .length;
  const failures = status.facts.failures.length;
  const more = problems.length > 1 ? ` (and ${problems.length - 1} more)` : '';
  const well = `${joined} of ${counted} nodes, ${running} of ${tops.length} resources run`;
  return {
    state: first === undefined ? 'OK' : isCritical ? 'CRITICAL' : 'WARNING',
    exitCode: first === undefined ? 0 : isCritical ? 2 : 1,
    summary: first === undefined ? well : `${first.text}${more}`,
    details: problems.map(detailText),
    figures: [
      figure('nodes', joined, `${awaited}:`, '1:', counted),
      figure('resources', running, `${expected}:`, '', tops.length),
      // One that the cluster has recovered from is counted, and is no problem.
      figure('failures', failures, String(first === undefined ? failures : 0), '', undefined),
      figure('problems', problems.length, '0', '', undefined),
    ],
  };
}

function figure(
  label: string,
  value: number,
  warning: string,
  critical: string,
  max: number | undefined,
): PluginFigure {
  return { label, value, warning, critical, max };
}

function detailText({ severity, text, next }: StatusProblem): string {
  return `${severity}: ${text}${next === undefined ? '' : ` (${next})`}`;
}
