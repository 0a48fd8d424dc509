import { unseenPlaces } from '../../../api/view/cluster-view.ts';
import { sightsOf } from '../../../api/view/seen-status.ts';
import { unprovenOn } from '../../../model/fencing/awaiting-proof.ts';
import { canBeFenced } from '../../../model/fencing/fencing.ts';
import { mayOverlap } from '../../../model/fencing/takeover-needs.ts';
import { listText } from '../../../model/reason-text.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { servicesIn } from '../../../model/resources/services-in.ts';
import type { MemberStatus } from '../../../model/status.ts';
import type { Fault } from '../../../provision/remote/fault.ts';
import { fault } from './faults.ts';
import type { NodeView } from './with-handover.ts';

/**
 * Why the services cannot go to a manager that runs only on the nodes `managed`. Without a quorum the release cannot be recorded, so
 * a voter that returns would start them again. And no other node may run one of them.
 */
export function absenceFaults(
  view: Pick<NodeView, 'config' | 'status'>,
  managed: readonly string[],
): readonly Fault[] {
  const { status } = view;
  const others = status.facts.members.filter(({ node }) => !managed.includes(node));
  if (status.raft.quorate) return others.flatMap((member) => memberFaults(member, view));
  const [other] = others;
  if (other === undefined || status.facts.members.length !== 2)
    return [fault(status.self, 'has no quorum', 'holdfast quorum status')];
  const text = 'is needed for a quorum, and would start the services again when it returns';
  const fix = `switch it on; or, if it stays off, on ${status.self}: holdfast node remove ${other.node}`;
  return [fault(other.node, text, fix)];
}

function memberFaults(
  member: MemberStatus,
  { config, status }: Pick<NodeView, 'config' | 'status'>,
): readonly Fault[] {
  const { node, presence } = member;
  if (config.nodes[node]?.role === 'witness') return [];
  if (presence === 'joined') {
    const running = servicesIn(
      config,
      status.facts.instances.filter((it) => it.node === node),
    );
    const text = `runs ${listText([...running.keys()])}, and the former manager cannot be started there`;
    return running.size === 0 ? [] : [fault(node, text, `holdfast node standby ${node}`)];
  }
  const unseen = allPrimitives(config).filter(
    ({ id }) =>
      !mayOverlap(settingsOf(config, id), status.facts.level) &&
      unseenPlaces(status, id).includes(node),
  );
  const needsProof = unprovenOn(member, status.facts, config, canBeFenced(config.fencing, node));
  if (sightsOf(status).get(node) === 'gone' && unseen.length === 0 && !needsProof) return [];
  return [fault(node, 'may still run services', `once it is off: holdfast fence confirm ${node}`)];
}
