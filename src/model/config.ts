import type { AgentSpec } from './agents/agent-spec.ts';
import type { FencingConfig } from './fencing/fencing.ts';
import type { NodeId, ResourceId } from './ids.ts';
import type { Condition } from './rules/condition.ts';
import { clusterSettings } from './settings/cluster.ts';
import type { bundleSettings, cloneSettings, groupSettings } from './settings/copies.ts';
import { nodeSettings } from './settings/nodes.ts';
import type { guestSettings, monitorSettings } from './settings/operations.ts';
import { resourceSettings } from './settings/resources.ts';
import { type Complete, complete, type Given } from './settings/setting.ts';

export { FOREVER_MS, UNLIMITED } from './settings/setting.ts';

/**
 * What people wrote: the whole configuration of a cluster, complete with its defaults. Each feature adds its fields in its
 * `model.ts`.
 */
export interface ClusterConfig {
  readonly name: string;
  readonly options: ClusterOptions;
  /** Settings of nodes by name; a member without an entry has the defaults. */
  readonly nodes: Readonly<Record<string, NodeConfig>>;
  /** Every resource once, in the order in which it was written. Group members stand in their group. */
  readonly resources: readonly ResourceConfig[];
  readonly rules: readonly Rule[];
  /** What several resources share, by name; already part of each resource that is made from one. */
  readonly templates?: Readonly<Record<string, TemplateConfig>>;
  /** Names for several resources, usable in rules wherever one resource is. */
  readonly tags?: Readonly<Record<string, readonly ResourceId[]>>;
  readonly defaults?: DefaultsConfig;
  /** Undefined: no fence device is configured. */
  readonly fencing?: FencingConfig | undefined;
  /** The rules that place tasks; `rules` has all others. */
  readonly taskRules?: readonly Rule[];
  /** The parts that were applied from files of their own, by name. */
  readonly parts?: Readonly<Record<string, PartConfig>>;
}

/** What belongs to a part: the names in each section of the file, the ids of `rules`, and whole `sections`. */
export type PartConfig = Readonly<Record<string, readonly string[]>>;

export interface WrittenDefaults {
  /** The fields beside it that the file has with their default value, where that matters (`written.ts`). */
  readonly writtenDefaults?: readonly string[];
}

export type ClusterOptions = Omit<Complete<typeof clusterSettings>, 'profile'> & WrittenDefaults;
export type PlacementStrategy = ClusterOptions['placement'];
/** How attributes whose name begins with `#health` push resources away. */
export type HealthOptions = ClusterOptions['health'];

const { profile: _, ...options } = complete(clusterSettings, {});
export const defaultOptions: ClusterOptions = options;

export type NodeConfig = Complete<typeof nodeSettings>;

export const defaultNode: NodeConfig = complete(nodeSettings, {});

export type ResourceConfig = PrimitiveConfig | GroupConfig | CloneConfig | BundleConfig;

export interface PrimitiveConfig {
  readonly kind: 'primitive';
  readonly id: ResourceId;
  readonly agent: AgentSpec;
  readonly parameters: Readonly<Record<string, string>>;
  readonly operations: OperationsConfig;
  readonly meta: MetaConfig;
  readonly template?: ResourceId;
  /** What it takes of the capacity of its node. */
  readonly uses?: Readonly<Record<string, number>>;
  /** Settings that apply under a condition; the first match wins. */
  readonly variants?: readonly VariantConfig[];
  /** The resource is a machine that becomes a node of the cluster. */
  readonly guest?: GuestConfig;
  /** The resource inside which it lives. */
  readonly inside?: ResourceId;
}

/** A template for other resources. It never runs itself. */
export type TemplateConfig = Pick<
  PrimitiveConfig,
  'agent' | 'parameters' | 'operations' | 'meta' | 'uses'
>;

export interface VariantConfig {
  readonly when: Condition;
  readonly parameters: Readonly<Record<string, string>>;
  readonly meta: MetaConfig;
}

export interface GuestConfig extends Omit<Complete<typeof guestSettings>, 'node'> {
  readonly node: NodeId;
}

