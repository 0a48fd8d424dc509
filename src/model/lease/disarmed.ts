import type { ClusterConfig } from '../config.ts';
import type { InstanceId, NodeId } from '../ids.ts';
import type { Sighting } from './outside.ts';

/**
 * The resources run outside the lease, so the cluster starts nothing (docs/dev/model/disarm.md).
 *
 *   armed --disarm--> on --arm--> ending --no node is unarmed--> armed
 */
export interface Disarmed {
  readonly phase: 'on' | 'ending';
  /** The index of the entry that began this phase. The reports of the nodes name it. */
  readonly index: number;
  /** The program that runs the resources meanwhile, such as `keepalived`. */
  readonly manager?: string | undefined;
  readonly reason?: string | undefined;
  readonly by: string;
  readonly sinceMs: number;
  /** The leader ends the phase `on` at this time. */
  readonly untilMs?: number | undefined;
  /** Members that have not yet released their resources. */
  readonly holding: readonly NodeId[];
  /** A1: nodes that may run something outside the lease of which the log does not know. */
  readonly unarmed: readonly NodeId[];
  /** Instances that their nodes could not release: they still end with the lease. */
  readonly unreleased?: readonly Unreleased[] | undefined;
}

export interface Unreleased {
  readonly instance: InstanceId;
  readonly node: NodeId;
  readonly reason: string;
}

interface OfMember {
  readonly node: NodeId;
  readonly incarnation: number;
}

export type DisarmCommand =
  | {
      readonly kind: 'disarm';
      readonly manager?: string | undefined;
      readonly reason?: string | undefined;
      readonly forMs?: number | undefined;
      readonly by: string;
    }
  /** `isDue`: only if the planned end has come, which a later `disarm` may have moved. */
  | { readonly kind: 'arm'; readonly isDue?: true | undefined; readonly by: string }
  | (OfMember & {
      readonly kind: 'released';
      readonly index: number;
      readonly unreleased: readonly Unreleased[];
    })
  /** A3: the heart is armed, and these are the results of probes that began in this phase. */
  | (OfMember & {
      readonly kind: 'armed';
      readonly index: number;
      readonly sightings: readonly Sighting[];
    })
  | (OfMember & { readonly kind: 'seen'; readonly sighting: Sighting })
  /** The leader's decisions about instances that were found running, under this version of the configuration. */
  | {
      readonly kind: 'judged';
      readonly ifVersion: number;
      readonly verdicts: readonly AdoptionVerdict[];
    }
  /** The instance is under the lease now, unless there is an `obstacle`. */
  | (OfMember & {
      readonly kind: 'adopted';
      readonly instance: InstanceId;
      readonly assignment: number;
      readonly obstacle?: string | undefined;
    });

/** An instance that was found running is adopted, or restarted because of an `obstacle`. */
export interface AdoptionVerdict extends OfMember {
  readonly instance: InstanceId;
  readonly obstacle?: string | undefined;
}

export type DisarmHappening =
  | { readonly kind: 'disarmed'; readonly by: string; readonly manager?: string | undefined }
  | { readonly kind: 'arming'; readonly by: string }
  | { readonly kind: 'armed' }
  | { readonly kind: 'adopted'; readonly instance: InstanceId; readonly node: NodeId };

export function disarmEventText(what: DisarmHappening): string {
  switch (what.kind) {
    case 'disarmed':
      return what.manager === undefined
        ? `${what.by} disarmed the cluster: no node stops its resources, and none takes them over`
        : `${what.by} left the resources to ${what.manager}: the cluster only watches`;
    case 'arming':
      return `${what.by} arms the cluster: it waits until all nodes have probed their resources`;
    case 'armed':
      return 'the cluster is armed: it starts, stops and recovers resources';
    case 'adopted':
      return `${what.instance} was taken over on ${what.node} without a restart`;
  }
}

const frozen = new WeakMap<ClusterConfig, ClusterConfig>();

/** The configuration by which a cluster acts: a disarmed one is in maintenance. */
export function actingConfig(config: ClusterConfig, disarmed: Disarmed | undefined): ClusterConfig {
  if (disarmed === undefined) return config;
  const known = frozen.get(config) ?? {
    ...config,
    options: { ...config.options, maintenance: true },
  };
  frozen.set(config, known);
  return known;
}
