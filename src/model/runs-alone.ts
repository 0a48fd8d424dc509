import type { ClusterConfig, Settings } from './config.ts';
import { type InstanceId, isExclusive, primitiveOf } from './ids.ts';
import { settingsOf } from './resource-settings.ts';
import { mayOverlap } from './takeover-needs.ts';
import { warmGroupOf } from './warm-standby.ts';

/**
 * Whether the node of a pair that has no vote may start an instance while the other one is silent.
 * `settings`: those of its resource, for callers that have them already.
 */
export function mayRunAlone(
  instance: InstanceId,
  config: ClusterConfig,
  level: number,
  settings: Settings = settingsOf(config, primitiveOf(instance)),
): boolean {
  // An address of a warm standby is of no use without its servers.
  const isCovered =
    isExclusive(instance) || warmGroupOf(config, primitiveOf(instance)) !== undefined;
  return isCovered && mayOverlap(settings, level);
}