/** Members run together on one node, start in this order and stop in the reverse one. */
export interface GroupConfig extends Complete<typeof groupSettings> {
  readonly kind: 'group';
  readonly id: ResourceId;
  readonly members: readonly PrimitiveConfig[];
  readonly meta: MetaConfig;
  readonly variants?: readonly VariantConfig[];
  /** The resource inside which all of it lives. */
  readonly inside?: ResourceId;
}

/** Copies of a primitive or group on many nodes. */
export interface CloneConfig extends Omit<Complete<typeof cloneSettings>, Promotion> {
  readonly kind: 'clone';
  readonly id: ResourceId;
  readonly of: PrimitiveConfig | GroupConfig;
  readonly meta: MetaConfig;
  readonly variants?: readonly VariantConfig[];
  /** Some of the copies are promoted; undefined: all are alike. */
  readonly promotable?: PromotableConfig;
}

type Promotion = 'promotable' | 'promotedMax' | 'promotedMaxPerNode';

export interface PromotableConfig {
  /** Promoted copies in all. */
  readonly max: number;
  readonly maxPerNode: number;
}

/** Containers, each with an address and storage of its own, and a resource inside. */
export interface BundleConfig extends Complete<typeof bundleSettings> {
  readonly kind: 'bundle';
  readonly id: ResourceId;
  readonly of: PrimitiveConfig | undefined;
  readonly meta: MetaConfig;
  readonly variants?: readonly VariantConfig[];
}

export type BundleNetwork = BundleConfig['network'];
export type BundleMount = BundleConfig['storage'][number];

export interface OperationsConfig extends WrittenDefaults {
  readonly startTimeoutMs: number;
  readonly stopTimeoutMs: number;
  /** Recurring checks; the first one's timeout bounds probes too. */
  readonly monitors: readonly MonitorConfig[];
  readonly promoteTimeoutMs?: number;
  readonly demoteTimeoutMs?: number;
  readonly migrateTimeoutMs?: number;
  /** Not there: `NOTIFY_TIMEOUT_MS`. */
  readonly notifyTimeoutMs?: number;
  /** What a failure of that operation leads to; not there: `restart`, and for a stop fencing. */
  readonly onFail?: Readonly<Partial<Record<OperationWord, OnFail>>>;
}

/** Time that a copy of a clone has for a notification, where the configuration gives none. */
export const NOTIFY_TIMEOUT_MS = 20_000;

export type OperationWord = 'start' | 'stop' | 'promote' | 'demote' | 'migrate' | 'probe';

export type MonitorConfig = Complete<typeof monitorSettings>;
export type OnFail = NonNullable<MonitorConfig['onFail']>;
export type RoleWord = NonNullable<MonitorConfig['role']>;

/** The settings that are written for a resource. The others come from its group or clone, then from the defaults. */
export interface MetaConfig extends Omit<Given<typeof resourceSettings>, Switches> {
  readonly targetRole?: RoleWord | undefined;
}

export type Needs = NonNullable<MetaConfig['needs']>;

/** Both are `targetRole` in the configuration. */
type Switches = 'stopped' | 'promoted';

/** The settings of a resource, wherever they are written. */
export interface Settings extends Omit<Complete<typeof resourceSettings>, Switches> {
  readonly targetRole: RoleWord;
}

/** The settings of a resource if nothing is written; its stickiness is an option of the cluster. */
export const defaultSettings: Settings = {
  targetRole: 'started',
  ...complete(resourceSettings, {}),
};

/** A resource without settings. */
export const defaultMeta: MetaConfig = {};

/** Defaults for settings that are not written; the first one that has a value wins. */
export interface DefaultsConfig {
  readonly resources: readonly ResourceDefaults[];
  readonly operations: readonly OperationDefaults[];
}

export interface ResourceDefaults {
  readonly when?: Condition;
  readonly meta: MetaConfig;
}

export interface OperationDefaults {
  readonly when?: Condition;
  readonly timeoutMs?: number;
  readonly onFail?: OnFail;
}

/** A score of this size (or more) is absolute; sums are capped at it. */
export const INFINITY_SCORE = 1_000_000;

