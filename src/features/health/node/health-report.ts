import type { StatusReport } from '../../../api/requests.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { type HealthCheck, healthChecks, targetText } from '../../../model/health/health-checks.ts';
import { currentSightings, healthOf, workingCopies } from '../../../model/health/health-status.ts';
import type { CheckReport } from '../problems.ts';
import { placementOf } from './targets.ts';

/** The checks for `status`, without what concerns servers that no longer run. */
export function healthReport(state: ClusterState): Pick<StatusReport, 'checks'> {
  const checks = state.config === undefined ? [] : healthChecks(state.config);
  return checks.length === 0 ? {} : { checks: checks.map((check) => checkReport(check, state)) };
}

function checkReport(check: HealthCheck, state: ClusterState): CheckReport {
  const facts = state.facts();
  const status = healthOf(facts, check.subject);
  const { servers, holder, observers } = placementOf(check, state);
  const nodes = workingCopies(check.server, facts).map(({ node }) => node);
  const sightings = currentSightings(status, facts).filter(({ by, node, run }) =>
    by === node
      ? servers.some(({ server }) => server.node === node)
      : observers.includes(by) && holder?.run === run,
  );
  return {
    resource: check.subject,
    server: check.server,
    target: targetText(check, check.floating?.address ?? check.ownAddress),
    node: servers.find(({ isCopy }) => !isCopy)?.server.node,
    copies: check.runs !== 'once' && check.floating === undefined ? nodes : undefined,
    passed: status?.passed ?? [],
    sightings,
    incidents: (status?.incidents ?? []).filter(
      ({ isCopy, node }) => !isCopy || nodes.includes(node),
    ),
    outages: status?.outages ?? 0,
    downMs: status?.downMs ?? 0,
    lastDownMs: status?.lastDownMs,
  };
}
