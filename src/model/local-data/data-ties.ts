import type { TieTest } from '../feature-model.ts';
import { type InstanceId, instanceId, type NodeId, primitiveOf, type ResourceId } from '../ids.ts';
import type { DataConfig, DataFacts } from './data-facts.ts';
import { type DataPlace, MARK } from './data-status.ts';
import { type DataUser, dataUsers } from './data-users.ts';

/** A resource, or a copy of a unique clone, may run only where its data is. */
export interface DataTie {
  readonly user: DataUser;
  readonly owner: InstanceId;
  /** One place, except for a clone. Their names are only the volumes and paths that tie it, which may be none. */
  readonly places: readonly DataPlace[];
}

export function ownerOf({ id, isUnique }: DataUser, instance: InstanceId): InstanceId {
  return isUnique ? instance : instanceId(id);
}

export function dataTies(config: DataConfig, facts: DataFacts): readonly DataTie[] {
  const places = facts.data?.places ?? [];
  if (places.length === 0) return [];
  const users = dataUsers(config, facts);
  return [...users.values()].flatMap((user) => {
    if (user.tied.length + user.read.length === 0) return [];
    const own = places.filter(({ owner }) => primitiveOf(owner) === user.id);
    const owners = user.isUnique ? own.map(({ owner }) => owner) : [instanceId(user.id)];
    return [...new Set(owners)].flatMap((owner) => tieOf(user, owner, users, places) ?? []);
  });
}

export function tieTestOf(config: DataConfig, facts: DataFacts): TieTest {
  return (resource, node) => {
    const tie = dataTieOf(config, facts, instanceId(resource));
    return tie !== undefined && !allowsNode(tie, node);
  };
}

/** As `dataTies` for one instance; undefined: it may start on any node. */
export function dataTieOf(
  config: DataConfig,
  facts: DataFacts,
  instance: InstanceId,
): DataTie | undefined {
  if (facts.data === undefined) return undefined;
  const users = dataUsers(config, facts);
  const user = users.get(primitiveOf(instance));
  return user && tieOf(user, ownerOf(user, instance), users, facts.data.places);
}

/** Whether a start on this node would tie an instance to it. */
export function needsFirstPlace(
  config: DataConfig,
  facts: DataFacts,
  instance: InstanceId,
  node: NodeId,
): boolean {
  const user = dataUsers(config, facts).get(primitiveOf(instance));
  if (user === undefined || user.tied.length === 0 || !Number.isFinite(user.copies)) return false;
  const tie = dataTieOf(config, facts, instance);
  return tie === undefined || !allowsNode(tie, node);
}

export function allowsNode({ places }: DataTie, node: string): boolean {
  return places.some((place) => place.node === node && place.isGone !== true);
}

/**
 * A clone is tied once each of its copies has a node. A resource without data of its own goes to that of another one with
 * the same volume: they share it, or it has replaced the other one. Services on the host share nothing, because two instances
 * of a server have their files side by side in one directory.
 */
function tieOf(
  user: DataUser,
  owner: InstanceId,
  users: ReadonlyMap<ResourceId, DataUser>,
  all: readonly DataPlace[],
): DataTie | undefined {
  const isMarked = user.mark !== undefined && user.tied.includes(user.mark);
  const own = all
    .filter((it) => it.owner === owner)
    .flatMap((it) => (isMarked ? { ...it, names: user.written } : narrowed(it, user.tied)));
  if (user.copies > 1) return own.length < user.copies ? undefined : { user, owner, places: own };
  const shared = (place: DataPlace): readonly DataPlace[] => {
    const writer = users.get(primitiveOf(place.owner));
    if (writer === user || writer?.isUnique === true || (writer?.copies ?? 1) > 1) return [];
    if (user.isOnHost && writer !== undefined) return [];
    const read = user.read.filter((name) => writer?.tied.includes(name));
    return narrowed(place, [...user.tied, ...read]);
  };
  const place = own.at(-1) ?? (user.isUnique ? undefined : all.flatMap(shared).at(-1));
  return place && { user, owner, places: [place] };
}

function narrowed(place: DataPlace, wanted: readonly string[]): readonly DataPlace[] {
  const names = place.names.filter((name) => wanted.includes(name));
  return names.length === 0
    ? []
    : [{ ...place, names: names.filter((it) => !it.startsWith(MARK)) }];
}

/** The ties of resources that could run on no other node. Of a clone, other copies remain. */
export function tiesTo(ties: readonly DataTie[], node: string): readonly DataTie[] {
  return ties.filter((tie) => tie.places.length === 1 && allowsNode(tie, node));
}
