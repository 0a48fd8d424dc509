import type { StatusReport } from '../api/requests.ts';
import { ClusterError } from '../client/cluster-error.ts';
import type { ControlClient } from '../client/control-client.ts';
import type { ClusterConfig } from '../model/config.ts';
import type { NodeId } from '../model/ids.ts';
import { SHARED_WITNESS_LEVEL } from '../model/levels.ts';
import { sharedWitnessesIn, withoutWitnessRole } from '../model/quorum/shared-witness.ts';
import { UserError } from './user-error.ts';

/** Whether a node has refused a question because it is a shared witness, whose machine belongs to no cluster. */
export function isFromSharedWitness(error: unknown): boolean {
  return error instanceof ClusterError && error.code === 'bad-request';
}

/** Those of the nodes that are shared witnesses: the cluster cannot upgrade them. */
export async function sharedWitnesses(
  client: Pick<ControlClient, 'checkUp'>,
  status: Pick<StatusReport, 'nodes'>,
  nodes: readonly NodeId[],
): Promise<ReadonlySet<NodeId>> {
  const witnesses = nodes.filter((node) => status.nodes[node]?.role === 'witness');
  const found = await Promise.all(
    witnesses.map(async (node) => {
      try {
        await client.checkUp(node);
        return [];
      } catch (error) {
        return isFromSharedWitness(error) ? [node] : [];
      }
    }),
  );
  return new Set(found.flat());
}

/** Refuses another role for a shared witness: the cluster would ignore it. */
export function checkRole({ facts }: StatusReport, node: string, role: unknown): void {
  if (role === 'witness' || !sharedWitnessesIn(facts.members).some((it) => it === node)) return;
  const message = `${node} is a shared witness: it cannot run resources, so its role is always witness`;
  throw new UserError('unsafe', message, `to remove it: holdfast node remove ${node} --leave`);
}

/**
 * Below `SHARED_WITNESS_LEVEL` the cluster does not protect the role of a shared witness, and an older witness does not
 * ask for it again: refuses a configuration without it.
 */
export async function checkWitnessRoles(
  client: Pick<ControlClient, 'checkUp'>,
  status: StatusReport,
  config: ClusterConfig,
): Promise<void> {
  const { level = 1, members } = status.facts;
  if (level >= SHARED_WITNESS_LEVEL) return;
  const lacking = withoutWitnessRole(
    config,
    members.map(({ node }) => node),
  );
  const [node] = await sharedWitnesses(client, status, lacking);
  if (node === undefined) return;
  const message = `${node} is a shared witness: without its role the cluster would try to run resources there`;
  throw new UserError('unsafe', message, `add this under nodes: ${node}: { role: witness }`);
}
