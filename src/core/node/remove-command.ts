import type { ApiRequest } from '../../api/requests.ts';
import { awaitingProof, isProofAwaited } from '../../model/awaiting-proof.ts';
import { canBeFenced } from '../../model/fencing.ts';
import type { NodeId } from '../../model/ids.ts';
import { isVoteNeeded } from '../../model/needed-vote.ts';
import { isHeard, type NodeContext } from './context.ts';
import { append, type Next, refuse } from './next-command.ts';

/** The leader's answer to `node remove`. The store refuses a working member and a lost one. */
export function removeCommand(
  { node, newDatagramSecret, by }: Extract<ApiRequest, { kind: 'remove-node' }>,
  context: NodeContext,
): Next {
  const { voters } = context.raft.configurationStatus().configuration;
  const isWorking = context.state.member(node)?.presence === 'joined';
  if (!isWorking && isVoteNeeded(node, voters, (voter) => isHeard(context, voter))) {
    const text = `${node} still has a vote without which the cluster would lose its quorum`;
    const hint = 'try again when "holdfast quorum status" shows that it no longer votes';
    return refuse('unavailable', text, hint);
  }
  return (
    proofRefusal(node, context) ?? append({ kind: 'remove-node', node, newDatagramSecret, by })
  );
}

function proofRefusal(node: NodeId, { state }: NodeContext): Next | undefined {
  const { config } = state;
  const member = state.member(node);
  if (config === undefined || member === undefined) return undefined;
  const given = [
    member,
    state.facts().instances,
    config,
    canBeFenced(config.fencing, node),
  ] as const;
  if (!isProofAwaited(...given)) return undefined;
  const waiting = awaitingProof(...given);
  const what = waiting.length === 0 ? '' : `, and may still run ${waiting.join(', ')}`;
  const text = `node ${node} is not confirmed to be off${what}`;
  return refuse('unsafe', text, `once it is off: holdfast fence confirm ${node}`);
}
