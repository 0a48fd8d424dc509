import type { ClusterConfig, PrimitiveConfig } from '../config.ts';
import type { ResourceId } from '../ids.ts';
import { kindOf } from '../kinds/kinds.ts';
import { PAUSE_LEVEL } from '../levels.ts';
import type { CloneShape } from '../resources/clone-shape.ts';
import { settingsOf } from '../resources/resource-settings.ts';
import { isOptionWritten } from '../written.ts';
import type { Hazards } from './hazards.ts';

/**
 * Whether a resource continues without a lease although others of the cluster stop. It starts on another node only
 * after a proof that its node is off.
 */
export function isKept(config: ClusterConfig, resource: ResourceId): boolean {
  return (
    config.options.onLeaseLost !== 'keep' && settingsOf(config, resource).onLeaseLost === 'keep'
  );
}

/**
 * Whether the loss of a lease only demotes the copies of a clone, so that the others keep running. The setting of the
 * resource overrides that of the cluster.
 */
export function isOnlyDemoted(
  config: ClusterConfig,
  { id, agent }: Pick<PrimitiveConfig, 'id' | 'agent'>,
  shape: CloneShape | undefined,
): boolean {
  const { onLeaseLost } = config.options;
  if (onLeaseLost === 'keep' || !kindOf(agent).hasRoles) return false;
  if (shape === undefined || shape.promoted === 0 || shape.unique) return false;
  return (settingsOf(config, id).onLeaseLost ?? onLeaseLost) === 'demote';
}

/** Long enough for a spanning tree, and for the failover of a pair of switches. */
const PAUSE_MAX_MS = 120_000;

/** The option `on-lease-lost` as it acts. A stored configuration has `stop` in place of a missing one. */
export function leaseLostOption(
  config: Pick<ClusterConfig, 'options'>,
  level: number = 1,
): ClusterConfig['options']['onLeaseLost'] {
  const isDefault = level >= PAUSE_LEVEL && !isOptionWritten(config, 'onLeaseLost');
  return isDefault ? 'pause' : config.options.onLeaseLost;
}

/** `on-lease-lost` of a resource, if the configuration sets it for the resource or for the cluster. */
export function writtenLeaseLost(
  config: ClusterConfig,
  resource: ResourceId,
): ClusterConfig['options']['onLeaseLost'] | undefined {
  const usual = isOptionWritten(config, 'onLeaseLost') ? config.options.onLeaseLost : undefined;
  return usual === 'keep' ? usual : (settingsOf(config, resource).onLeaseLost ?? usual);
}

/** Whether a resource that needs the lease is only frozen at its end. A setting overrides the hazards. */
export function isOnlyPaused(
  config: ClusterConfig,
  resource: ResourceId,
  level: number,
  { stops }: Hazards = {},
): boolean {
  const written = writtenLeaseLost(config, resource);
  return written === undefined ? level >= PAUSE_LEVEL && stops === undefined : written === 'pause';
}

export function pauseMaxMsOf({ options }: Pick<ClusterConfig, 'options'>): number {
  return options.pauseMaxMs ?? PAUSE_MAX_MS;
}
