/** Which node has the data of a resource. A place is noted with the order of a start, so before anything is written. */

import { canonicalJson } from '../../base/canonical-json.ts';
import type { NewOrder } from '../../model/command.ts';
import { type InstanceId, type NodeId, primitiveOf } from '../../model/ids.ts';
import { DATA_LEVEL, SAFE_DEFAULTS_LEVEL } from '../../model/levels.ts';
import {
  type DataCopy,
  type DataPlace,
  type DataStatus,
  noData,
} from '../../model/local-data/data-status.ts';
import { allowsNode, dataTieOf, ownerOf } from '../../model/local-data/data-ties.ts';
import {
  type DataUser,
  dataUsers,
  hasData,
  placeNames,
} from '../../model/local-data/data-users.ts';
import { tieText } from '../../model/reason-text.ts';
import { activeNodes } from '../../model/runs/active-nodes.ts';
import type { Order } from '../../model/status.ts';
import { instanceKey } from './instance-key.ts';
import { neverBegan, type StampedAnswer } from './order-result.ts';
import type { State } from './state.ts';

/** Number of places of removed resources that are remembered. */
const ORPHANS_KEPT = 1000;

/** Why an instance must not start on a node, whatever the leader has decided. */
export function whyNotWithData(
  state: State,
  instance: InstanceId,
  node: NodeId,
): string | undefined {
  const tie = state.config && dataTieOf(state.config, state, instance);
  return tie === undefined || allowsNode(tie, node) ? undefined : tieText(tie);
}

/** Notes where an ordered start may write. Returns the order's fields about that. */
export function noteStart(state: State, order: NewOrder, id: number): Pick<Order, 'knownPaths'> {
  const user = order.action === 'start' ? userOf(state, order.instance) : undefined;
  if (user === undefined) return {};
  notePlace(state, user, order, id);
  if (user.isOnHost || user.isMovable || user.said === 'disposable') return {};
  return { knownPaths: pathsOf(state, user) };
}

/** Takes over what the answer to a start or a probe says about data. */
export function noteDataAnswer(state: State, order: Order, answer: StampedAnswer): void {
  if (order.action !== 'start' && order.action !== 'probe') return;
  const { paths, isUntouched = neverBegan(answer) } = answer.data ?? {};
  if (paths !== undefined) noteFound(state, order.instance, paths);
  else notePresent(state, order.instance, answer.data?.present ?? []);
  const user = userOf(state, order.instance);
  if (isUntouched) {
    if (user?.isOnHost && !state.data?.places.some((place) => place.order === order.id)) return;
    changePlaces(state, (places) => places.filter((place) => place.order !== order.id));
    return;
  }
  // Only a probe that finds it running has paths. Started by hand on another node, it does not have the data there.
  const hasRun = order.action === 'start' || paths !== undefined;
  if (user === undefined || !hasRun || whyNotWithData(state, order.instance, order.node)) return;
  notePlace(state, user, order, undefined);
  dropFormerPlaces(state, user, ownerOf(user, order.instance));
}

/** The containers that a cluster brings from an older release keep moving. Those that run are probed for their data. */
export function noteDataUpgrade(state: State, from: number): void {
  if (from >= DATA_LEVEL || state.level < DATA_LEVEL || state.config === undefined) return;
  const users = [...dataUsers(state.config, state).values()];
  const movable = users.filter(({ isOnHost }) => !isOnHost).map(({ id }) => id);
  if (movable.length === 0) return;
  state.data = { ...noData, movable };
  // In the order of the members, so that every node has the same list.
  for (const { node, presence } of state.members.list) {
    for (const status of state.instances.on(node)) {
      const user = userOf(state, status.instance);
      if (user === undefined || user.isOnHost || status.assignment === undefined) continue;
      notePlace(state, user, status, undefined);
      if (presence !== 'joined') continue;
      state.instances.set(instanceKey(status.instance, node), { ...status, lookAgain: true });
    }
  }
}

/** The configuration has changed. */
export function pruneData(state: State): void {
  if (state.config === undefined || state.data === undefined) return;
  const users = dataUsers(state.config, state);
  const orphans = state.data.places.filter(({ owner }) => !users.has(primitiveOf(owner)));
  const dropped = new Set(orphans.slice(0, -ORPHANS_KEPT));
  const places = state.data.places.filter((place) => !dropped.has(place));
  const placed = new Set(places.map(({ owner }) => primitiveOf(owner)));
  state.data = {
    ...state.data,
    places,
    found: state.data.found.filter(({ resource }) => users.has(resource) || placed.has(resource)),
    movable: state.data.movable.filter((id) => users.has(id) && users.get(id)?.said !== 'local'),
  };
}

