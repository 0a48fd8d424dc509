import type { StatusReport } from '../../../api/requests.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { type HealthCheck, healthChecks, targetText } from '../../../model/health/health-checks.ts';
import {
  currentSightings,
  healthOf,
  standbyPortOf,
  workingCopies,
} from '../../../model/health/health-status.ts';
import { nodesThatMayRun } from '../../../model/rules/may-run.ts';
import type { CheckReport, ClosedNode } from '../problems.ts';
import { type Placement, placementOf, workersOf } from './targets.ts';

/** The checks for `status`, without what concerns servers that no longer run. */
export function healthReport(state: ClusterState): Pick<StatusReport, 'checks'> {
  const checks = state.config === undefined ? [] : healthChecks(state.config);
  return checks.length === 0 ? {} : { checks: checks.map((check) => checkReport(check, state)) };
}

function checkReport(check: HealthCheck, state: ClusterState): CheckReport {
  const facts = state.facts();
  const status = healthOf(facts, check.subject);
  const placement = placementOf(check, state);
  const { servers, holder, observers } = placement;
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
    ...closedNodes(check, placement, state),
    isBehind: holder && state.member(holder.server.node)?.behind && true,
    outages: status?.outages ?? 0,
    downMs: status?.downMs ?? 0,
    lastDownMs: status?.lastDownMs,
  };
}

function closedNodes(
  check: HealthCheck,
  { servers }: Placement,
  state: ClusterState,
): Pick<CheckReport, 'closed' | 'hasOpenNode'> {
  const { config } = state;
  const status = healthOf(state.facts(), check.subject);
  if (!status?.avoided.some((it) => it.isClosed) && !status?.standbys?.some((it) => it.failure))
    return {};
  const top = config?.resources.find(({ id }) => id === check.resource);
  const active = servers.find(({ isCopy }) => !isCopy)?.server.node;
  if (config === undefined || top === undefined || active === undefined) return {};
  const others = nodesThatMayRun(config, top, workersOf(state)).filter(
    (node) => node !== active && !config.nodes[node]?.standby,
  );
  const closed = others.flatMap((node): readonly ClosedNode[] => {
    const failure = servers.some(({ server }) => server.node === node)
      ? standbyPortOf(status, node)?.failure
      : undefined;
    const text = failure ?? status.avoided.find((it) => it.node === node && it.isClosed)?.text;
    return text === undefined ? [] : [{ node, text, isAsked: failure !== undefined }];
  });
  return { closed, hasOpenNode: closed.length < others.length };
}
