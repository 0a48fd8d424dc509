import { Names } from '../names.ts';
import type { Instance, NodeSettings, SyncGroup, Tracking } from './node-settings.ts';
import type { OfNode } from './per-node.ts';
import type { Remarks } from './remarks.ts';
import { type SharedInstance, sharedInstances } from './shared-instances.ts';

export type { SharedInstance };

/** What moves as a whole: an instance, or a sync group with its members. */
export interface Unit {
  readonly name: string;
  /** Empty: an instance without a group. */
  readonly groups: readonly OfNode<SyncGroup>[];
  readonly members: readonly SharedInstance[];
}

/** The id of a rule begins with this name and is cut at 64 characters, which must leave room for the part that differs. */
const NAME_MAX = 48;

export function unitsOf(nodes: readonly NodeSettings[], remarks: Remarks): readonly Unit[] {
  const shared = sharedInstances(nodes, remarks);
  const membersOf = ({ node, value }: OfNode<SyncGroup>): readonly SharedInstance[] =>
    shared.filter(({ on }) =>
      on.some((it) => it.node === node && value.members.includes(it.value.name)),
    );
  // Groups that have a member in common are one unit, whatever their names are.
  let units: readonly Unit[] = [];
  for (const group of nodes.flatMap(({ node, groups }) =>
    groups.map((value) => ({ node, value })),
  )) {
    const own = membersOf(group);
    const joined = units.filter(({ members }) => members.some((it) => own.includes(it)));
    const all = new Set([...own, ...joined.flatMap(({ members }) => members)]);
    const groups = [...joined.flatMap((it) => it.groups), group];
    const name = joined[0]?.name ?? group.value.name;
    const unit = { name, groups, members: shared.filter((it) => all.has(it)) };
    units = [...units.filter((it) => !joined.includes(it)), unit];
  }
  for (const { groups, members } of units) {
    for (const { value } of groups.filter((it) => membersOf(it).length < members.length)) {
      const text = `${value.name} has other members on another node; all of them move together`;
      remarks.decide(value.path, value.at, text);
    }
  }
  const grouped = new Set(units.flatMap(({ members }) => members));
  const single = shared.filter((it) => !grouped.has(it));
  const all = [...units, ...single.map((it) => ({ name: it.name, groups: [], members: [it] }))];
  const names = new Names(
    all.map(({ name }) => name),
    true,
  );
  const seen = new Set<string>();
  return all.map((unit) => {
    const isFree = !seen.has(unit.name) && unit.name.length <= NAME_MAX;
    const name = isFree ? unit.name : names.another(unit.name.slice(0, NAME_MAX));
    seen.add(name);
    return { ...unit, name };
  });
}

/** The instances of a unit on all nodes. */
export function instancesOf({ members }: Unit): readonly Instance[] {
  return members.flatMap(({ on }) => on.map(({ value }) => value));
}

/** The instances and the sync group of a unit on all nodes. */
export function trackingsOf({ members, groups }: Unit): readonly OfNode<Tracking>[] {
  return [...members.flatMap(({ on }) => on), ...groups];
}
