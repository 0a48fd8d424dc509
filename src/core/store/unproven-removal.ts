import { awaitingProof, isProofAwaited } from '../../model/awaiting-proof.ts';
import { canBeFenced } from '../../model/fencing.ts';
import type { NodeId } from '../../model/ids.ts';
import type { ClusterState } from './cluster-state.ts';

/**
 * Why a node must stay until it is confirmed to be off; undefined: it need not. The leader asks this before it writes the
 * removal, because entries of older leaders must keep their effect.
 */
export function unprovenRemoval(
  state: ClusterState,
  node: NodeId,
): { readonly text: string; readonly hint: string } | undefined {
  const { config } = state;
  const member = state.member(node);
  if (config === undefined || member === undefined) return undefined;
  const given = [member, state.facts(), config, canBeFenced(config.fencing, node)] as const;
  if (!isProofAwaited(...given)) return undefined;
  const waiting = awaitingProof(...given);
  const what = waiting.length === 0 ? '' : `, and may still run ${waiting.join(', ')}`;
  return {
    text: `node ${node} is not confirmed to be off${what}`,
    hint: `once it is off: holdfast fence confirm ${node}`,
  };
}
