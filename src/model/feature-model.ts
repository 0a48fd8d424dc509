import { inRankOrder, type Ranked } from '../base/ranked.ts';
import * as registry from '../features/models.ts';
import type { ClusterConfig, PrimitiveConfig, Settings } from './config.ts';
import type { NodeId, ResourceId } from './ids.ts';
import type { DataConfig, DataFacts } from './local-data/data-facts.ts';
import type { Snapshot } from './plan.ts';
import type { RaiseEffect } from './raise-effects.ts';
import type { DeclaredNeed, HostUse } from './readiness/host-needs.ts';
import type { Reason } from './reason.ts';
import type { ClusterStatus, UnfitCause } from './status.ts';

/**
 * What the configuration of a feature means for the rest. It is apart from `FeatureConfig`, because the agent and
 * `holdfast status` need it and do not load the reader. The feature exports it from its `model.ts`.
 */
export interface FeatureModel extends Ranked {
  /** Its own fields of the configuration after a resource was stopped or started. */
  readonly switched?: (
    config: ClusterConfig,
    resource: string,
    stopped: boolean,
  ) => Partial<ClusterConfig> | undefined;
  /** The configuration with the resources and rules that follow from the state, in place of earlier ones. No file has them. */
  completed?(config: ClusterConfig, status: Partial<ClusterStatus>): ClusterConfig;
  /** The entry of the feature to which a resource belongs, so that commands cannot change the resource alone. */
  ownerOf?(config: ClusterConfig, resource: string): ResourceOwner | undefined;
  /** The setting for which a rule about this resource stands, such as `farms.web.on`. Such a rule cannot be deleted. */
  settingOfRule?(id: string, resource: string): string | undefined;
  /** The addresses with ports on which its resources listen. */
  ports?(config: ClusterConfig): readonly (readonly [ResourceId, readonly string[]])[];
  /** The `drain` of one of its floating addresses, in ms. */
  drainMs?(config: ClusterConfig, resource: ResourceId): number | undefined;
  /** Programs that one of its resources runs, beside that of its command. */
  programs?(config: ClusterConfig, resource: ResourceId): readonly string[];
  /** Programs that each node needs for this configuration. `cluster create --install` brings their packages. */
  tools?(config: Pick<ClusterConfig, 'resources'>): readonly string[];
  /** What it needs from a host on which a primitive may run: kernel settings, the firewall, programs. */
  hostNeeds?(use: HostUse): readonly DeclaredNeed[];
  /** The secrets that a support bundle must not contain. */
  secrets?(config: ClusterConfig): readonly FeatureSecrets[];
  /** Whether a text below these keys of an answer is a command line, or may be one. Read-only roles do not get it. */
  isCommandLine?(keys: readonly string[], text: string): boolean;
  /** The copies that must not be promoted on their nodes. */
  unpromotable?(snapshot: Snapshot): readonly Unpromotable[];
  /** The nodes on which its resources must not run at present. */
  bans?(snapshot: Snapshot, isTiedAway: TieTest): readonly Unpromotable[];
  /** Attributes of a node that only the scheduler sees, such as promotion scores. */
  attributes?(snapshot: Snapshot, node: NodeId): Readonly<Record<string, string>>;
  /** Whether an attribute only describes the present, so that it is not restored from a backup. */
  isPassingAttribute?(name: string): boolean;
  /** Its cloned primitives that prepare a node for this one. `return-after` counts from their start there. */
  standbys?(primitive: PrimitiveConfig, settings: Settings): readonly ResourceId[];
  /** Whether its part of the agent sets this attribute again after each join. */
  isRepeatedAttribute?(name: string): boolean;
  /** Whether nodes measure what this resource uses of their capacity. */
  hasMeasuredUses?(
    config: Pick<ClusterConfig, 'resources' | 'defaults'>,
    primitive: PrimitiveConfig,
  ): boolean;
  /** The configuration with those amounts in `uses`; the same object as long as they are the same. */
  withMeasuredUses?(config: ClusterConfig, status: ClusterStatus): ClusterConfig;
  /** The words for a cause that it has recorded, as a fragment that follows "because". */
  unfitReason?(cause: UnfitCause): string | undefined;
  /**
   * The directories that follow this primitive to other nodes by now. Data in or below them neither ties it to a node nor causes a
   * warning. The store asks this too, with its own state as `facts`, so a field must have the same name in both.
   */
  mirrored?(config: DataConfig, facts: DataFacts, resource: ResourceId): readonly string[];
  /** What the rise from the previous feature level to the present one changes in this cluster. */
  raiseEffects?(config: ClusterConfig, facts: ClusterStatus): readonly RaiseEffect[];
  /** Whether the cluster can ask this resource how far it is behind its primary. */
  reportsLag?(primitive: PrimitiveConfig): boolean;
}

/** Whether a resource cannot run on a node, because another one has its local data. */
export type TieTest = (resource: ResourceId, node: NodeId) => boolean;

export interface Unpromotable {
  readonly resource: ResourceId;
  readonly node: NodeId;
  readonly reason: Reason;
}

export interface ResourceOwner {
  /** The word for it: `farm`. */
  readonly kind: string;
  /** Its key in the file: `farms`. */
  readonly key: string;
  /** Undefined: the key as a whole makes the resource. */
  readonly name?: string | undefined;
}

export interface FeatureSecrets {
  readonly texts: readonly string[];
  /** Paths of files that hold one secret each. */
  readonly files: readonly string[];
  /** Their values are secrets if their names say so. */
  readonly parameters: Readonly<Record<string, string>>;
}

export const featureModels: readonly FeatureModel[] = inRankOrder<FeatureModel>(registry);

/** The setting of a feature for which a rule stands; undefined: people wrote the rule. */
export function settingOfRule(id: string, resource: string): string | undefined {
  return featureModels.flatMap((feature) => feature.settingOfRule?.(id, resource) ?? [])[0];
}

/** The directories that follow a primitive to other nodes. */
export function mirroredDirectories(
  config: DataConfig,
  facts: DataFacts,
  resource: ResourceId,
): readonly string[] {
  return featureModels.flatMap((feature) => feature.mirrored?.(config, facts, resource) ?? []);
}

/** The configuration as the log keeps it. With an empty status: as people have written it. */
export function completed(config: ClusterConfig, status: Partial<ClusterStatus>): ClusterConfig {
  return featureModels.reduce((it, feature) => feature.completed?.(it, status) ?? it, config);
}

/** The configuration with what nodes have measured in `uses`; the same object if there is nothing. */
export function withMeasuredUses(config: ClusterConfig, status: ClusterStatus): ClusterConfig {
  return featureModels.reduce(
    (it, feature) => feature.withMeasuredUses?.(it, status) ?? it,
    config,
  );
}
