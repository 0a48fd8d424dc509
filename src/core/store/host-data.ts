/** The data of units, processes and agents, which only their nodes can find. Nothing here happens below `HOST_DATA_LEVEL`. */

import { canonicalJson } from '../../base/canonical-json.ts';
import { sortedBy } from '../../base/order.ts';
import { agentName } from '../../model/agents/agent-spec.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import { sightingOf } from '../../model/lease/outside.ts';
import { HOST_DATA_LEVEL, SAFE_DEFAULTS_LEVEL } from '../../model/levels.ts';
import {
  type DataFoundCommand,
  type DataPlace,
  MARK,
  noData,
} from '../../model/local-data/data-status.ts';
import { dataTieOf, ownerOf } from '../../model/local-data/data-ties.ts';
import { type DataUser, dataUsers } from '../../model/local-data/data-users.ts';
import { isWithinAny } from '../../model/local-data/directories.ts';
import { knownData } from '../../model/local-data/known-data.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import { allPrimitives, primitiveById } from '../../model/resources/resources.ts';
import type { InstanceStatus, Order } from '../../model/status.ts';
import { changeOf } from './definition-on.ts';
import { keyOf } from './instance-key.ts';
import { dropCopies, dropFormerPlaces, notePlace, userOf, whyNotWithData } from './local-data.ts';
import type { StampedAnswer } from './order-result.ts';
import type { State } from './state.ts';

/** Only the owner is believed: a late report must not replace that of its successor. */
export function noteDataFound(state: State, command: DataFoundCommand): Outcome {
  const { instance, node, paths } = command;
  const isOwner =
    state.instances.get(keyOf(command))?.assignment !== undefined &&
    state.members.get(node)?.presence === 'joined';
  if (!isOwner || !userOf(state, instance)?.isOnHost) return unchanged;
  const before = state.data;
  const { found } = before ?? noData;
  const row = { resource: primitiveOf(instance), paths };
  const former = found.find(({ resource }) => resource === row.resource);
  if (canonicalJson(former) !== canonicalJson(row))
    state.data = { ...(before ?? noData), found: [...found.filter((it) => it !== former), row] };
  const user = userOf(state, instance);
  if (user !== undefined) placeOn(state, user, command);
  return state.data === before ? unchanged : applied;
}

/** Remembers what a probe has found of a resource that still has to get its node. The scheduler chooses among these copies. */
export function noteDataCopy(state: State, order: Order, answer: StampedAnswer): void {
  const { action, instance, node } = order;
  const user = action === 'probe' && answer.status === 'done' ? userOf(state, instance) : undefined;
  if (!user?.isOnHost || user.copies > 1 || user.isUnique || user.tied.length === 0) return;
  if (!state.config || dataTieOf(state.config, state, instance) !== undefined) return;
  dropCopies(state, (copy) => copy.resource === user.id && copy.node === node);
  const { role, failedWith } = sightingOf(instance, answer);
  const wasRunning = role !== 'stopped' && failedWith === undefined;
  const { files = 0, bytes = 0 } = answer.data?.size ?? {};
  if (!wasRunning && files === 0) return;
  const { copies = [], ...data } = state.data ?? noData;
  const copy = { resource: user.id, node, wasRunning, files, bytes };
  state.data = { ...data, copies: [...copies, copy] };
}

/** The databases that a cluster brings from an older release keep moving. `data: local` holds from now on. */
export function noteHostDataUpgrade(state: State, from: number): void {
  const { config, level } = state;
  if (from >= HOST_DATA_LEVEL || level < HOST_DATA_LEVEL || config === undefined) return;
  const users = dataUsers(config, state);
  const databases = allPrimitives(config)
    .filter((it) => users.get(it.id)?.isOnHost && knownData(it)?.isDatabase)
    .filter(({ id }) => users.get(id)?.said === undefined)
    .map(({ id }) => id);
  const data = state.data ?? noData;
  if (databases.length > 0) state.data = { ...data, movable: [...data.movable, ...databases] };
  for (const user of dataUsers(config, state).values()) placeWhereItRan(state, user);
}

/** Every service with data stays where it runs from now on, whatever an earlier resource has left on another node. */
export function tieAllData(state: State, from: number): void {
  const { config, level } = state;
  if (from >= SAFE_DEFAULTS_LEVEL || level < SAFE_DEFAULTS_LEVEL || config === undefined) return;
  const former = dataUsers(config, { ...state, level: from });
  for (const user of dataUsers(config, state).values()) {
    if (former.get(user.id)?.tied.length) continue;
    for (const place of placesOfRuns(state, user)) takePlace(state, user, place);
  }
}

