import { presentSurvival } from '../api/present-survival.ts';
import type { StatusReport } from '../api/requests.ts';
import type { ControlClient } from '../client/control-client.ts';
import type { ClusterConfig } from '../model/config.ts';
import { namesIn } from '../model/config-file/two-node-defaults.ts';
import { sharedWitnessesIn, withWitnessRole } from '../model/shared-witness.ts';
import { plannedFacts, type Survival, survivalOf } from '../model/survival.ts';
import { configFor } from './config-for.ts';
import { checkWitnessRoles } from './shared-witness.ts';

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

/** The same for a file. `status`: of its cluster. Undefined without one if the file names fewer than two nodes. */
export function survivalOfFile(
  config: ClusterConfig,
  status: StatusReport | undefined,
): FileSurvival | undefined {
  if (status !== undefined) {
    const { survival } = survivalWith(config, status);
    return { ...survival, nodes: status.facts.members.map(({ node }) => node) };
  }
  const names = namesIn(config);
  if (names.length < 2) return undefined;
  const survival = survivalOf(plannedFacts(config, names));
  return { ...survival, nodes: names };
}
