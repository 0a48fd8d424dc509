import { quorumState } from '../../api/quorum.ts';
import type { StatusReport } from '../../api/requests.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { nodeId } from '../../model/ids.ts';
import type { RecoverReport } from '../../provision/local-types.ts';
import { UserError } from '../user-error.ts';

/** `quorum recover` through the agent of this node, which keeps running. Without lost nodes it only reports. */
export async function recoverRunning(
  client: ControlClient,
  status: StatusReport,
  lost: readonly string[],
  dryRun: boolean,
): Promise<RecoverReport> {
  const { cluster, self, raft, facts } = status;
  if (lost.length > 0 && quorumState(status) === 'quorate') {
    const hint = `holdfast node remove ${lost[0]}`;
    throw new UserError('unsafe', 'the cluster has a quorum without a recovery', hint);
  }
  if (lost.length > 0) await client.ask('recover', { lost: lost.map(nodeId), dryRun });
  return {
    cluster,
    node: self,
    lastTerm: raft.lastTerm ?? raft.term,
    lastIndex: raft.lastIndex,
    members: facts.members.map(({ node, presence }) => ({
      node,
      presence,
      isVoter: raft.voters.includes(node),
    })),
    lost,
    damaged: [],
    damage: undefined,
    backup: undefined,
    stays: facts.members.map(({ node }) => node).filter((node) => !lost.includes(node)),
    changed: !dryRun,
  };
}
