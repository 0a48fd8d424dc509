/** A user says where the data of a resource is, or gives it up. */

import { type InstanceId, instanceId, type NodeId, primitiveOf, type ResourceId } from '../ids.ts';
import { chainTo } from '../resources/resource-settings.ts';
import { primitivesOf } from '../resources/resources.ts';
import { activeNodes } from '../runs/active-nodes.ts';
import type { ClusterStatus } from '../status.ts';
import type { DataConfig, DataFacts } from './data-facts.ts';
import type { DataPlace } from './data-status.ts';
import { dataTies } from './data-ties.ts';
import { type DataUser, dataUsers, hasData, placeNames } from './data-users.ts';

type Facts = DataFacts & Pick<ClusterStatus, 'instances' | 'orders' | 'members'>;

export interface DataChange {
  /** The places afterwards. */
  readonly places: readonly DataPlace[];
  /** The places that end. */
  readonly ended: readonly DataPlace[];
  /** It must stop first, because it would go on writing to the place that ends. */
  readonly running: { readonly unit: ResourceId; readonly node: NodeId } | undefined;
}

/** `to`: the node that has the data now; undefined: the resource may begin without it. Running copies of a clone keep theirs. */
export function dataChange(
  config: DataConfig,
  facts: Facts,
  resource: ResourceId,
  to: NodeId | undefined,
): DataChange {
  const before = facts.data?.places ?? [];
  const users = usersWith(config, facts, resource);
  const isThere = (place: DataPlace): boolean => place.node === to && !place.isGone;
  const isCopy = ({ copies, isUnique }: DataUser): boolean => copies > 1 || isUnique;
  const known = dataUsers(config, facts);
  const ended = before.filter((place) => {
    const user = known.get(primitiveOf(place.owner));
    if (isThere(place)) return false;
    if (user !== undefined && users.includes(user)) {
      return !isCopy(user) || !activeNodes(facts, place.owner).includes(place.node);
    }
    // The place of a removed or movable resource with the same volume would draw it back.
    const loose = place.names.filter((name) => user?.tied.includes(name) !== true);
    return users.some((it) => placeNames(it).some((name) => loose.includes(name)));
  });
  const kept = before.filter((place) => !ended.includes(place));
  const ownersOf = (user: DataUser): readonly InstanceId[] =>
    user.isUnique
      ? ended.map(({ owner }) => owner).filter((owner) => primitiveOf(owner) === user.id)
      : [instanceId(user.id)];
  const added = users.flatMap((user) =>
    to === undefined || !hasData(user)
      ? []
      : [...new Set(ownersOf(user))]
          .filter((owner) => !kept.some((place) => place.owner === owner && isThere(place)))
          .map((owner) => ({ owner, node: to, names: placeNames(user) })),
  );
  const [running] = users
    .filter((user) => !isCopy(user) && hasData(user))
    .flatMap(({ id, unit }) => activeNodes(facts, instanceId(id)).map((node) => ({ unit, node })))
    .filter(({ node }) => node !== to);
  return { places: [...kept, ...added], ended, running };
}

/** The resources whose data belongs together with that of this one: its group, and all that share a volume with them. */
export function usersWith(
  config: DataConfig,
  facts: DataFacts,
  resource: ResourceId,
): readonly DataUser[] {
  const users = dataUsers(config, facts);
  const ties = dataTies(config, facts).filter(
    ({ user }) => user.copies === 1 && !user.isUnique && !user.isOnHost,
  );
  const units = new Set(chainTo(config.resources, resource).slice(-1));
  for (const unit of units) {
    const own = ties.filter(({ user }) => user.unit === unit.id).flatMap(({ places }) => places);
    for (const { user, places } of ties) {
      const isShared = places.some(({ node, names }) =>
        own.some((it) => it.node === node && it.names.some((name) => names.includes(name))),
      );
      const other = isShared ? config.resources.find(({ id }) => id === user.unit) : undefined;
      if (other !== undefined) units.add(other);
    }
  }
  return [...units].flatMap(primitivesOf).flatMap(({ id }) => users.get(id) ?? []);
}
