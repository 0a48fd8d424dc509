import type { AssumedReport } from '../../../api/pair-report.ts';
import { quorumState } from '../../../api/quorum.ts';
import type { StatusReport } from '../../../api/requests.ts';
import type { InstanceId, NodeId } from '../../../model/ids.ts';
import { mayRunAlone } from '../../../model/lease/runs-alone.ts';
import { schedule } from '../../scheduler/schedule.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { isSettled } from '../../transition/next-orders.ts';
import { standsStill } from '../alone/interim-state.ts';

interface OfInstance {
  readonly instance: InstanceId;
}

/**
 * The status of a node that continues alone. The assumed state counts for this node and for the resources that it may run alone.
 * The assumption that the peer is off says nothing about other resources, so these stay as the log has them.
 */
export function assumedReport(
  logged: StatusReport,
  assumed: ClusterState,
): AssumedReport | undefined {
  const { self, facts, peers, pair, wallMs } = logged;
  const input = assumed.schedulerInput(wallMs);
  if (input === undefined || quorumState(logged) === 'quorate') return undefined;
  const plan = schedule(input);
  const isAlone = ({ instance }: OfInstance): boolean =>
    mayRunAlone(instance, input.config, assumed.level);
  const merged = <T extends OfInstance>(own: readonly T[], old: readonly T[]): readonly T[] => [
    ...own.filter(isAlone),
    ...old.filter((item) => !isAlone(item)),
  ];
  const isSilent = peers.every(({ heard }) => !heard);
  const isAssumed = (node: NodeId): boolean => node === self || (isSilent && pair !== undefined);
  const stays = (item: OfInstance & { readonly node: NodeId }): boolean =>
    item.node === self || !isSilent || !isAlone(item);
  const { failures, health, instances } = assumed.facts();
  const ofPeer = instances.filter(({ node }) => node !== self && isAssumed(node));
  const updates = (plan.updates ?? []).filter(({ resource }) => !standsStill(facts, resource));
  return {
    facts: {
      ...facts,
      members: facts.members.map((it) => (isAssumed(it.node) && assumed.member(it.node)) || it),
      instances: [...facts.instances.filter(stays), ...ofPeer.filter(isAlone)],
      orders: facts.orders.filter(stays),
      failures: merged(failures, facts.failures),
      health,
      updates: assumed.facts().updates,
    },
    resources: assumed.config?.resources ?? logged.resources,
    leaving: assumed.leaving,
    assignments: merged(plan.assignments, logged.assignments),
    actions: plan.actions.filter(isAlone),
    bans: plan.bans ?? [],
    lastNodes: [],
    updates,
    settled: isSettled({
      ...plan,
      actions: plan.actions.filter(isAlone),
      updates,
    }),
  };
}
