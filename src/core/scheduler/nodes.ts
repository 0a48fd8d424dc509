import { sortedBy } from '../../base/order.ts';
import { defaultNode } from '../../model/config.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { type Unsteady, unsteadyNodes } from '../../model/nodes/unsteady.ts';
import type { Snapshot } from '../../model/plan.ts';
import type { Reason, ReasonOf } from '../../model/reason.ts';
import type { MemberStatus } from '../../model/status.ts';

/** A member as the scheduler sees it. Nodes are numbered by name, so that equal choices go to the first name. */
export interface NodeView {
  readonly index: number;
  readonly id: NodeId;
  /** What it is called in the cluster for good; no other node ever has it. */
  readonly number: number;
  readonly presence: MemberStatus['presence'];
  readonly incarnation: number;
  /** The proof that the node is down. */
  readonly proof: MemberStatus['proof'];
  /** Joined and not a witness: every instance is probed on it. */
  readonly worker: boolean;
  /** Why it accepts no resources; undefined: it does. */
  readonly refusal: Reason | undefined;
  /** Set while it gets no new resources, and keeps those that it has. */
  readonly behind: ReasonOf<'node-behind'> | undefined;
  readonly unsteady: Unsteady | undefined;
  /** The node leaves the cluster, and stops everything that it runs, even in maintenance, except `leavesRunning`. */
  readonly leaving: boolean;
  readonly leavesRunning: MemberStatus['leavesRunning'];
  /** Why the cluster must not touch its resources. */
  readonly handsOff: Reason | undefined;
  /** The attributes that end with its membership, by name. */
  readonly attributes: Readonly<Record<string, string>>;
}

/** `onStandby`: nodes that failures have put on standby, with the reasons. */
export function readNodes(
  snapshot: Snapshot,
  onStandby: ReadonlyMap<NodeId, Reason>,
): readonly NodeView[] {
  const leaving = new Set(snapshot.leaving);
  const unsteady = unsteadyNodes(snapshot.config, snapshot.status, snapshot.wallMs);
  const members = sortedBy(snapshot.status.members, (member) => member.node);
  return members.map((member, index) => {
    const node = member.node;
    const config = snapshot.config.nodes[node] ?? defaultNode;
    const joined = member.presence === 'joined';
    const cause = joined ? (member.isSilent ? 'silent' : member.behind?.cause) : undefined;
    const maintenance: Reason | undefined = config.maintenance
      ? { rule: 'node-maintenance', node }
      : undefined;
    return {
      index,
      id: node,
      number: member.number,
      presence: member.presence,
      incarnation: member.incarnation,
      proof: member.proof,
      worker: joined && config.role !== 'witness',
      refusal:
        absence(member) ??
        (config.role === 'witness' ? { rule: 'witness', node } : undefined) ??
        (leaving.has(node) ? { rule: 'node-leaving', node } : undefined) ??
        maintenance ??
        (config.standby ? { rule: 'node-standby', node } : undefined) ??
        onStandby.get(node),
      unsteady: unsteady.get(node),
      behind: cause && { rule: 'node-behind', node, cause },
      leaving: leaving.has(node),
      leavesRunning: member.leavesRunning,
      handsOff: leaving.has(node) ? undefined : maintenance,
      attributes: member.attributes ?? {},
    };
  });
}

/** Whether a primitive in maintenance is stopped because its node leaves. */
export function endsWith({ leaving, leavesRunning }: NodeView, primitive: ResourceId): boolean {
  return leaving && !leavesRunning?.includes(primitive);
}

function absence(member: MemberStatus): Reason | undefined {
  const node = member.node;
  switch (member.presence) {
    case 'joined':
      return undefined;
    case 'lost':
    case 'down':
      return { rule: 'node-lost', node };
    case 'left':
      return { rule: 'node-left', node };
    case 'absent':
      return { rule: 'not-joined', node };
  }
}