/** The configuration has changed. Call it before `pruneData`. */
export function followHostData(state: State, before: ClusterConfig | undefined): void {
  const { config, level } = state;
  if (level < HOST_DATA_LEVEL || config === undefined || before === undefined) return;
  const formerUsers = dataUsers(before, state);
  forgetChanged(state, before, formerUsers);
  const users = dataUsers(config, state);
  dropCopies(state, ({ resource }) => !users.has(resource));
  for (const user of users.values()) {
    const isNewlyTied = user.tied.length > 0 && !formerUsers.get(user.id)?.tied.length;
    if (isNewlyTied && primitiveById(before, user.id)) placeWhereItRan(state, user);
  }
}

/** These directories have become plain ones on this node, so no earlier place of them or of their resources holds any more. */
export function noteDataArrived(
  state: State,
  node: NodeId,
  directories: readonly string[],
  resources: readonly ResourceId[],
): void {
  const { config, data } = state;
  const isMoved = ({ owner, names }: DataPlace): boolean =>
    resources.includes(primitiveOf(owner)) || names.some((name) => isWithinAny(name, directories));
  const places = data?.places.map((it) =>
    isMoved(it) ? { owner: it.owner, names: it.names, node } : it,
  );
  if (data !== undefined && places !== undefined) state.data = { ...data, places };
  for (const user of config === undefined ? [] : dataUsers(config, state).values())
    if (resources.includes(user.id)) placeWhereItRan(state, user);
}

/** Call it before the level is lowered: the previous release would take all of this for the data of containers. */
export function forgetHostData(state: State, level: number): void {
  const { config, data } = state;
  if (level >= HOST_DATA_LEVEL || state.level < HOST_DATA_LEVEL || !config || !data) return;
  const users = dataUsers(config, state);
  const isContainer = (id: ResourceId): boolean => users.get(id)?.isOnHost === false;
  const places = data.places.flatMap((place) => {
    const names = place.names.filter((name) => !name.startsWith(MARK));
    const isKept = names.length === place.names.length || isContainer(primitiveOf(place.owner));
    return isKept && names.length > 0 ? { ...place, names } : [];
  });
  const placed = new Set(places.map(({ owner }) => primitiveOf(owner)));
  const found = data.found.filter(({ resource }) => isContainer(resource) || placed.has(resource));
  const movable = data.movable.filter(isContainer);
  const isEmpty = places.length + found.length + movable.length === 0;
  state.data = isEmpty ? undefined : { places, found, movable };
}

/** Another program may write elsewhere. A resource that stays keeps its directories, so that it does not move with its restart. */
function forgetChanged(
  state: State,
  before: ClusterConfig,
  formerUsers: ReadonlyMap<ResourceId, DataUser>,
): void {
  if (state.data === undefined) return;
  const found = state.data.found.filter(({ resource }) => {
    const [former, present] = [before, state.config].map((it) => primitiveById(it, resource));
    const user = formerUsers.get(resource);
    if (former === undefined || present === undefined || user === undefined) return true;
    if (agentName(former.agent) !== agentName(present.agent)) return false;
    const isRestarted = changeOf(former, present, undefined) === 'restart';
    return !user.isOnHost || user.tied.length > 0 || !isRestarted;
  });
  if (found.length < state.data.found.length) state.data = { ...state.data, found };
}

type Place = Pick<InstanceStatus, 'instance' | 'node'>;

function placeWhereItRan(state: State, user: DataUser): void {
  for (const place of placesOfRuns(state, user)) placeOn(state, user, place);
}

/** A resource that has just been tied belongs where it runs, or where it ran last. */
function placesOfRuns(state: State, user: DataUser): readonly Place[] {
  if (user.mark === undefined || user.tied.length === 0) return [];
  const statuses = sortedBy(state.instances.of(user.id), keyOf);
  const owned = statuses.filter(({ assignment }) => assignment !== undefined);
  const stopped = statuses
    .filter(({ lastStop }) => lastStop !== undefined)
    .toSorted((a, b) => (b.lastStop?.order ?? 0) - (a.lastStop?.order ?? 0));
  const isSingle = user.copies === 1 && !user.isUnique;
  const starts = state.orders.of(user.id).filter(({ action }) => action === 'start');
  const active = [...owned, ...starts];
  return isSingle ? [active.at(-1) ?? stopped[0] ?? []].flat() : active;
}

/** Started by hand on another node, a resource does not have its data there. */
function placeOn(state: State, user: DataUser, place: Place): void {
  if (whyNotWithData(state, place.instance, place.node) === undefined)
    takePlace(state, user, place);
}

function takePlace(state: State, user: DataUser, place: Place): void {
  notePlace(state, user, place, undefined);
  dropFormerPlaces(state, user, ownerOf(user, place.instance));
}
