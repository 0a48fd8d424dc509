import { cloneShapeOf, isBound } from '../clone-shape.ts';
import { type ClusterConfig, defaultOptions } from '../config.ts';
import { type InstanceId, primitiveOf, type ResourceId } from '../ids.ts';
import { isOnlyDemoted } from '../lease-lost.ts';
import { settingsOf } from '../resource-settings.ts';
import { primitiveById } from '../resources.ts';

/** The feature level from which the cluster waits for resources that are costly to restart. */
export const PATIENCE_LEVEL = 18;
/** The longest wait for a node, unless a longer one is written. */
const NODE_MAX_MS = 5000;

/** How long the cluster waits for a fault to pass before it stops a resource. */
export interface Patience {
  readonly ms: number;
  readonly resource: ResourceId;
  readonly why: 'written' | 'promoted';
}

/** An instance that a node runs or starts. */
export interface Held {
  readonly instance: InstanceId;
  readonly isPromoted: boolean;
}

/** The longest wait for a silent node that has these instances. */
export function patienceWithNode(
  config: ClusterConfig,
  held: readonly Held[],
): Patience | undefined {
  const { detectMinMs, detectMaxMs } = config.options;
  const all = held.flatMap(({ instance, isPromoted }): readonly Patience[] => {
    const resource = primitiveOf(instance);
    const { patienceMs, overlap } = settingsOf(config, resource);
    if ((patienceMs === undefined && !isPromoted) || overlap === 'allowed') return [];
    const primitive = primitiveById(config, resource);
    const shape = cloneShapeOf(config, resource);
    if (primitive === undefined || !isBound(instance, shape)) return [];
    if (!isPromoted && isOnlyDemoted(config, primitive, shape)) return [];
    if (patienceMs !== undefined) return [{ ms: patienceMs, resource, why: 'written' }];
    if (detectMinMs !== defaultOptions.detectMinMs) return [];
    return [{ ms: Math.min(NODE_MAX_MS, detectMaxMs), resource, why: 'promoted' }];
  });
  return all.filter(({ ms }) => ms > 0).toSorted((a, b) => b.ms - a.ms)[0];
}
