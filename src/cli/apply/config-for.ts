import type { StatusReport } from '../../api/requests.ts';
import type { ConfigAnswer } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { PresentCluster } from '../../model/config-file/read-for-cluster.ts';
import { knownLevelOf } from '../../model/nodes/known-level.ts';
import { sharedWitnessesIn } from '../../model/quorum/shared-witness.ts';

/** What the agent knows of its cluster when it reads a text. */
export function clusterOf(
  { config, source }: ConfigAnswer,
  { facts }: StatusReport,
): PresentCluster {
  const { level, members } = facts;
  const sharedWitnesses = sharedWitnessesIn(members);
  const knownLevel = knownLevelOf(members);
  return { config, source, level, knownLevel, size: members.length, sharedWitnesses };
}

/** The configuration as the agent will read it. Undefined: it refuses the text with all that is wrong. */
export async function configFor(
  text: string,
  present: ConfigAnswer,
  status: StatusReport,
): Promise<ClusterConfig | undefined> {
  const { readSource } = await import('../../model/config-file/read-for-cluster.ts');
  const read = readSource(text, clusterOf(present, status));
  return read.kind === 'valid' ? read.config : undefined;
}
