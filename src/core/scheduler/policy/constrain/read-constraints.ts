import { nodeId, resourceId } from '../../../../model/ids.ts';
import type { Reason } from '../../../../model/reason.ts';
import type { ColocationInput, ResourceSet, TicketInput, TicketRuleInput } from '../input.ts';
import type { Cluster, Node, Resource } from '../read/cluster.ts';
import { constraintRole, type Role, roles } from '../roles.ts';
import { addScores, INFINITE } from '../scores.ts';
import type { Constraints } from './constraints.ts';
import { applyCriteria } from './criteria.ts';
import {
  addColocation,
  type DraftConstraints,
  findConstrained,
  newConstraints,
} from './draft-constraints.ts';
import { addInternalOrderings } from './internal-orderings.ts';
import { type Location, readLocation } from './locations.ts';
import { readOrder } from './orderings.ts';

interface Rule {
  readonly input: TicketRuleInput;
  readonly role: Role;
  readonly state: TicketState;
}

interface TicketState extends Omit<TicketInput, 'id'> {
  readonly isKnown: boolean;
}

interface Loss {
  readonly onLoss: NonNullable<TicketRuleInput['onLoss']>;
  readonly role: Role;
  readonly reason: Reason;
}

/** The second stage: reads the configured rules and adds the implicit ones. */
export function readConstraints(cluster: Cluster): Constraints {
  const draft = newConstraints(cluster);
  applyHealth(draft);
  const locations: Location[] = [];
  for (const constraint of cluster.input.constraints) {
    switch (constraint.kind) {
      case 'location':
        locations.push(...readLocation(draft, constraint));
        break;
      case 'colocation':
        readColocation(draft, constraint);
        break;
      case 'order':
        readOrder(draft, constraint);
        break;
      case 'ticket':
        readTicketRule(draft, constraint);
    }
  }
  applyCriteria(draft, locations);
  addInternalOrderings(draft);
  return draft;
}

function readColocation(draft: DraftConstraints, input: ColocationInput): void {
  if (input.sets.length > 0) {
    readSets(draft, input);
    return;
  }
  const dependent = findConstrained(draft.cluster, input.dependent?.resource ?? '');
  const primary = findConstrained(draft.cluster, input.primary?.resource ?? '');
  if (dependent === undefined || primary === undefined) return;
  addColocation(draft, {
    id: input.id,
    score: input.score,
    dependent,
    primary,
    dependentRole: constraintRole(input.dependent?.role),
    primaryRole: constraintRole(input.primary?.role),
    attribute: input.attribute,
    isInfluential: input.influence ?? dependent.settings.isCritical,
  });
}

function readSets(draft: DraftConstraints, input: ColocationInput): void {
  let last: ResourceSet | undefined;
  for (const set of input.sets) {
    colocateWithin(draft, input, set);
    if (last !== undefined) colocateBetween(draft, input, last, set);
    last = set;
  }
}

function membersOf(draft: DraftConstraints, set: ResourceSet): readonly Resource[] {
  return set.resources.flatMap((id) => findConstrained(draft.cluster, id) ?? []);
}

function colocateWithin(draft: DraftConstraints, input: ColocationInput, set: ResourceSet): void {
  const score = set.score ?? input.score;
  if (score === 0 || !set.isSequential) return;
  const role = constraintRole(set.role);
  const members = membersOf(draft, set);
  const add = (dependent: Resource, primary: Resource, owner: Resource): void => {
    addColocation(draft, {
      id: set.id,
      score,
      dependent,
      primary,
      dependentRole: role,
      primaryRole: role,
      isInfluential: input.influence ?? owner.settings.isCritical,
    });
  };
  for (const [index, member] of members.entries()) {
    if (score > 0) {
      const previous = members[index - 1];
      if (previous === undefined) continue;
      if (set.withPrevious) add(member, previous, member);
      else add(previous, member, member);
    } else {
      for (const other of members.slice(0, index)) add(member, other, member);
    }
  }
}

/** The set that is written first depends on the next one. */
function colocateBetween(
  draft: DraftConstraints,
  input: ColocationInput,
  dependents: ResourceSet,
  primaries: ResourceSet,
): void {
  const all = membersOf(draft, dependents);
  const others = membersOf(draft, primaries);
  const from = dependents.isSequential ? all.slice(0, 1) : all;
  const to = primaries.isSequential ? others.slice(-1) : others;
  for (const dependent of from) {
    for (const primary of to) {
      addColocation(draft, {
        id: input.id,
        score: input.score,
        dependent,
        primary,
        dependentRole: constraintRole(dependents.role),
        primaryRole: constraintRole(primaries.role),
        isInfluential: input.influence ?? dependent.settings.isCritical,
      });
    }
  }
}