/** A later node of this name is another machine. */
export function noteNodeRemoved(state: State, node: NodeId): void {
  dropCopies(state, (copy) => copy.node === node);
  changePlaces(state, (places) =>
    places.map((place) => (place.node === node ? { ...place, isGone: true } : place)),
  );
}

export function dropCopies(state: State, isDropped: (copy: DataCopy) => boolean): void {
  if (!state.data?.copies?.some(isDropped)) return;
  const { copies: all, ...data } = state.data;
  const copies = all.filter((copy) => !isDropped(copy));
  state.data = copies.length === 0 ? data : { ...data, copies };
}

export function userOf(state: State, instance: InstanceId): DataUser | undefined {
  if (state.level < DATA_LEVEL || state.config === undefined) return undefined;
  return dataUsers(state.config, state).get(primitiveOf(instance));
}

function pathsOf({ data }: State, { id }: DataUser): readonly string[] {
  return data?.found.find(({ resource }) => resource === id)?.paths ?? [];
}

/** Each node may have found other directories. */
function notePresent(state: State, instance: InstanceId, present: readonly string[]): void {
  const user = state.level >= SAFE_DEFAULTS_LEVEL ? userOf(state, instance) : undefined;
  if (user === undefined || present.length === 0) return;
  noteFound(state, instance, [...new Set([...pathsOf(state, user), ...present])].toSorted());
}

function noteFound(state: State, instance: InstanceId, paths: readonly string[]): void {
  const user = userOf(state, instance);
  if (user === undefined || canonicalJson(paths) === canonicalJson(pathsOf(state, user))) return;
  const data = state.data ?? noData;
  const others = data.found.filter(({ resource }) => resource !== user.id);
  state.data = { ...data, found: [...others, { resource: user.id, paths }] };
}

/** `order`: the start that is about to write there; undefined: it has run. */
export function notePlace(
  state: State,
  user: DataUser,
  { instance, node }: Pick<Order, 'instance' | 'node'>,
  order: number | undefined,
): void {
  const owner = ownerOf(user, instance);
  // A service that moves freely needs no place, but one that it has from earlier must not become stale.
  const isNoted = user.isOnHost
    ? user.tied.length > 0 || state.data?.places.some((it) => it.owner === owner)
    : hasData(user);
  if (!isNoted) return;
  if (order === undefined) dropCopies(state, ({ resource }) => resource === user.id);
  const data = state.data ?? noData;
  const former = data.places.find((it) => it.owner === owner && it.node === node && !it.isGone);
  const names = [...new Set([...(former?.names ?? []), ...placeNames(user)])];
  const isNew = former === undefined && order !== undefined;
  const place: DataPlace = { owner, node, names, ...(isNew && { order }) };
  // A new object would make every part of the agent look at all resources again.
  if (user.isOnHost && user.copies === 1 && canonicalJson(former) === canonicalJson(place)) {
    if (data.places.findLast((it) => it.owner === owner) === former) return;
  }
  state.data = { ...data, places: [...data.places.filter((it) => it !== former), place] };
}

/** A resource that has moved has its newest data on the new node. */
export function dropFormerPlaces(state: State, { copies }: DataUser, owner: InstanceId): void {
  const own = (state.data?.places ?? []).filter((place) => place.owner === owner);
  if (own.length <= copies) return;
  const active = copies === 1 ? [] : activeNodes(factsOf(state), owner);
  const idle = own.slice(0, -1).filter(({ node }) => !active.includes(node));
  const dropped = idle.slice(0, own.length - copies);
  changePlaces(state, (places) => places.filter((place) => !dropped.includes(place)));
}

export function factsOf({ instances, orders, members }: State): Parameters<typeof activeNodes>[0] {
  return {
    instances: [...instances.values()],
    orders: [...orders.values()],
    members: members.list,
  };
}

function changePlaces(
  state: State,
  change: (places: DataStatus['places']) => DataStatus['places'],
): void {
  if (state.data !== undefined) state.data = { ...state.data, places: change(state.data.places) };
}
