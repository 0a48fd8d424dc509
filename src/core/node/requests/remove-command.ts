import type { ApiRequest } from '../../../api/requests.ts';
import { whyNotRemoved } from '../../../model/local-data/data-refusals.ts';
import { isVoteNeeded } from '../../../model/quorum/needed-vote.ts';
import { isHeard, type NodeContext } from '../context.ts';
import { append, type Next, objected, refuse } from '../next-command.ts';

/** The leader's answer to `node remove`. */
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
  const refusal = objected(context.state, { kind: 'remove-node', node });
  if (refusal !== undefined) return refusal;
  const { config } = context.state;
  const loss = config && whyNotRemoved(config, context.state.facts(), node);
  if (loss !== undefined) return refuse('unsafe', loss.text, loss.hint);
  return append({ kind: 'remove-node', node, newDatagramSecret, by });
}
