/**
 * A node on standby with `soft-standby` is used while a resource has no other node (docs/dev/adr/0100). The scheduler decides
 * with the standby, and again without it if a resource lacks a node. No state says that the node is in use, so the
 * standby holds again as soon as other nodes can run everything.
 */

import type { NodeId, ResourceId } from '../../../model/ids.ts';
import type { Snapshot } from '../../../model/plan.ts';
import { conditionNames } from '../../../model/rules/condition.ts';
import { localAt } from '../facts.ts';
import type { FaultTable } from '../faults/fault-table.ts';
import { nodeAt, partOf, type Situation } from '../situation.ts';
import type { Part } from '../units.ts';
import { lazyVerdict, type Verdict } from './verdict.ts';

interface Decided {
  readonly situation: Situation;
  readonly faults: FaultTable;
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
  const before = served(kept, suspended.faults);
  return [...served(suspended, suspended.faults)].some(
    ([id, isPromoted]) => !before.has(id) || (isPromoted && before.get(id) === false),
  );
}

/** The verdicts of `kept`. The standby is not the cause for a single resource that would have no node without it either. */
export function withTrueCauses(kept: Decided, suspended: Decided): readonly Verdict[] {
  const others = new Map(
    suspended.situation.instances.map(({ id, index }) => [id, suspended.verdicts[index]]),
  );
  const { instances, units } = kept.situation;
  return kept.verdicts.map((verdict, index) => {
    const instance = instances[index];
    if (instance === undefined || verdict.node !== undefined) return verdict;
    const other = others.get(instance.id);
    const isCopy = units[partOf(kept.situation, instance).unit]?.clone !== undefined;
    if (isCopy || other === undefined || other.node !== undefined) return verdict;
    return lazyVerdict(verdict, () => other.reason);
  });
}

/** The resources that get a usable node, and whether a copy of each is promoted. */
function served(
  { situation, verdicts }: Decided,
  suspended: FaultTable,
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

/** The node gets the resource only while no other node is left. The turn of an update passes by itself. */
function isLastResort(table: FaultTable, { primitive }: Part, index: number): boolean {
  const unit = table.situation.spans.get(primitive.id)?.unit;
  const faults = unit && table.hindrances(unit, nodeAt(table.situation, index).id);
  return faults?.some(({ kind, effect }) => effect !== 'none' && kind !== 'update') === true;
}
