import type { MetaConfig, OnFail, RoleWord } from '../../../model/config.ts';
import type { Reason } from '../../../model/reason.ts';
import type { Comparison } from '../../../model/rules/condition.ts';
import type { cloneSettings } from '../../../model/settings/copies.ts';
import type { Given } from '../../../model/settings/setting.ts';
import type { FailedOperations, PastInput } from './past.ts';

/** The complete input of the policy: configuration and status, independent of the system that they come from. */
export interface PolicyInput {
  /** Wall clock, seconds since 1970. */
  readonly nowS: number;
  readonly options: PolicyOptions;
  readonly isQuorate: boolean;
  readonly nodes: readonly NodeInput[];
  readonly resources: readonly ResourceInput[];
  readonly constraints: readonly ConstraintInput[];
  readonly tickets: readonly TicketInput[];
  readonly states: readonly NodeStateInput[];
  /** The leader, which is fenced or shut down last. */
  readonly leader: string | undefined;
  /** Every node has been probed: instances without a record there do not run there. */
  readonly isAllKnown?: boolean;
  /** Set if plans are made again while actions of the last one are in progress. */
  readonly placing?: PlacingInput;
  /** Scores of nodes for a primitive or one of its instances, which the caller has decided. */
  readonly bans?: readonly BanInput[];
  /** Copies that must not be promoted on their nodes, each by its primitive. */
  readonly unpromotable?: readonly Omit<BanInput, 'score' | 'isHabit'>[];
}

/**
 * The order of placement with utilization and equal priorities: units that have their place come first; then those that
 * others wait for, before the others. The node where a unit runs at the moment does not matter. Otherwise another unit
 * could take the new place of one that is stopped for its move, which would then go back, again and again.
 */
export interface PlacingInput {
  /** Ids of the units that have their place. */
  readonly settled: ReadonlySet<string>;
  /** Anti-affinity to a clone applies to all its copies, interleaved or not, with every kind of placement. */
  readonly isApartFromAll: boolean;
}

export interface BanInput {
  readonly resource: string;
  readonly node: string;
  readonly reason: Reason;
  /** Undefined: it never runs there. */
  readonly score?: number;
  /** In an opt-in cluster this score does not allow a node; it counts only where a rule allows it. */
  readonly isHabit?: boolean;
}

export interface PolicyOptions {
  readonly isSymmetric: boolean;
  readonly isMaintenance: boolean;
  readonly stopsAll: boolean;
  readonly stopsRemoved: boolean;
  readonly fencing: 'off' | 'on';
  readonly fenceAction: 'reboot' | 'off';
  readonly fencesUnseen: boolean;
  readonly fencesTogether: boolean;
  /** A watchdog on every node counts as a fence device. */
  readonly hasWatchdogFencing: boolean;
  readonly withoutQuorum: 'stop' | 'freeze' | 'ignore' | 'demote' | 'fence';
  readonly startFailureIsFatal: boolean;
  readonly placement: 'default' | 'minimal' | 'utilization' | 'balanced';
  readonly probes: boolean;
  readonly health: HealthOptions;
  readonly locksOnShutdown: boolean;
  /** Seconds; 0: without end. */
  readonly lockLimitS: number;
}

export interface HealthOptions {
  readonly strategy: 'none' | 'migrate-on-red' | 'only-green' | 'progressive' | 'custom';
  readonly base: number;
  readonly red: number;
  readonly yellow: number;
  readonly green: number;
}

export interface NodeInput {
  readonly id: string;
  readonly name: string;
  readonly kind: 'member' | 'remote' | 'ping';
  readonly attributes: Readonly<Record<string, string>>;
  readonly utilization: Readonly<Record<string, number>>;
  /** Why the node accepts no resources, if the caller knows more than its state says. */
  readonly refusal?: Reason | undefined;
}

export interface ResourceInput {
  readonly id: string;
  readonly kind: 'primitive' | 'group' | 'clone' | 'bundle';
  readonly agent: AgentInput;
  readonly meta: MetaInput;
  /** The values for settings that neither the resource nor its parents have. */
  readonly defaults: MetaInput;
  readonly parameters: Readonly<Record<string, string>>;
  /** Parameters that replace those above on some nodes; the first variant that has one decides. */
  readonly variants?: readonly VariantInput[];
  readonly operations: readonly OperationInput[];
  readonly utilization: Readonly<Record<string, number>>;
  readonly children: readonly ResourceInput[];
  readonly bundle: BundleInput | undefined;
}

export interface VariantInput {
  readonly test: Test;
  readonly parameters: Readonly<Record<string, string>>;
}

/** The settings that are given for a resource, with the names and types of the configuration. Its parts inherit them. */
export interface MetaInput extends MetaConfig, Given<typeof cloneSettings> {
  /** The id of the container that the resource runs in. */
  readonly inside?: string | undefined;
  /** The node that this resource provides, and whether the connection to it can migrate. */
  readonly guest?: { readonly node: string; readonly migrate?: boolean | undefined } | undefined;
}

export interface AgentInput {
  readonly standard: string;
  readonly provider: string;
  readonly type: string;
  readonly isFenceDevice: boolean;
  /** A connection to a node without membership of its own. */
  readonly isConnection: boolean;
}

export interface OperationInput {
  readonly name: string;
  readonly intervalMs: number;
  readonly role: RoleWord | undefined;
  readonly isEnabled: boolean;
  readonly onFail: OnFail | undefined;
}

