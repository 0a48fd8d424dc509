import type { PairReport, Takeover } from '../../../api/pair-report.ts';
import { explainNodes } from '../../../explain/explain-nodes.ts';
import { isFloatingAddress } from '../../../model/config-file/checks/check-addresses.ts';
import { mayOverlap } from '../../../model/fencing/takeover-needs.ts';
import { isExclusive, type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { mayRunAlone } from '../../../model/lease/runs-alone.ts';
import type { Snapshot } from '../../../model/plan.ts';
import { chainTo, settingsOf } from '../../../model/resources/resource-settings.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { checksByAttribute } from '../../../model/rules/check-attribute.ts';
import { attributeTests } from '../../../model/rules/condition-outcomes.ts';
import { causesText, type LastNode } from '../../../model/standing/harm.ts';
import { type MemberStatus, works } from '../../../model/status.ts';
import { placementsOf } from '../../scheduler/explain-placement.ts';
import { Guard } from '../../scheduler/faults/guard.ts';
import { consider } from '../../scheduler/live/consider.ts';
import type { NodeContext } from '../context.ts';
import { type Planned, snapshotNow } from '../leader/planning.ts';
import { isWitness } from '../witness-role.ts';

/** Undefined unless the cluster has two nodes, and either of them may run all resources without the other. */
export function pairReport(context: NodeContext, planned: Planned): PairReport | undefined {
  const { state, self } = context;
  const { config, level } = state;
  const members = state.members();
  const partner = members.find(({ node }) => node !== self)?.node;
  if (config === undefined || partner === undefined || members.length !== 2) return undefined;
  if (config.options.twoNode || members.some(({ node }) => isWitness(context, node)))
    return undefined;
  const isStateless =
    planned.plan.assignments.every(({ instance }) => mayRunAlone(instance, config, level)) &&
    allPrimitives(config).some(({ id }) => mayOverlap(settingsOf(config, id), level));
  if (!isStateless) return undefined;
  const isWhole = members.every(({ presence }) => presence === 'joined');
  const snapshot = isWhole ? snapshotNow(context) : undefined;
  if (snapshot === undefined) return { partner, takeovers: [] };
  const takeovers = [
    ...takeoversOf(self, partner, snapshot, planned.lastNodes),
    ...takeoversOf(partner, self, snapshot, planned.lastNodes),
  ];
  return { partner, takeovers };
}

/** Asks the scheduler where the addresses of a node would go if that node were off. */
function takeoversOf(
  from: NodeId,
  to: NodeId,
  snapshot: Snapshot,
  lastNodes: readonly LastNode[],
): readonly Takeover[] {
  const { config, status } = snapshot;
  const running = status.instances
    .filter((item) => item.node === from && isExclusive(item.instance) && works(item))
    .map(({ instance }) => primitiveOf(instance));
  const addresses = allPrimitives(config).filter(
    (primitive) => running.includes(primitive.id) && isFloatingAddress(primitive),
  );
  if (addresses.length === 0) return [];
  const members = status.members.map(
    (it): MemberStatus => (it.node === from ? { ...it, presence: 'down', proof: 'confirmed' } : it),
  );
  const without = { ...snapshot, status: { ...status, members } };
  const seen = consider(without);
  const placements = placementsOf(without, seen);
  const guard = new Guard(seen);
  return addresses.map(({ id: resource }): Takeover => {
    const verdict = placements(resource)
      .flatMap((placement) => explainNodes(placement, config.resources))
      .find(({ node }) => node === to);
    // The scheduler also chooses a node with a fault, if no other one is left.
    const chain = chainTo(config.resources, resource).map(({ id }) => id);
    const last = lastNodes.find((it) => chain.includes(it.resource));
    if (last !== undefined) return { resource, from, to, obstacle: causesText(last.causes) };
    const fault = guard.faultOn(resource, to);
    if (fault !== undefined) return { resource, from, to, obstacle: causesText([fault]) };
    if (verdict?.chosen) {
      const failedChecks = failedChecksOn(to, chain, snapshot);
      return { resource, from, to, ...(failedChecks.length > 0 && { failedChecks }) };
    }
    const obstacle = verdict?.possible === false ? verdict.text : `${resource} would not start`;
    return { resource, from, to, obstacle };
  });
}

/** The checks that fail on a node, and that a rule about one of these resources reads. */
function failedChecksOn(
  node: NodeId,
  resources: readonly ResourceId[],
  { config, status }: Snapshot,
): readonly ResourceId[] {
  const { attributes } = status.members.find((it) => it.node === node) ?? {};
  const tests = config.rules.flatMap((rule) =>
    'when' in rule &&
    rule.when !== undefined &&
    'resource' in rule &&
    resources.includes(rule.resource)
      ? attributeTests(rule.when)
      : [],
  );
  return [...checksByAttribute(config)]
    .filter(([name]) => attributes?.[name] === 'failed' && tests.some((it) => it.name === name))
    .map(([, { id }]) => id);
}
