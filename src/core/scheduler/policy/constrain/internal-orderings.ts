import { nodeId, resourceId } from '../../../../model/ids.ts';
import type { Reason } from '../../../../model/reason.ts';
import { neededMembers } from '../../../../model/resources/independent-members.ts';
import type { Node, Resource } from '../read/cluster.ts';
import { cloneIn, isPromotable, numberOfInstance } from '../read/tree.ts';
import { roles } from '../roles.ts';
import { INFINITE } from '../scores.ts';
import { effects, type Point } from './constraints.ts';
import {
  addColocation,
  type DraftConstraints,
  isManaged,
  order,
  orderTasks,
  taskOf,
} from './draft-constraints.ts';

const { ordered, impliesThen, impliesFirst, blocksThen, restart } = effects;

/** Adds the implicit orderings: a restart stops first, a group starts member by member, and so on. */
export function addInternalOrderings(draft: DraftConstraints): void {
  for (const resource of draft.cluster.resources) addInternal(draft, resource);
}

function addInternal(draft: DraftConstraints, resource: Resource): void {
  switch (resource.kind) {
    case 'primitive':
      addForPrimitive(draft, resource);
      return;
    case 'group':
      addForGroup(draft, resource);
      return;
    case 'clone':
      addForClone(draft, resource);
      return;
    case 'bundle':
      addForBundle(draft, resource);
  }
}

function addForPrimitive(draft: DraftConstraints, resource: Resource): void {
  if (!isManaged(draft, resource)) return;
  orderTasks(draft, resource, 'stop', resource, 'start', ordered | impliesThen | restart);
  if (isPromotable(resource) || resource.role > roles.unpromoted) {
    orderTasks(draft, resource, 'demote', resource, 'stop', effects.impliesFirstIfPromoted);
    orderTasks(draft, resource, 'start', resource, 'promote', blocksThen);
  }
  if (
    !resource.isFenceDevice &&
    draft.cluster.usesUnfencing &&
    resource.settings.needs === 'unfencing'
  ) {
    orderAroundUnfencing(draft, resource);
  }
  orderLoad(draft, resource);
  if (resource.container !== undefined) tieToContainer(draft, resource, resource.container);
  if (resource.isConnection || resource.isFenceDevice) avoidRemoteNodes(draft, resource);
}

function orderAroundUnfencing(draft: DraftConstraints, resource: Resource): void {
  for (const node of draft.cluster.nodes) {
    const unfencing: Point = { kind: 'unfencing', node };
    order(draft, taskOf(resource, 'stop'), unfencing, ordered | effects.sameNode);
    const what = effects.impliesThenOnNode | effects.sameNode;
    order(draft, unfencing, taskOf(resource, 'start'), what);
  }
}

/** With utilization, resources leave a node before others start there. */
function orderLoad(draft: DraftConstraints, resource: Resource): void {
  if (draft.cluster.options.placement === 'default') return;
  if (Object.keys(resource.config.utilization).length === 0) return;
  for (const node of resource.runningOn) {
    order(draft, taskOf(resource, 'stop'), { kind: 'load', node }, effects.load);
  }
}

/** Connections to nodes and fence devices do not run on remote nodes. */
function avoidRemoteNodes(draft: DraftConstraints, resource: Resource): void {
  for (const node of draft.cluster.nodes) {
    if (node.connection !== undefined) avoid(draft, resource, node);
  }
}

function avoid(draft: DraftConstraints, resource: Resource, node: Node): void {
  const reason: Reason = {
    rule: 'not-allowed',
    resource: resourceId(resource.config.id),
    node: nodeId(node.name),
  };
  const score = -INFINITE;
  draft.wishes.push({ resource, node, score, isOwn: true, isConditional: true, reason });
}

function tieToContainer(draft: DraftConstraints, resource: Resource, container: Resource): void {
  if (resource.isConnection) {
    if (resource.bundlePart === undefined) avoidRemoteNodes(draft, container);
    orderTasks(draft, container, 'monitor', resource, 'stop', ordered);
  } else {
    const guest = container.isConnection
      ? container
      : container.fillers.find((filler) => filler.isConnection);
    if (guest !== undefined) {
      for (const node of draft.cluster.nodes) {
        if (node.connection !== guest) avoid(draft, resource, node);
      }
      return;
    }
  }
  orderTasks(draft, container, 'start', resource, 'start', impliesThen | blocksThen);
  orderTasks(draft, resource, 'stop', container, 'stop', impliesFirst);
  addColocation(draft, {
    id: 'with-container',
    score: resource.bundlePart === 'connection' ? 10_000 : INFINITE,
    dependent: resource,
    primary: container,
    isInfluential: true,
  });
}

function addForGroup(draft: DraftConstraints, group: Resource): void {
  orderTasks(draft, group, 'stop', group, 'stopped', blocksThen);
  orderTasks(draft, group, 'stopped', group, 'start', ordered);
  orderTasks(draft, group, 'start', group, 'started', blocksThen);
  const promotes = isPromotable(group);
  const needed = neededMembers(group.children, ({ meta }) => meta.independent === true);
  let lastActive: Resource | undefined;
  for (const [index, member] of group.children.entries()) {
    addInternal(draft, member);
    const previous = needed[index];
    const primary = previous ?? group.children[0];
    if (primary !== undefined && primary !== member) {
      addColocation(draft, {
        id: `group:${group.id}`,
        score: INFINITE,
        dependent: member,
        primary,
        isInfluential: member.settings.isCritical,
      });
    }
    orderMember(draft, group, member, previous, promotes);
    if (member.runningOn.length > 0) {
      const leavesGap = previous?.runningOn.length === 0 && lastActive !== undefined;
      if (leavesGap && lastActive !== undefined) {
        orderTasks(draft, member, 'stop', lastActive, 'stop', ordered);
      }
      if (member.meta.independent !== true) lastActive = member;
    }
  }
}

