import type { Document } from 'yaml';
import { inRankOrder, type Ranked } from '../../base/ranked.ts';
import * as registry from '../../features/configs.ts';
import type { ClusterConfig, ResourceConfig, Rule } from '../config.ts';
import type { Settings } from '../settings/setting.ts';
import type { Findings, Path, Place } from './findings.ts';
import type { Plain } from './plain.ts';
import type { LateProblem } from './problem-at.ts';
import type { ConfigUse } from './read-config.ts';
import type { ResourceNames } from './read-resources.ts';
import type { Shape } from './shape-parts.ts';

/**
 * The part of a feature in the configuration file. The feature exports it from its `config.ts`, adds its fields to
 * `ClusterConfig` with `declare module`, and imports only types from this file.
 */
export interface FeatureConfig extends Ranked {
  readonly keys: readonly FeatureKey[];
  /** Reads its keys and reports their errors. The result is a part of the configuration. */
  read?(file: Plain, around: ReadAround, root: Place): Partial<ClusterConfig>;
  /** Reports the errors that only the whole configuration shows. */
  check?(config: ClusterConfig, root: Place): void;
  /** The feature's keys as they are written, without default values. */
  write?(config: ClusterConfig): Plain;
  /** Like `read`, but before all else is read: for a feature that adds resources and rules to the file. */
  expand?(file: Plain, root: Place): Expanded;
  /** Present if `expand` replaces entries of `resources` by several resources. */
  readonly compounds?: Compounds;
  /** Reports what is valid, but probably not meant. */
  remark?(config: ClusterConfig, findings: Findings): void;
  /** Like `remark`, for what every command that changes the configuration must also warn of. */
  hazards?(config: ClusterConfig): readonly LateProblem[];
  /** Its checks in words, for `config check`. */
  checkSentences?(config: ClusterConfig): readonly string[];
  /** The values in a file that came with a later feature level than their keys. */
  newerValues?(file: unknown): readonly NewerValue[];
  /**
   * Its settings that keep a behaviour which their feature level ends, as paths with dots. A cluster accepts them as soon as
   * all its nodes can read them, so that they can be there before the level rises.
   */
  readonly earlySettings?: readonly string[];
  /** The time zones that it names; each node must know them. */
  timeZones?(config: ClusterConfig): readonly NamedTimeZone[];
  /** The places that hold names of nodes; `*` stands for every key of a map. */
  readonly nodePlaces?: readonly (readonly string[])[];
  /** Removes a deleted resource from its keys. Returns descriptions of the parts that go with it. */
  forgetResource?(document: Document, name: string): readonly string[];
}

/** Resources that are one entry of `resources` in the file, and several resources and rules in the configuration. */
export interface Compounds {
  /** The keys of `with` whose values may be more than a text. */
  readonly parameters: Shape;
  /** The inverse of `expand`: the resources as they are written. */
  folded(config: ClusterConfig): readonly ResourceConfig[];
  /** The names of the rules that they make. */
  rules(config: ClusterConfig): readonly string[];
  /** The other resources of an entry, which rules may name. */
  parts(document: Document, name: string): readonly string[];
  /** The place in the file from which this place of a part is made; undefined: it is of no part. */
  writtenAt(document: Document, path: Path): Path | undefined;
}

export type FeatureKey = NamedKey | ServiceKey;

interface CommonKey {
  /** A top-level key of the file, and the field of the configuration with its value. */
  readonly key: keyof ClusterConfig;
  /** The feature level from which every node can read it; absent: it is in the first release. */
  readonly level?: number;
  /** The names of the resources and rules that the key makes as a whole; they are not written into the file. */
  makes?(config: ClusterConfig): readonly string[];
}

/** A key with a map of named things, such as `tasks:`. */
export interface NamedKey extends CommonKey {
  readonly kind: 'named';
  /** The word for one of them: `task`. */
  readonly each: string;
  readonly shape: Shape;
  readonly required?: readonly string[];
  /** Present if each of them consists of resources. Commands stop and delete it like a resource of its name. */
  readonly consistsOf?: {
    /** The names of all these resources and of their rules; they are not written into the file. */
    names(config: ClusterConfig): ReadonlySet<string>;
    /** The other resources of one of them, which rules may name. */
    parts(document: Document, name: string): readonly string[];
  };
  /** The temporary setting of one of them, which `apply` keeps; undefined: it has none. */
  temporary?(name: string, body: Plain): TemporaryKeys | undefined;
}

/** A key that switches a service of the whole cluster on, such as `discovery:`. Its settings are options: `discovery.domain`. */
export interface ServiceKey extends CommonKey {
  readonly kind: 'service';
  readonly settings: Settings;
  /** The setting that `holdfast set` names to switch it on with its defaults. */
  readonly mainSetting: string;
}

/** The parts of the file that are read before the features. */
export interface ReadAround {
  readonly use: ConfigUse;
  readonly names: ResourceNames;
  readonly resources: readonly ResourceConfig[];
  readonly rules: readonly Rule[];
}

export interface Expanded {
  readonly file: Plain;
  readonly config: Partial<ClusterConfig>;
}

/** A key or a value of a file, and the feature level from which every node can read it. */
export interface NewerValue {
  readonly path: Path;
  readonly level: number;
}

export interface NamedTimeZone {
  readonly path: Path;
  readonly timeZone: string;
}

export interface TemporaryKeys {
  readonly keys: readonly string[];
  /** The setting in words. */
  readonly text: string;
  /** The command that ends it, without `holdfast`. */
  readonly end: string;
}

export const featureConfigs: readonly FeatureConfig[] = inRankOrder<FeatureConfig>(registry);

export const featureKeys: readonly FeatureKey[] = featureConfigs.flatMap(({ keys }) => keys);
export const namedKeys: readonly NamedKey[] = featureKeys.filter((key) => key.kind === 'named');
export const serviceKeys: readonly ServiceKey[] = featureKeys.filter(
  (key) => key.kind === 'service',
);

/** The keys whose entries commands treat like resources. */
export const resourceLikeKeys: readonly string[] = namedKeys
  .filter(({ consistsOf }) => consistsOf !== undefined)
  .map(({ key }) => key);

export const compounds: readonly Compounds[] = featureConfigs.flatMap((it) => it.compounds ?? []);

/** The resources as the file has them. */
export function writtenResources(config: ClusterConfig): readonly ResourceConfig[] {
  return compounds.reduce((resources, it) => it.folded({ ...config, resources }), config.resources);
}

export function writtenPath(document: Document, path: Path): Path {
  return compounds.reduce((at, it) => it.writtenAt(document, at) ?? at, path);
}

/** The names of the resources and rules that features make, each with the word for its maker: `farm`. */
export function madeNames(config: ClusterConfig): ReadonlyMap<string, string> {
  return new Map([
    ...compounds.flatMap((it) => it.rules(config).map((name) => [name, 'resource'] as const)),
    ...namedKeys.flatMap(({ each, consistsOf }) =>
      [...(consistsOf?.names(config) ?? [])].map((name) => [name, each] as const),
    ),
    ...featureKeys.flatMap(({ key, makes }) =>
      (makes?.(config) ?? []).map((name) => [name, `key \`${key}\``] as const),
    ),
  ]);
}
