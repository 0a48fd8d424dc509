import type { CloneShape } from './clone-shape.ts';
import type { ClusterConfig, PrimitiveConfig } from './config.ts';
import type { ResourceId } from './ids.ts';
import { kindOf } from './kinds/kinds.ts';
import { settingsOf } from './resource-settings.ts';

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
