import type { Reason } from '../../../../model/reason.ts';
import type { Node, Resource, Wish } from '../read/cluster.ts';
import type { Role } from '../roles.ts';

/** The rules, applied to the resources and nodes of the cluster. It contains no decisions yet. */
export interface Constraints {
  /** The preferences, in the order in which they are added up. */
  readonly wishes: readonly Wish[];
  readonly discovery: Discoveries;
  /** Location rules that count for promotion. */
  readonly promotedLocations: ReadonlyMap<Resource, readonly PromotedLocation[]>;
  readonly colocations: readonly Colocation[];
  readonly orderings: readonly Ordering[];
  /** Resources that are left alone because a ticket was lost. */
  readonly frozen: ReadonlyMap<Resource, Reason>;
  /** Nodes that must be fenced because a ticket was lost. */
  readonly fenced: ReadonlyMap<Node, Reason>;
  /** Clones that must not have promoted instances because a ticket is missing. */
  readonly notPromotable: ReadonlyMap<Resource, Reason>;
  readonly locks: ReadonlyMap<Resource, Node>;
}

/** The nodes on which resources are probed. */
export interface Discoveries {
  /** The rule because of which the resource (or its parent) is probed only on nodes that rules name. */
  exclusiveRule(resource: Resource): string | undefined;
  of(resource: Resource, node: Node): 'always' | 'never' | 'exclusive';
}

export interface PromotedLocation {
  readonly id: string;
  readonly scores: ReadonlyMap<Node, number>;
}

export interface Colocation {
  readonly id: string;
  readonly dependent: Resource;
  readonly primary: Resource;
  readonly dependentRole: Role;
  readonly primaryRole: Role;
  readonly score: number;
  readonly attribute: string;
  readonly isInfluential: boolean;
}

/** The effects of an ordering in addition to the order itself. */
export const effects = {
  ordered: 1,
  impliesFirst: 2,
  impliesThen: 4,
  impliesFirstIfPromoted: 8,
  blocksThen: 16,
  impliesFirstMigratable: 32,
  unpseudoThen: 64,
  impliesThenOnNode: 128,
  restart: 512,
  sameNode: 1024,
  requiresAny: 2048,
  thenCancelsFirst: 4096,
  asymmetric: 8192,
  load: 16_384,
  antiColocated: 32_768,
  serialize: 65_536,
  own: 131_072,
} as const;

/** "First that task of the one, then that task of the other." */
export interface Ordering {
  readonly effects: number;
  readonly first: Task | Point;
  readonly then: Task | Point;
  /** The rule in the configuration; undefined: the ordering is implicit. */
  readonly rule: string | undefined;
}

export interface Task {
  readonly kind: 'task';
  readonly resource: Resource;
  readonly task: string;
}

/** A point in the order that is not an action of a resource. */
export type Point =
  /** Reached as soon as `least` of the actions before it are possible. */
  | { readonly kind: 'enough'; readonly name: string; readonly least: number }
  /** Reached when all resources that leave the node have left it. */
  | { readonly kind: 'load'; readonly node: Node }
  | { readonly kind: 'unfencing'; readonly node: Node };
