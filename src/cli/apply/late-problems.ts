import type { StatusReport } from '../../api/requests.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import { ControlClient } from '../../client/control-client.ts';
import { socketPath } from '../../client/socket-file.ts';
import { unitProblems } from '../../model/agents/shared-units.ts';
import type { ClusterConfig } from '../../model/config.ts';
import {
  addressProblems,
  type NodeAddresses,
} from '../../model/config-file/checks/check-addresses.ts';
import { masksForSecrets } from '../../model/config-file/masks-for-secrets.ts';
import { unusableParameters } from '../../model/config-file/native-parameters.ts';
import { type LateProblem, problemsAt } from '../../model/config-file/problem-at.ts';
import { invalidConfig } from '../input/config-input.ts';
import { commandLine, invoker } from '../invoker.ts';
import { mayAsk } from '../own-role.ts';

/** A check of a file does not wait longer for the node's agent, which it can do without. */
const patienceMs = 3_000;

/** The cluster that a file is for: what it has already is no obstacle to other changes. */
export interface PresentCluster {
  readonly members: NodeAddresses;
  readonly config: ClusterConfig;
}

/**
 * Refuses a file with a floating address that is also that of a node or of another resource, with a unit in two resources, with a mask in place of a
 * secret, with an unusable parameter, or with an unknown time zone. `present`: undefined for a new cluster.
 */
export async function refuseLateProblems(
  name: string,
  { text, config }: { readonly text: string; readonly config: ClusterConfig },
  present: PresentCluster | undefined,
): Promise<void> {
  const found = await lateProblems(config, present);
  if (found.length > 0) throw invalidConfig(name, problemsAt(text, found, name));
}

export async function lateProblems(
  config: ClusterConfig,
  present: PresentCluster | undefined,
): Promise<readonly LateProblem[]> {
  // Without the right to see secrets all of them are masks.
  const seesSecrets = mayAsk('GET', '/v1/config/revisions/1');
  const { zoneProblems } = await import('../../host-answers/zone-problems.ts');
  return [
    ...masksForSecrets(config, seesSecrets ? present?.config : undefined),
    ...addressProblems(config, present?.members ?? [], present?.config),
    ...unitProblems(config, present?.config),
    ...unusableParameters(config, present?.config),
    ...zoneProblems(config),
  ];
}

/** The cluster with the name in a configuration, if this host is one of its nodes and its agent answers. */
export async function presentCluster({
  name,
}: ClusterConfig): Promise<(PresentCluster & { readonly status: StatusReport }) | undefined> {
  const client = new ControlClient({
    socket: socketPath(process.env),
    by: invoker(),
    command: commandLine(),
    timeoutMs: patienceMs,
  });
  try {
    const status = await client.status();
    if (status.cluster !== name) return undefined;
    return { status, members: status.facts.members, config: (await client.config()).config };
  } catch (error) {
    if (error instanceof ClusterError) return undefined; // A check needs no cluster.
    throw error;
  }
}