export type Rule =
  | LocationRule
  | ConditionRule
  | OnlyRule
  | ColocationRule
  | ColocationSetsRule
  | OrderRule
  | OrderSetsRule
  | TicketRule;

/** What the rules on places share. The resource may be a tag or template, as in every rule. */
interface PlaceRule {
  readonly id: string;
  readonly resource: ResourceId;
  /** The rule holds only in that role; not there: in any. */
  readonly role?: RoleWord;
  /** never: the resource is not probed there. exclusive: it is probed only there, and runs nowhere else. */
  readonly probe?: 'never' | 'exclusive';
  /** The rule ends by itself at this wall-clock time (ms since 1970), e.g. a ban with a lifetime. */
  readonly untilMs?: number;
}

/** Where a resource would or must (not) run. */
export interface LocationRule extends PlaceRule {
  readonly kind: 'location';
  readonly node: NodeId;
  /** Positive: prefer; negative: avoid; ±1000000: only or never. */
  readonly score: number;
}

/** The same for all nodes for which a condition holds. */
export interface ConditionRule extends PlaceRule {
  readonly kind: 'condition';
  readonly when: Condition;
  /** The attribute's value is the score. Where the node lacks it, that is a `never`. */
  readonly score: number | { readonly attribute: string };
}

/** Nowhere but there. */
export interface OnlyRule extends PlaceRule {
  readonly kind: 'only';
  readonly nodes: readonly NodeId[];
  /** Where it holds is allowed as well; not there: the nodes alone count. */
  readonly when?: Condition;
}

/** The dependent is placed with (positive) or apart from (negative) the primary. */
export interface ColocationRule {
  readonly kind: 'colocation';
  readonly id: string;
  readonly dependent: ResourceId;
  readonly primary: ResourceId;
  readonly score: number;
  readonly dependentRole?: RoleWord;
  readonly primaryRole?: RoleWord;
  /** Together or apart by the value of this attribute of their nodes, such as a rack. */
  readonly by?: string;
  /** Whether the dependent has a say in where the primary runs; not there: as critical as it is. */
  readonly influence?: boolean;
}

export interface ResourceSetConfig {
  readonly resources: readonly ResourceId[];
  /** False: the members do not wait for (or follow) each other. */
  readonly sequential?: boolean;
  /** Any: one of them is enough for what comes next. */
  readonly require?: 'all' | 'any';
  readonly role?: RoleWord;
  readonly action?: RuleAction;
  readonly score?: number;
}

export interface ColocationSetsRule
  extends Pick<ColocationRule, 'id' | 'score' | 'by' | 'influence'> {
  readonly kind: 'colocation-sets';
  readonly sets: readonly ResourceSetConfig[];
}

export type RuleAction = 'start' | 'stop' | 'promote' | 'demote';

/** serialize: in any order, and never at the same time. */
export type OrderStrength = 'mandatory' | 'optional' | 'serialize';

/** `first` starts before `then`; if symmetrical, `then` stops before `first`. */
export interface OrderRule {
  readonly kind: 'order';
  readonly id: string;
  readonly first: ResourceId;
  readonly then: ResourceId;
  readonly strength: OrderStrength;
  readonly symmetrical: boolean;
  readonly firstAction?: RuleAction;
  readonly thenAction?: RuleAction;
  /** False, only in a rule that is not symmetrical: if both stop anyway, `then` stops first. Since feature level 15. */
  readonly restart?: false | undefined;
  /** Any: one copy of the first is enough. */
  readonly require?: 'all' | 'any';
}

export interface OrderSetsRule extends Pick<OrderRule, 'id' | 'strength' | 'symmetrical'> {
  readonly kind: 'order-sets';
  readonly sets: readonly ResourceSetConfig[];
}

/** Runs (or has the role) only while the cluster holds the ticket. */
export interface TicketRule {
  readonly kind: 'ticket';
  readonly id: string;
  readonly ticket: string;
  readonly resources: readonly { readonly resource: ResourceId; readonly role?: RoleWord }[];
  /** The effect of a revoked ticket on running resources; by default stop, or demote for a promoted role. */
  readonly onLoss?: 'stop' | 'demote' | 'fence' | 'freeze';
}
