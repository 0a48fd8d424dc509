import { SAVED_FORMAT, type SavedState } from '../../../model/saved-state.ts';
import type { NodeContext } from '../context.ts';

/** The part of this node's present state that the scheduler reads. Shares the state's objects. */
export function savedState(context: NodeContext): SavedState {
  const { state, raft, now } = context;
  const { leader, configuration } = raft.status(now);
  return {
    kind: 'state',
    format: SAVED_FORMAT,
    version: context.version,
    cluster: state.config?.name ?? '',
    node: context.self,
    wallMs: context.wallMs,
    quorate: leader !== undefined,
    voters: configuration.voters,
    image: state.image(),
  };
}
