/**
 * A node on standby with `soft-standby` is used while a resource has no other node (docs/dev/adr/0100). The scheduler decides
 * with the standby, and again without it if a resource lacks a node. No state says that the node is in use, so the
 * standby holds again as soon as other nodes can run everything.
 */

import { conditionNames } from '../../../model/condition.ts';
import { missingConnections, missingWays } from '../../../model/connections.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import type { Snapshot } from '../../../model/plan.ts';
import type { Reason } from '../../../model/reason.ts';
import { localAt } from '../facts.ts';
import type { BanInput } from '../policy/input.ts';
import { nodeAt, partOf, type Situation } from '../situation.ts';
import type { Part } from '../units.ts';
import type { Verdict } from './verdict.ts';

/** Stronger than usual preferences, and weaker than readiness, working servers and connections. */
const OTHER_NODE_SCORE = 5000;

interface Decided {
  readonly situation: Situation;
  readonly verdicts: readonly Verdict[];
}

/** The members that accept no resources only because of a soft standby. */
export function softStandbys({ config, nodes }: Situation): ReadonlySet<NodeId> {
  const soft = nodes.filter(
    ({ id, refusal }) => refusal?.rule === 'node-standby' && config.nodes[id]?.softStandby === true,
  );
  return new Set(soft.map(({ id }) => id));
}

export function withoutStandby(snapshot: Snapshot, soft: ReadonlySet<NodeId>): Snapshot {
  const nodes = Object.entries(snapshot.config.nodes).map(([name, node]) => [
    name,
    soft.has(name as NodeId) ? { ...node, standby: false } : node,
  ]);
  return { ...snapshot, config: { ...snapshot.config, nodes: Object.fromEntries(nodes) } };
}

/** Preferences that keep the resources with another node away from the nodes whose standby is suspended. */
export function otherNodeWishes(
  { units, nodes }: Situation,
  soft: ReadonlySet<NodeId>,
): readonly BanInput[] {
  const [avoided] = soft;
  if (avoided === undefined) return [];
  const reason: Reason = { rule: 'node-standby', node: avoided };
  const others = nodes.filter(({ id, refusal }) => refusal === undefined && !soft.has(id));
  return units.flatMap(({ clone, parts: [first] }) =>
    clone !== undefined || first === undefined
      ? []
      : others.map(({ id: node }): BanInput => {
          const resource = first.primitive.id;
          return { resource, node, score: OTHER_NODE_SCORE, reason, isHabit: true };
        }),
  );
}

/**
 * The snapshot without the rules about attributes that agents set; undefined: it has none. A node on standby runs no
 * checks, so only the end of its standby shows whether it passes them.
 */
export function withoutChecks(snapshot: Snapshot): Snapshot | undefined {
  const { config, status } = snapshot;
  const isSet = (name: string): boolean =>
    status.members.some(({ attributes = {} }) => Object.hasOwn(attributes, name));
  const rules = config.rules.filter(
    (rule) => !('when' in rule && rule.when && conditionNames(rule.when).some(isSet)),
  );
  if (rules.length === config.rules.length) return undefined;
  return { ...snapshot, config: { ...config, rules } };
}

/** Whether `suspended` runs or promotes a resource, and `kept`, which was decided with the standby, does not. */
export function servesMore(suspended: Decided, kept: Decided): boolean {
  const before = served(kept, suspended.situation);
  return [...served(suspended, suspended.situation)].some(
    ([id, isPromoted]) => !before.has(id) || (isPromoted && before.get(id) === false),
  );
}

/** The resources that get a usable node, and whether a copy of each is promoted. */
function served(
  { situation, verdicts }: Decided,
  suspended: Situation,
): ReadonlyMap<ResourceId, boolean> {
  const found = new Map<ResourceId, boolean>();
  for (const instance of situation.instances) {
    const { node, role } = verdicts[instance.index] ?? {};
    const part = partOf(situation, instance);
    if (node === undefined || isLastResort(suspended, part, node)) continue;
    // A node that has just returned takes over when it is probed, so that the resource does not stop early.
    if (localAt(instance.locals, node).state === 'unknown') continue;
    const { id } = part.primitive;
    found.set(id, role === 'promoted' || found.get(id) === true);
  }
  return found;
}

/** The node gets the resource only while no other node is left: failures have banned it, or an address has no connection. */
function isLastResort(situation: Situation, { primitive }: Part, index: number): boolean {
  const { id, attributes } = nodeAt(situation, index);
  const isBanned = situation.limits.some(
    (limit) => limit.kind === 'ban' && limit.primitive === primitive.id && limit.node === id,
  );
  if (isBanned || !kindOf(primitive.agent).setsAddresses) return isBanned;
  return [...missingConnections(attributes), ...missingWays([primitive], attributes)].some(
    ({ state, resources }) => state === 'down' && (resources?.includes(primitive.id) ?? true),
  );
}
