/** What the node of a running instance has found out about it that the configuration does not show (docs/dev/adr/0157). */

import type { InstanceId, NodeId } from '../ids.ts';
import { PortProtocol } from '../port-protocol.ts';

/** Each text is a reason that can follow "because". An instance without either can be paused. */
export interface Hazards {
  /** Why a pause is not safe, so that the end of the lease stops the instance. */
  readonly stops?: string | undefined;
  /** Why some of its work can continue after the end of the lease. */
  readonly outlives?: string | undefined;
}

/** The hazards of the present run of an instance, or of its last one. */
export interface InstanceHazards extends Hazards {
  readonly instance: InstanceId;
}

export interface HazardFacts {
  /** Only instances that have any. Since feature level 28. */
  readonly hazards?: readonly InstanceHazards[] | undefined;
}

/** The owner of an instance has found other hazards than the log has. */
export interface HazardsCommand extends InstanceHazards {
  readonly kind: 'hazards';
  readonly node: NodeId;
}

/** The host reports hazards to the agent's machine. There are no calls. */
export const hazardProtocol: PortProtocol<never, InstanceHazards> = new PortProtocol('pauses');

/** Made once for each list, which never changes. */
const known = new WeakMap<object, ReadonlyMap<string, Hazards>>();

/** `instance`: for a resource without copies, that is its own name. */
export function hazardsOf({ hazards }: HazardFacts, instance: string): Hazards {
  if (hazards === undefined) return {};
  const byName = known.get(hazards) ?? new Map(hazards.map((it) => [it.instance as string, it]));
  known.set(hazards, byName);
  return byName.get(instance) ?? {};
}

export function areSameHazards(a: Hazards, b: Hazards): boolean {
  return a.stops === b.stops && a.outlives === b.outlives;
}

/** The first reason of each kind. */
export function joinedHazards(all: readonly Hazards[]): Hazards {
  return {
    stops: all.find((it) => it.stops !== undefined)?.stops,
    outlives: all.find((it) => it.outlives !== undefined)?.outlives,
  };
}