function orderMember(
  draft: DraftConstraints,
  group: Resource,
  member: Resource,
  previous: Resource | undefined,
  promotes: boolean,
): void {
  const afterDown = previous === undefined ? impliesThen : ordered;
  orderTasks(draft, group, 'stop', member, 'stop', ordered);
  orderTasks(draft, member, 'stop', group, 'stopped', afterDown);
  orderTasks(draft, group, 'start', member, 'start', ordered);
  orderTasks(draft, member, 'start', group, 'started', blocksThen | impliesThen);
  if (promotes) {
    orderTasks(draft, group, 'demote', member, 'demote', ordered);
    orderTasks(draft, member, 'demote', group, 'demoted', afterDown);
    orderTasks(draft, member, 'promote', group, 'promoted', blocksThen | impliesThen);
    orderTasks(draft, group, 'promote', member, 'promote', ordered);
  }
  if (previous === undefined) return;
  orderTasks(draft, previous, 'start', member, 'start', impliesThen | blocksThen);
  orderTasks(draft, member, 'stop', previous, 'stop', ordered | restart);
  if (member.runningOn.length > 0 && previous.runningOn.length === 0) {
    orderTasks(draft, member, 'stop', previous, 'start', impliesFirst | blocksThen);
  }
  if (!promotes) return;
  orderTasks(draft, previous, 'promote', member, 'promote', impliesThen | blocksThen);
  orderTasks(draft, member, 'demote', previous, 'demote', ordered);
}

function addForClone(draft: DraftConstraints, clone: Resource): void {
  const { isPromotable: promotes, isOrdered } = clone.settings;
  orderTasks(draft, clone, 'stopped', clone, 'start', ordered);
  orderTasks(draft, clone, 'start', clone, 'started', blocksThen);
  orderTasks(draft, clone, 'stop', clone, 'stopped', blocksThen);
  if (promotes) {
    orderTasks(draft, clone, 'demoted', clone, 'stop', ordered);
    orderTasks(draft, clone, 'started', clone, 'promote', blocksThen);
  }
  const instances = isOrdered
    ? clone.children.toSorted((a, b) => numberOfInstance(a) - numberOfInstance(b))
    : clone.children;
  for (const [index, instance] of instances.entries()) {
    addInternal(draft, instance);
    orderTasks(draft, clone, 'start', instance, 'start', blocksThen | ordered);
    orderTasks(draft, instance, 'start', clone, 'started', ordered);
    orderTasks(draft, clone, 'stop', instance, 'stop', ordered);
    orderTasks(draft, instance, 'stop', clone, 'stopped', ordered);
    if (!isOrdered) continue;
    for (const later of instances.slice(index + 1)) {
      orderTasks(draft, instance, 'start', later, 'start', ordered);
      orderTasks(draft, later, 'stop', instance, 'stop', ordered);
    }
  }
  if (!promotes) return;
  orderPromotion(draft, clone);
  for (const instance of instances) {
    orderTasks(draft, instance, 'demote', instance, 'promote', ordered);
    orderTasks(draft, clone, 'promote', instance, 'promote', ordered);
    orderTasks(draft, instance, 'promote', clone, 'promoted', ordered);
    orderTasks(draft, clone, 'demote', instance, 'demote', ordered);
    orderTasks(draft, instance, 'demote', clone, 'demoted', ordered);
  }
}

function orderPromotion(draft: DraftConstraints, collective: Resource): void {
  for (const [first, then] of [
    ['stopped', 'start'],
    ['stopped', 'promote'],
    ['demoted', 'stop'],
    ['demoted', 'start'],
    ['demoted', 'promote'],
    ['started', 'promote'],
    ['demote', 'demoted'],
  ] as const) {
    orderTasks(draft, collective, first, collective, then, ordered);
  }
}

function addForBundle(draft: DraftConstraints, bundle: Resource): void {
  for (const { container, address, connection, child } of bundle.replicas) {
    addInternal(draft, container);
    orderTasks(draft, bundle, 'start', container, 'start', blocksThen | ordered);
    if (child !== undefined) orderTasks(draft, bundle, 'stop', child, 'stop', ordered);
    orderTasks(draft, bundle, 'stop', container, 'stop', ordered);
    orderTasks(draft, container, 'start', bundle, 'started', ordered);
    orderTasks(draft, container, 'stop', bundle, 'stopped', ordered);
    if (address !== undefined) {
      addInternal(draft, address);
      orderTasks(draft, address, 'start', container, 'start', blocksThen | effects.own);
      orderTasks(draft, container, 'stop', address, 'stop', impliesFirst | effects.own);
      addColocation(draft, {
        id: 'address-with-container',
        score: INFINITE,
        dependent: address,
        primary: container,
        isInfluential: true,
      });
    }
    if (connection !== undefined) addInternal(draft, connection);
  }
  const clone = cloneIn(bundle);
  if (clone === undefined) return;
  for (const task of ['start', 'stop'] as const) {
    orderTasks(draft, bundle, task, clone, task, ordered);
    const done = task === 'start' ? 'started' : 'stopped';
    orderTasks(draft, clone, done, bundle, done, ordered);
  }
  addInternal(draft, clone);
  if (!clone.settings.isPromotable) return;
  orderPromotion(draft, bundle);
  for (const [task, done] of [
    ['demote', 'demoted'],
    ['promote', 'promoted'],
  ] as const) {
    orderTasks(draft, bundle, task, clone, task, ordered);
    orderTasks(draft, clone, done, bundle, done, ordered);
  }
}
