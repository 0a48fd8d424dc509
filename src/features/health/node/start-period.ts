import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { HealthCheck } from '../../../model/health/health-checks.ts';
import type { HealthStatus } from '../../../model/health/health-status.ts';
import { patienceWithMembers } from '../../../model/patience/patience.ts';
import { costOf, firstAnswerMs } from '../../../model/patience/restart-cost.ts';
import type { InstanceStatus } from '../../../model/status.ts';

const MEASURED = { factor: 3, extraMs: 1000 } as const;

/**
 * The time in which a new run of the server may fail its checks. After a restart by the check it follows from the measured starts.
 * Those say nothing about a database or a machine, which must recover after a kill.
 */
export function startPeriodOf(
  { server, startPeriodMs }: HealthCheck,
  status: HealthStatus | undefined,
  { node, role }: InstanceStatus,
  state: ClusterState,
): number {
  const incident = status?.incidents.find((it) => it.isDown && it.node === node);
  const answerMs = firstAnswerMs(costOf(state.costs, server));
  if (!incident?.restartedOn.includes(node) || answerMs === undefined) return startPeriodMs;
  const mayRecover = (incident.restarted ?? [server]).some((id) => {
    const { why = 'measured' } = patienceWithMembers(state, [id], role === 'promoted') ?? {};
    return why !== 'measured';
  });
  const measuredMs = MEASURED.factor * answerMs + MEASURED.extraMs;
  return mayRecover ? startPeriodMs : Math.min(startPeriodMs, measuredMs);
}
