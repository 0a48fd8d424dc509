import type { Instance, NodeSettings, SyncGroup, Tracking } from './node-settings.ts';
import type { OfNode } from './per-node.ts';

/** One instance on all nodes that have it. */
export interface SharedInstance {
  readonly name: string;
  readonly on: readonly OfNode<Instance>[];
}

/** What moves as a whole: an instance, or a sync group with its members. */
export interface Unit {
  readonly name: string;
  /** Empty: an instance without a group. */
  readonly groups: readonly OfNode<SyncGroup>[];
  readonly members: readonly SharedInstance[];
}

export function unitsOf(nodes: readonly NodeSettings[]): readonly Unit[] {
  const shared = sharedInstances(nodes);
  const groups = Map.groupBy(
    nodes.flatMap(({ node, groups: own }) => own.map((value) => ({ node, value }))),
    ({ value }) => value.name,
  );
  const grouped = new Set<SharedInstance>();
  const units = [...groups].flatMap(([name, of]): Unit[] => {
    const names = new Set(of.flatMap(({ value }) => value.members));
    const members = shared.filter(
      (item) => !grouped.has(item) && item.on.some(({ value }) => names.has(value.name)),
    );
    for (const member of members) grouped.add(member);
    return members.length === 0 ? [] : [{ name, groups: of, members }];
  });
  const single = shared.filter((item) => !grouped.has(item));
  return [...units, ...single.map((item) => ({ name: item.name, groups: [], members: [item] }))];
}

/** The instances of a unit on all nodes. */
export function instancesOf({ members }: Unit): readonly Instance[] {
  return members.flatMap(({ on }) => on.map(({ value }) => value));
}

/** The instances and the sync group of a unit on all nodes. */
export function trackingsOf({ members, groups }: Unit): readonly OfNode<Tracking>[] {
  return [...members.flatMap(({ on }) => on), ...groups];
}

/** The same instance has the same name on each node, or at least the same router id on its network. */
function sharedInstances(nodes: readonly NodeSettings[]): readonly SharedInstance[] {
  const found: { readonly name: string; readonly on: OfNode<Instance>[] }[] = [];
  for (const { node, instances } of nodes) {
    const names = new Set(instances.map(({ name }) => name));
    for (const value of instances) {
      const isSame = ({ name, on }: SharedInstance): boolean =>
        name === value.name ||
        (!names.has(name) &&
          value.routerId !== undefined &&
          on.some((other) => other.node !== node && other.value.routerId === value.routerId));
      const known = found.find(({ name }) => name === value.name) ?? found.find(isSame);
      if (known === undefined) found.push({ name: value.name, on: [{ node, value }] });
      else known.on.push({ node, value });
    }
  }
  return found;
}
