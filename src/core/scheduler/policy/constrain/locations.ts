import type { RoleWord } from '../../../../model/config.ts';
import { nodeId } from '../../../../model/ids.ts';
import type { LocationInput, RuleInput } from '../input.ts';
import type { Node, Resource } from '../read/cluster.ts';
import { cloneIn, isBundled } from '../read/tree.ts';
import { constraintRole, type Role, roles } from '../roles.ts';
import { type DraftConstraints, findConstrained } from './draft-constraints.ts';
import { holds, ruleScore } from './rules.ts';

/** A location rule for one resource, with its conditions resolved. */
export interface Location {
  readonly id: string;
  readonly resource: Resource;
  readonly role: Role;
  readonly discovery: LocationInput['discovery'];
  readonly scores: ReadonlyMap<Node, number>;
  readonly condition?: string | undefined;
}

export function readLocation(draft: DraftConstraints, input: LocationInput): readonly Location[] {
  return input.resources.flatMap((id) => {
    const resource = findConstrained(draft.cluster, id);
    if (resource === undefined) return [];
    const found = locationsFor(draft, input, resource);
    for (const location of found) {
      notePromoted(draft, resource, location);
      if (location.discovery === 'exclusive') draft.discovery.confine(resource, location.id);
    }
    return found;
  });
}

function notePromoted(draft: DraftConstraints, resource: Resource, location: Location): void {
  if (location.role !== roles.promoted) return;
  const own = draft.promotedLocations.get(resource);
  if (own === undefined) draft.promotedLocations.set(resource, [location]);
  else own.push(location);
}

function locationsFor(
  draft: DraftConstraints,
  input: LocationInput,
  resource: Resource,
): readonly Location[] {
  const { id, discovery } = input;
  const { cluster } = draft;
  const role = locationRole(input.role);
  if (input.node !== undefined) {
    const { name, score } = input.node;
    const node = cluster.nodeByName.get(name) ?? cluster.nodes.find((item) => item.id === name);
    if (node === undefined) return [];
    return [{ id, resource, role, discovery, scores: new Map([[node, score]]) }];
  }
  return input.rules.map((rule) => ({
    id,
    resource,
    role: rule.role === undefined ? role : locationRole(rule.role),
    discovery,
    scores: scoresOf(draft, rule, resource),
    condition: input.condition,
  }));
}

/** A promoted instance was unpromoted before, so every role except "promoted" means running at all. */
function locationRole(word: RoleWord | undefined): Role {
  return word === 'unpromoted' ? roles.unknown : constraintRole(word);
}

function scoresOf(
  draft: DraftConstraints,
  rule: RuleInput,
  resource: Resource,
): ReadonlyMap<Node, number> {
  const scores = new Map<Node, number>();
  for (const node of draft.cluster.nodes) {
    if (holds(rule.test, node, resource)) scores.set(node, ruleScore(rule.score, node));
  }
  return scores;
}

export function applyLocation(
  draft: DraftConstraints,
  resource: Resource,
  location: Location,
): void {
  applyHere(draft, resource, location);
  if (resource.kind === 'bundle') {
    for (const replica of resource.replicas) {
      applyLocation(draft, replica.container, location);
      if (replica.address !== undefined) applyLocation(draft, replica.address, location);
    }
    const clone = cloneIn(resource);
    if (clone !== undefined && location.role >= roles.unpromoted) {
      applyLocation(draft, clone, location);
      notePromoted(draft, clone, location);
    }
    return;
  }
  for (const child of resource.children) applyLocation(draft, child, location);
}

function applyHere(draft: DraftConstraints, resource: Resource, location: Location): void {
  const { id, role, discovery, scores, condition } = location;
  if (role > roles.unknown && role !== resource.roleLimit) return;
  for (const [node, score] of scores) {
    if (node.isExclusive && isBundled(resource)) continue;
    draft.wishes.push({
      resource,
      node,
      score,
      isOwn: true,
      reason: {
        rule: 'location',
        id,
        node: nodeId(node.name),
        score,
        ...(condition && { condition }),
      },
    });
    if (discovery !== 'always') draft.discovery.mark(resource, node, discovery, id);
  }
}
