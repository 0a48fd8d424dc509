import { isHeard, isLarge, isWorker, type NodeContext } from '../../../core/node/context.ts';
import { placeBeside } from '../../../core/node/leader/place-beside.ts';
import { snapshotNow } from '../../../core/node/leader/planning.ts';
import { lastVoters } from '../../../core/node/log/voters-reached.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { MemberStatus } from '../../../model/status.ts';
import type { TaskConfig } from '../model.ts';
import { asResource, taskOf } from '../state/task-place.ts';

/**
 * The nodes that this one shares the work with while it has no quorum, as lists in the order of their precedence. In a large
 * cluster the workers do not hear each other, so each takes the others for alive, and all leave the work to the voters.
 */
export function companionsOf(context: NodeContext): readonly (readonly NodeId[])[] {
  const { voters } = lastVoters(context);
  const nodes = context.state.members().flatMap((it) => (it.isSharedWitness ? [] : [it.node]));
  const present = nodes.filter(
    (node) =>
      (isHeard(context, node) && !context.peerAbstains(node)) ||
      (isWorker(context) && !voters.includes(node)),
  );
  if (!isLarge(context)) return [present];
  return [true, false].map((votes) => present.filter((node) => voters.includes(node) === votes));
}

/**
 * The node that runs a task without a quorum; undefined: none of them may. Nodes that hear each other choose the same one, because
 * only rules, attributes and settings of nodes count, and not what each node last knew of the resources.
 */
export function localNodeOf(
  { id }: TaskConfig,
  companions: readonly (readonly NodeId[])[],
  context: NodeContext,
): NodeId | undefined {
  const snapshot = snapshotNow(context);
  if (snapshot === undefined) return undefined;
  const { config, status, wallMs } = snapshot;
  const rules = (config.taskRules ?? []).filter(
    (rule) => taskOf(rule) === id && rule.kind !== 'colocation',
  );
  for (const nodes of companions) {
    const members = status.members.filter(({ node }) => nodes.includes(node)).map(asWorking);
    const bare = {
      config: { ...config, resources: [], rules: [] },
      status: { ...status, members, instances: [], orders: [], failures: [], locks: [] },
      wallMs,
      wishes: [],
      leaving: [],
    };
    const node = placeBeside(bare, [asResource({ id })], rules)[0]?.node;
    if (node !== undefined) return node;
  }
  return undefined;
}

function asWorking({ lossesMs: _, ...member }: MemberStatus): MemberStatus {
  return { ...member, presence: 'joined', behind: undefined };
}
