import { presentSurvival } from '../../api/present-survival.ts';
import { problemsOf } from '../../api/problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import { canonicalJson } from '../../base/canonical-json.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { namesIn } from '../../model/config-file/two-node-defaults.ts';
import { instanceId, primitiveOf } from '../../model/ids.ts';
import { sharedWitnessesIn, withWitnessRole } from '../../model/quorum/shared-witness.ts';
import { plannedFacts, type Survival, survivalOf } from '../../model/quorum/survival.ts';
import { type Stranded, survivalByRules } from '../../model/quorum/without-failover.ts';
import { chainTo } from '../../model/resources/resource-settings.ts';
import { checkWitnessRoles } from '../shared-witness.ts';
import { configFor } from './config-for.ts';

/** The failures that a cluster would survive with another configuration, and whether that differs from now. */
export function survivalWith(
  config: ClusterConfig,
  status: StatusReport,
): { readonly survival: Survival; readonly isNew: boolean } {
  const nodes = status.facts.members.map(({ node }) => node);
  const planned = withWitnessRole(config, sharedWitnessesIn(status.facts.members));
  const survival = survivalOf(plannedFacts(planned, nodes, status.raft.voters));
  const isFirst = status.resources.length === 0;
  return { survival, isNew: isFirst || survival.text !== presentSurvival(status)?.text };
}

/** One sentence if the cluster survives the failure of any node now, and would not with another configuration. */
export function newRisks(config: ClusterConfig, status: StatusReport): readonly string[] {
  const isSafe = presentSurvival(status)?.pointsOfFailure.length === 0;
  const { pointsOfFailure, text } = survivalWith(config, status).survival;
  const isNew = isSafe && status.resources.length > 0 && pointsOfFailure.length > 0;
  return isNew ? [`after this change, ${text}`] : [];
}

/** The same for a text that replaces all settings: an earlier revision, a backup, an edited one. May refuse it. */
export async function risksOf(client: ControlClient, text: string): Promise<readonly string[]> {
  const status = await client.status();
  const config = await configFor(text, await client.config(), status);
  if (config === undefined) return [];
  await checkWitnessRoles(client, status, config);
  return newRisks(config, status);
}

/** The failures that the cluster would survive with a file. */
export interface FileSurvival extends Survival {
  /** A file need not name all nodes: it is true of a cluster of these. */
  readonly nodes: readonly string[];
}

/** The same for a file. `present`: its cluster. Undefined without one if the file names fewer than two nodes. */
export function survivalOfFile(
  config: ClusterConfig,
  present: { readonly status: StatusReport; readonly config: ClusterConfig } | undefined,
): FileSurvival | undefined {
  if (present !== undefined) {
    const { status } = present;
    const { survival } = survivalWith(config, status);
    const { members } = status.facts;
    return {
      ...survivalByRules(
        survival,
        config,
        members,
        status.wallMs,
        stillDown(config, present.config, status),
        status.facts,
      ),
      nodes: members.map(({ node }) => node),
    };
  }
  const names = namesIn(config);
  if (names.length < 2) return undefined;
  const survival = survivalOf(plannedFacts(config, names));
  const nodes = names.map((node) => ({ node }));
  return { ...survivalByRules(survival, config, nodes, Date.now()), nodes: names };
}

/** The resources that run nowhere now, and for which a file changes neither their definition nor a rule. */
function stillDown(
  config: ClusterConfig,
  before: ClusterConfig,
  status: StatusReport,
): readonly Stranded[] {
  if (canonicalJson(config.rules) !== canonicalJson(before.rules)) return [];
  const down = problemsOf(status)
    .filter(({ code, severity }) => code === 'resource-not-running' && severity === 'critical')
    // Of a clone, other copies may run.
    .flatMap(({ about = '' }) =>
      about.includes(':')
        ? []
        : (chainTo(before.resources, primitiveOf(instanceId(about))).at(-1) ?? []),
    );
  const kept = new Set(config.resources.map((resource) => canonicalJson(resource)));
  return [...new Set(down)]
    .filter((resource) => kept.has(canonicalJson(resource)))
    .map(({ id }) => ({ resource: id, node: undefined }));
}
