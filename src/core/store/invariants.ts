import { assert } from '../../base/assert.ts';
import { mayOverlap } from '../../model/fencing/takeover-needs.ts';
import { type InstanceId, isExclusive, type NodeId, primitiveOf } from '../../model/ids.ts';
import { settingsOf } from '../../model/resources/resource-settings.ts';
import { primitiveById } from '../../model/resources/resources.ts';
import { instanceKey, keyOf } from './instance-key.ts';
import { keepsRuns } from './runs/run-notes.ts';
import type { State } from './state.ts';

/**
 * Checks the whole state, for tests and the simulator. Not in production: every node has the same state, so a failed
 * check would end all agents at the same entry of the log, and again after each restart.
 */
export function assertInvariants(state: State): void {
  assertKeys(state);
  assertOrders(state);
  assertSingleOwners(state);
  if (keepsRuns(state)) assertRuns(state);
  for (const { number } of state.members.values()) {
    assert(number < state.nextNumber, 'store: a number of a node that was not given');
  }
  for (const node of state.leaving) {
    assert(
      state.members.get(node)?.presence === 'joined',
      'store: a node leaves that is no member',
    );
  }
  const requests = state.fencing.requests.filter(({ phase }) => phase === 'open');
  const fenced = new Set(requests.map(({ node, incarnation }) => `${node} ${incarnation}`));
  assert(fenced.size === requests.length, 'store: a node is fenced by two requests');
  state.events.forEach(({ number }, at) => {
    assert(number === state.nextEvent - state.events.length + at, 'store: a gap in the history');
  });
}

function assertKeys({ members, instances, orders }: State): void {
  for (const [node, member] of members) {
    assert(node === member.node, 'store: a member under another name');
  }
  for (const [key, { instance, node }] of instances) {
    assert(key === instanceKey(instance, node), 'store: an instance under another key');
  }
  for (const [id, order] of orders) assert(id === order.id, 'store: an order under another id');
}

/** The records cover all that statuses and orders show, and each one on a member is followed by a status, an order or a probe. */
function assertRuns({ members, instances, orders, runs }: State): void {
  const ordered = new Set([...orders.values()].map(keyOf));
  for (const [key, { node, role }] of instances) {
    const presence = members.get(node)?.presence;
    if (role === 'stopped' || (presence !== 'joined' && presence !== 'lost')) continue;
    assert(runs.get(key) !== undefined, `store: ${key} runs without a record`);
    assert(role !== 'promoted' || !!runs.get(key)?.isPromoted, `store: ${key} lacks its role`);
  }
  for (const order of orders.values()) {
    const isKnown = order.action !== 'start' || runs.get(keyOf(order)) !== undefined;
    assert(isKnown, 'store: a start without a record');
  }
  for (const run of runs.list) {
    const key = keyOf(run);
    const { presence, proof = 'lease' } = members.get(run.node) ?? {};
    assert(proof === 'lease', `store: ${key} has outlived a proof`);
    assert(presence !== undefined, `store: ${key} is on no node`);
    const isActive = (instances.get(key)?.role ?? 'stopped') !== 'stopped';
    const isFollowed = isActive || ordered.has(key) || run.isUnprobed === true;
    assert(presence !== 'joined' || isFollowed, `store: nothing will end the record of ${key}`);
  }
}

/** Each is for a present incarnation, and none for the same instance and node as another one. */
function assertOrders({ members, orders, nextOrder }: State): void {
  let last = 0;
  const places = new Set<string>();
  for (const { id, instance, node, incarnation, after } of orders.values()) {
    assert(id > last && id < nextOrder, 'store: orders without their order');
    last = id;
    assert(after?.every((before) => before < id) !== false, 'store: an order before its cause');
    assert(members.get(node)?.incarnation === incarnation, 'store: an order for no member');
    const place = instanceKey(instance, node);
    assert(!places.has(place), 'store: two orders for one instance on one node');
    places.add(place);
  }
}

/**
 * P1, among the nodes that may still run something. A live migration has a source and a target, and a resource that may
 * overlap can have a new owner beside a lost node.
 */
function assertSingleOwners({ config, level, members, instances, orders }: State): void {
  const owners = new Map<string, string>();
  const claim = (instance: string, node: string): void => {
    const owner = owners.get(instance) ?? node;
    assert(owner === node, `store: ${owner} and ${node} both own ${instance}`);
    owners.set(instance, node);
  };
  const mayRun = (node: NodeId, instance: InstanceId): boolean => {
    const presence = members.get(node)?.presence;
    if (presence !== 'lost' || config === undefined) return presence === 'joined';
    // A deleted resource no longer says whether its takeover was allowed to overlap.
    if (primitiveById(config, primitiveOf(instance)) === undefined) return false;
    return !mayOverlap(settingsOf(config, primitiveOf(instance)), level);
  };
  for (const {
    instance,
    node,
    assignment,
    migratedTo,
    arrivingFrom,
    isGivenUp,
  } of instances.values()) {
    const isMoving = migratedTo !== undefined || arrivingFrom !== undefined;
    if (assignment === undefined || isMoving || isGivenUp || !isExclusive(instance)) continue;
    if (mayRun(node, instance)) claim(instance, node);
  }
  for (const { instance, node, action } of orders.values()) {
    const isStart = action === 'start' && isExclusive(instance);
    if (isStart && mayRun(node, instance)) claim(instance, node);
  }
}