export interface BundleInput {
  readonly engine: string;
  readonly replicas: number;
  readonly replicasPerHost: number;
  readonly promotedMax: number;
  readonly firstAddress: string | undefined;
  readonly hasControlPort: boolean;
}

export type ConstraintInput = LocationInput | ColocationInput | OrderInput | TicketRuleInput;

export interface LocationInput {
  readonly kind: 'location';
  readonly id: string;
  readonly resources: readonly string[];
  readonly role: RoleWord | undefined;
  readonly discovery: 'always' | 'never' | 'exclusive';
  /** One node and its score, or rules. */
  readonly node: { readonly name: string; readonly score: number } | undefined;
  readonly rules: readonly RuleInput[];
  /** For explanations: the condition of the nodes that get the score, as a person has written it. */
  readonly condition?: string;
}

export interface RuleInput {
  readonly score: number | { readonly attribute: string };
  readonly role: RoleWord | undefined;
  readonly test: Test;
}

/** A condition on a node and the time. */
export type Test =
  | { readonly kind: 'all' | 'any'; readonly tests: readonly Test[] }
  | { readonly kind: 'not'; readonly test: Test }
  | { readonly kind: 'constant'; readonly value: boolean }
  | { readonly kind: 'defined'; readonly name: string }
  | Comparison;

export interface ResourceSet {
  readonly id: string;
  readonly resources: readonly string[];
  readonly isSequential: boolean;
  /** Sequential because the configuration says so, not by default. */
  readonly saysSequential: boolean;
  readonly requiresAll: boolean;
  readonly action: string | undefined;
  readonly role: RoleWord | undefined;
  readonly score: number | undefined;
  readonly kind: OrderKind | undefined;
  readonly symmetrical: boolean | undefined;
  /** False: each is placed with the next one, not the one before. */
  readonly withPrevious: boolean;
}

export interface ColocationInput {
  readonly kind: 'colocation';
  readonly id: string;
  readonly score: number;
  readonly attribute: string | undefined;
  readonly influence: boolean | undefined;
  readonly dependent:
    | { readonly resource: string; readonly role: RoleWord | undefined }
    | undefined;
  readonly primary: { readonly resource: string; readonly role: RoleWord | undefined } | undefined;
  readonly sets: readonly ResourceSet[];
}

export type OrderKind = 'mandatory' | 'optional' | 'serialize';

export interface OrderInput {
  readonly kind: 'order';
  readonly id: string;
  readonly strength: OrderKind;
  readonly symmetrical: boolean | undefined;
  readonly requiresAll: boolean | undefined;
  readonly first: { readonly resource: string; readonly action: string | undefined } | undefined;
  readonly then: { readonly resource: string; readonly action: string | undefined } | undefined;
  readonly sets: readonly ResourceSet[];
}

export interface TicketRuleInput {
  readonly kind: 'ticket';
  readonly id: string;
  readonly ticket: string;
  readonly onLoss: 'stop' | 'demote' | 'fence' | 'freeze' | undefined;
  readonly resources: readonly { readonly resource: string; readonly role: RoleWord | undefined }[];
}

export interface TicketInput {
  readonly id: string;
  readonly isGranted: boolean;
  readonly isStandby: boolean;
  /** For the reason only. */
  readonly elsewhere?: { readonly site?: string | undefined } | undefined;
}

export interface NodeStateInput {
  readonly id: string;
  readonly name: string;
  /** Undefined: unknown. */
  readonly isMember: boolean | undefined;
  readonly isOnline: boolean;
  /** How far the node has come with joining the cluster; undefined: unknown. */
  readonly join: 'member' | 'pending' | 'down' | 'refused' | undefined;
  /** What the cluster expects the node to be; `changing`: it is between the two. */
  readonly expected: 'member' | 'down' | 'changing';
  readonly wasFenced: boolean;
  readonly isMaintenance: boolean;
  readonly attributes: Readonly<Record<string, string>>;
  /** Instances that are not listed do not run there. */
  readonly instances: readonly InstanceInput[];
  /** Instances whose state must still be derived from their past. A live cluster has none: it knows their state. */
  readonly pasts?: readonly PastInput[];
  /** The operations that are behind the failure counts in the attributes. */
  readonly failed?: readonly FailedOperations[];
}

/** What is known of an instance on a node. */
export interface InstanceInput {
  readonly resource: string;
  readonly role: 'unknown' | 'stopped' | 'started' | 'promoted';
  /** The target of its live migration. If it is stopped here, it already runs there. */
  readonly migratesTo?: string | undefined;
  /** The operation that failed last; a monitor is identified by its interval. */
  readonly failed?: FailedInput | undefined;
  /** The instance must be stopped, whatever the configuration says about failures. */
  readonly mustStop?: boolean;
  /** The instance's parameters have changed, and a reload is enough to apply them. */
  readonly mustReload?: boolean;
  /** Seconds since 1970 at which a shutdown locked it to this node. */
  readonly lockedAtS?: number;
}

export interface FailedInput {
  readonly task: string;
  readonly intervalMs: number;
  /** Its position among several monitors with this interval; absent: the first. */
  readonly position?: number;
  /** The message of the agent. */
  readonly text?: string | undefined;
  /** The cluster fences its node for it, and leaves the resource as it is until then. */
  readonly awaitsFencing?: true;
}