/** Applies the health strategy of the cluster: unhealthy nodes are avoided. */
function applyHealth(draft: DraftConstraints): void {
  const { cluster } = draft;
  if (cluster.options.health.strategy === 'none') return;
  for (const node of cluster.nodes) {
    const { score, reason } = healthOf(cluster, node);
    if (score === 0) continue;
    for (const resource of cluster.resources) {
      if (resource.meta.unhealthyNodes === true) continue;
      draft.wishes.push({ resource, node, score, reason });
    }
  }
}

function healthOf(
  cluster: Cluster,
  node: Node,
): { readonly score: number; readonly reason: Reason } {
  const { strategy, base } = cluster.options.health;
  let score = strategy === 'progressive' ? base : 0;
  let worst = { attribute: '', value: '', score: 0 };
  for (const [attribute, value] of node.attributes) {
    if (!attribute.startsWith('#health')) continue;
    const own = healthValue(cluster, value);
    score = addScores(score, own);
    if (worst.attribute === '' || own < worst.score) worst = { attribute, value, score: own };
  }
  return { score, reason: { rule: 'node-health', node: nodeId(node.name), ...worst, score } };
}

function healthValue(cluster: Cluster, text: string): number {
  const { strategy, red, yellow, green } = cluster.options.health;
  const isOwn = strategy === 'progressive' || strategy === 'custom';
  switch (text.toLowerCase()) {
    case 'red':
      return isOwn ? red : -INFINITE;
    case 'yellow':
      if (isOwn) return yellow;
      return strategy === 'only-green' ? -INFINITE : 0;
    case 'green':
      return isOwn ? green : 0;
    default: {
      const value = Number.parseInt(text, 10);
      return Number.isNaN(value) ? 0 : value;
    }
  }
}

/** A resource that needs a ticket runs only while its site has the ticket. */
function readTicketRule(draft: DraftConstraints, input: TicketRuleInput): void {
  const found = draft.cluster.input.tickets.find((ticket) => ticket.id === input.ticket);
  const state: TicketState = {
    isKnown: found !== undefined,
    isGranted: false,
    isStandby: false,
    ...found,
  };
  for (const item of input.resources) {
    const resource = findConstrained(draft.cluster, item.resource);
    if (resource === undefined) continue;
    const role = constraintRole(item.role);
    const isFree = state.isGranted && !state.isStandby;
    if (isFree) continue;
    if (role === roles.promoted) {
      draft.notPromotable.set(resource, reasonFor(resource, input.ticket, state));
    }
    applyTicket(draft, resource, { input, role, state });
  }
}

function reasonFor(resource: Resource, ticket: string, state: TicketState): Reason {
  const word = state.isGranted ? 'standby' : 'revoked';
  return {
    rule: 'ticket',
    resource: resourceId(resource.config.id),
    ticket,
    state: state.isKnown ? word : 'unknown',
    ...(state.elsewhere && { elsewhere: state.elsewhere }),
  };
}

function applyTicket(draft: DraftConstraints, resource: Resource, rule: Rule): void {
  if (resource.children.length > 0) {
    for (const child of resource.children) applyTicket(draft, child, rule);
    return;
  }
  const { input, role, state } = rule;
  const reason = reasonFor(resource, input.ticket, state);
  const onLoss = lossPolicy(draft, input, role);
  if (!state.isGranted && resource.runningOn.length > 0) {
    loseTicket(draft, resource, { onLoss, role, reason });
  } else if (role !== roles.promoted || onLoss === 'stop') {
    ban(draft, resource, reason);
  }
}

function ban(draft: DraftConstraints, resource: Resource, reason: Reason): void {
  draft.wishes.push({ resource, node: undefined, score: -INFINITE, reason });
}

function lossPolicy(
  draft: DraftConstraints,
  input: TicketRuleInput,
  role: Role,
): 'stop' | 'demote' | 'fence' | 'freeze' {
  if (input.onLoss === 'fence') return draft.cluster.options.fencing === 'on' ? 'fence' : 'stop';
  return input.onLoss ?? (role === roles.promoted ? 'demote' : 'stop');
}

function loseTicket(draft: DraftConstraints, resource: Resource, loss: Loss): void {
  const { onLoss, role, reason } = loss;
  const isConcerned = role === roles.unknown || role === resource.role;
  switch (onLoss) {
    case 'stop':
      ban(draft, resource, reason);
      return;
    case 'demote':
      if (role !== roles.promoted) ban(draft, resource, reason);
      return;
    case 'fence':
      if (!isConcerned) return;
      ban(draft, resource, reason);
      for (const node of resource.runningOn) draft.fenced.set(node, reason);
      return;
    case 'freeze':
      if (isConcerned) draft.frozen.set(resource, reason);
  }
}
