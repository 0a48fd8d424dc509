import type { ProgressReport } from '../../../api/progress-report.ts';
import type { StatusReport } from '../../../api/requests.ts';
import { isOwnFault } from '../../../model/nodes/progress.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { isSilent, type NodeContext } from '../context.ts';
import { Heirs } from '../leader/heirs.ts';

/** The answer for each node takes two plans. Above this product of nodes and instances, only the journal has it. */
const EFFORT_MAX = 1000;
const answers = new WeakMap<ClusterState, Heirs>();

/** Asks the guard about each node that is behind, as the leader does before an eviction. */
export function sparedNodes(
  progress: readonly ProgressReport[] | undefined,
  context: NodeContext,
): Pick<StatusReport, 'spared'> {
  const { state } = context;
  const stuck = (progress ?? []).filter(({ node, behind }) => {
    const member = behind && state.member(node);
    if (member?.presence !== 'joined' || member.evicted || isSilent(context, node)) return false;
    // A pair cannot write the mark without the disk of each voter.
    return member.behind !== undefined || isOwnFault(behind);
  });
  const areMost = 2 * stuck.length > state.memberCount;
  if (areMost || stuck.length * state.facts().instances.length > EFFORT_MAX) return {};
  const heirs = answers.get(state) ?? new Heirs();
  answers.set(state, heirs);
  const spared = stuck.flatMap(({ node }) => {
    const harm = heirs.harmOf(node, context);
    return harm === undefined ? [] : [{ node, harm }];
  });
  return spared.length === 0 ? {} : { spared };
}
