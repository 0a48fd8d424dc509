import type { ClusterState } from '../../core/store/cluster-state.ts';
import type { CoordinationMembers } from './model/coordination-status.ts';
import { withMembers } from './state/server-list.ts';
import { coordination } from './state.ts';

/** Whether the cluster does not know yet what the leader of the group says about its members. */
export function changesList(state: ClusterState, members: CoordinationMembers): boolean {
  const { list } = state.sections.of(coordination);
  if (list === undefined) return false;
  const { leaving, voters, zxidBase } = withMembers(list, members);
  return (
    leaving.length !== list.leaving.length ||
    voters?.join() !== list.voters?.join() ||
    zxidBase !== list.zxidBase
  );
}
