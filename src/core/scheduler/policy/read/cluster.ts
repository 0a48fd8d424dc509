import type { Reason } from '../../../../model/reason.ts';
import type { MetaInput, PolicyInput, PolicyOptions, ResourceInput } from '../input.ts';
import type { Role } from '../roles.ts';
import type { Failures } from './fail-count.ts';
import type { NodeSet } from './node-set.ts';

/** The present state by configuration and status. It contains no decisions, and no later stage changes it. */
export interface Cluster {
  readonly input: PolicyInput;
  readonly options: PolicyOptions;
  readonly isQuorate: boolean;
  /** The nodes, in the order of their names. */
  readonly nodes: readonly Node[];
  readonly nodesByIndex: readonly Node[];
  readonly nodeByName: ReadonlyMap<string, Node>;
  /** Resources that are not part of another one, by priority, the highest first. */
  readonly resources: readonly Resource[];
  /** All resources including parts, by index. */
  readonly all: readonly Resource[];
  readonly byId: ReadonlyMap<string, Resource>;
  readonly hasFenceDevice: boolean;
  readonly usesUnfencing: boolean;
  readonly hasRemoteNodes: boolean;
  readonly failures: Failures;
  /** Scores of nodes that follow from the history and the structure of resources. */
  readonly wishes: readonly Wish[];
  /** Failure counts that this transition clears: resource id and node name, joined by `@`. */
  readonly clearing: ReadonlySet<string>;
  /** Actions that a failure requires. */
  readonly demands: readonly Demand[];
  /** Resources that may run with another definition than the present one. */
  readonly suspects: readonly Suspect[];
}

/** A node according to the status. */
export interface Node {
  /** A dense index, in no particular order. */
  readonly index: number;
  /** Place in the order of names. */
  readonly rank: number;
  readonly id: string;
  readonly name: string;
  readonly kind: 'member' | 'remote' | 'ping';
  readonly attributes: ReadonlyMap<string, string>;
  readonly capacity: ReadonlyMap<string, number>;
  readonly isOnline: boolean;
  /** The node's resources may still be running: it must be fenced. */
  readonly isUnclean: boolean;
  readonly isUnseen: boolean;
  readonly isPending: boolean;
  readonly isStandby: boolean;
  /** The failure that put it on standby. */
  readonly standbyFor: Reason | undefined;
  /** Why it accepts no resources, according to the caller. */
  readonly refusal: Reason | undefined;
  readonly isMaintenance: boolean;
  readonly isShuttingDown: boolean;
  readonly wasFenced: boolean;
  readonly needsReset: boolean;
  /** Why it must be fenced. */
  readonly fencedFor: Reason | undefined;
  readonly isDiscoveryOff: boolean;
  /** Only resources that are assigned to it in the configuration may run here (the node of a bundle's replica). */
  readonly isExclusive: boolean;
  /** Known only from the history: only what ran there may run there. */
  readonly isLate: boolean;
  /** The connection of a remote or guest node. */
  readonly connection: Resource | undefined;
}

/** A primitive, or a resource with parts, with its present state. */
export interface Resource {
  /** A dense index; parts come after the resource that they are part of. */
  readonly index: number;
  readonly id: string;
  readonly config: ResourceInput;
  readonly kind: ResourceInput['kind'];
  readonly settings: Settings;
  /** The settings that are given, including inherited ones. */
  readonly meta: MetaInput;
  readonly isConnection: boolean;
  readonly isFenceDevice: boolean;
  readonly parent: Resource | undefined;
  readonly children: readonly Resource[];
  readonly replicas: readonly Replica[];
  /** The container that it runs in, of a guest's connection or a bundle's replica. */
  readonly container: Resource | undefined;
  readonly fillers: readonly Resource[];
  readonly bundlePart: 'container' | 'address' | 'connection' | 'child' | undefined;
  /** The configuration no longer has it, or has fewer copies. */
  readonly isRemoved: boolean;
  readonly isManaged: boolean;
  /** After a failure it is left alone until a cleanup. */
  readonly blockedFor: Reason | undefined;
  readonly isBlocked: boolean;
  readonly isFailed: boolean;
  readonly stopsIfFailed: boolean;
  readonly ignoresFailure: boolean;
  readonly isStartPending: boolean;
  readonly canMigrate: boolean;
  /** The failure that determines its state. */
  readonly failure: Reason | undefined;
  readonly failureTimeoutS: number;
  readonly historyName: string | undefined;
  readonly role: Role;
  /** The highest role that target roles and failures allow; unknown: any. */
  readonly roleLimit: Role;
  readonly runningOn: readonly Node[];
  readonly knownOn: NodeSet;
  /** Sources of a live migration that were not stopped afterwards. */
  readonly dangling: readonly Node[];
  readonly partialSource: Node | undefined;
  readonly partialTarget: Node | undefined;
  readonly lockedTo: Node | undefined;
  /** Seconds since 1970. */
  readonly lockedAtS: number | undefined;
  readonly priority: number;
}

export interface Replica {
  readonly index: number;
  readonly container: Resource;
  readonly address: Resource | undefined;
  readonly connection: Resource | undefined;
  readonly child: Resource | undefined;
  readonly node: Node | undefined;
}

/** The settings of a resource as they apply, with the defaults for those that are not given. */
export interface Settings {
  readonly stickiness: number;
  readonly isCritical: boolean;
  readonly isUnique: boolean;
  readonly isPromotable: boolean;
  readonly isOrdered: boolean;
  readonly interleaves: boolean;
  readonly cloneMax: number;
  readonly cloneNodeMax: number;
  readonly promotedMax: number;
  readonly promotedNodeMax: number;
  readonly migrationThreshold: number;
  readonly multiplyActive: NonNullable<MetaInput['multiplyActive']>;
  readonly needs: 'nothing' | 'quorum' | 'fencing' | 'unfencing';
  readonly reconnectMs: number;
  readonly isMaintenance: boolean;
}

/** A score of a node for a resource and all its parts. */
export interface Wish {
  readonly resource: Resource;
  /** Undefined: every node. */
  readonly node: Node | undefined;
  readonly score: number;
  /** In an opt-in cluster it does not allow a node; it counts only where a rule allows it. */
  readonly isConditional?: true;
  /** The preference is only for itself, not for its parts. */
  readonly isOwn?: true;
  /** Undefined: it follows from the structure (the resource inside a bundle runs on the nodes of the bundle). */
  readonly reason: Reason | undefined;
}

export interface Demand {
  readonly resource: Resource;
  readonly task: 'stop' | 'demote';
  readonly node: Node;
  readonly reason: Reason | undefined;
}

export interface Suspect {
  readonly node: Node;
  readonly resource: Resource;
  /** The instance's name in the status of the node. */
  readonly name: string;
  readonly hasOtherAgent: boolean;
  /** For each operation that led to its present state: the effect of changed parameters. */
  readonly changes: readonly ('reload' | 'restart')[];
}

export function needsFencing(resource: Resource): boolean {
  return resource.settings.needs === 'fencing' || resource.settings.needs === 'unfencing';
}

export function isUnfenced(node: Node): boolean {
  const value = node.attributes.get('#node-unfenced');
  return value !== undefined && value !== '0';
}
