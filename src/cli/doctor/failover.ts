/** What the cluster survives, checked against its rules and a simulated failure of each node. */

import { presentSurvival } from '../../api/present-survival.ts';
import type { StatusReport } from '../../api/requests.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { dataTies } from '../../model/local-data/data-ties.ts';
import type { Survival } from '../../model/quorum/survival.ts';
import {
  joinStranded,
  type Stranded,
  strandedByRules,
  strandedText,
  survivalByRules,
} from '../../model/quorum/without-failover.ts';
import { resourceById } from '../../model/resources/resources.ts';
import { nodesThatMayRun } from '../../model/rules/may-run.ts';
import type { Examination, Finding } from './finding.ts';

/** The resources that no other node would take over now. */
export async function strandedNow(
  client: ControlClient,
  status: StatusReport,
  config: ClusterConfig,
): Promise<readonly Stranded[]> {
  if (presentSurvival(status)?.pointsOfFailure.length !== 0) return [];
  const byRules = strandedByRules(config, status.facts.members, status.wallMs);
  try {
    const { strandedByFailures } = await import('../../forecast/stranded.ts');
    return joinStranded(byRules, strandedByFailures(await client.state(), config));
  } catch (error) {
    if (error instanceof ClusterError) return byRules;
    throw error;
  }
}

/** Undefined while a fault may prevent a failover, or a service already runs nowhere. */
export function examinedSurvival(
  { status, config, stranded = [] }: Examination,
  findings: readonly Finding[],
): Survival | undefined {
  const present = status && presentSurvival(status);
  if (status === undefined || config === undefined || present === undefined) return present;
  const { facts, wallMs } = status;
  const survival = survivalByRules(present, config, facts.members, wallMs, stranded, facts);
  const isDoubtful = findings.some(({ severity }) => severity === 'fault');
  return isDoubtful && survival.pointsOfFailure.length === 0 && stranded.length === 0
    ? undefined
    : survival;
}

/** Resources that the rules tie to one node for good are among the findings about settings, and `status` reports local data. */
export function failoverFindings({
  status,
  config,
  stranded = [],
}: Examination): readonly Finding[] {
  if (status === undefined || config === undefined) return [];
  const nodes = status.facts.members.map(({ node }) => node);
  const tied = new Set(dataTies(config, status.facts).map(({ user }) => user.unit));
  const unexpected = stranded.filter(({ resource, node }) => {
    if (tied.has(resource)) return false;
    const found = resourceById(config, resource);
    return (
      node !== undefined && found !== undefined && nodesThatMayRun(config, found, nodes).length > 1
    );
  });
  return [...Map.groupBy(unexpected, ({ node }) => node)].map(([node, items]) => ({
    severity: 'warning',
    topic: 'cluster',
    node: undefined,
    text: `there is no failover at present: ${strandedText(node, items)}`,
    fix: `holdfast why ${items[0]?.resource} --all-nodes`,
  }));
}
