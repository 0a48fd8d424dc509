import { SAVED_FORMAT, type SavedState } from '../../../model/saved-state.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import type { NodeContext } from '../context.ts';

/**
 * The part of this node's present state that the scheduler reads. Shares the state's objects. Without a leader, a node that
 * continues alone acts by `assumed`.
 */
export function savedState(context: NodeContext, assumed?: ClusterState): SavedState {
  const { state, raft, now } = context;
  const { leader, configuration } = raft.status(now);
  const alone = leader === undefined ? assumed : undefined;
  return {
    kind: 'state',
    format: SAVED_FORMAT,
    version: context.version,
    cluster: state.config?.name ?? '',
    node: context.self,
    wallMs: context.wallMs,
    quorate: leader !== undefined,
    ...(alone && { isAlone: true }),
    voters: configuration.voters,
    image: (alone ?? state).image(),
  };
}
