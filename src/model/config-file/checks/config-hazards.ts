import type { ClusterConfig } from '../../config.ts';
import { clusterSettings } from '../../settings/cluster.ts';
import { idleSettings } from '../../settings/setting.ts';
import { featureConfigs, writtenResources } from '../feature-config.ts';
import type { LateProblem } from '../problem-at.ts';
import { hostServices } from './host-services.ts';
import { idleKeys } from './idle-keys.ts';
import { missingShells } from './parameter-checks.ts';

/** What is valid and does not do what it seems to. Each message is clear without its path. */
export function configHazards(config: ClusterConfig): readonly LateProblem[] {
  const idle = idleSettings(clusterSettings, config.options);
  return [
    ...idle.map(({ key, message }) => ({ path: ['options', key], message, hint: 'remove it' })),
    ...idleKeys({ ...config, resources: writtenResources(config) }),
    ...hostServices(config),
    ...missingShells(config),
    ...featureConfigs.flatMap((feature) => feature.hazards?.(config) ?? []),
  ];
}

/** The same as warnings of a command, without those that `before` has too. */
export function hazardLines(config: ClusterConfig, before?: ClusterConfig): readonly string[] {
  const known = new Set(before && hazardLines(before));
  return configHazards(config)
    .map(({ message, hint }) => `${message}; ${hint}`)
    .filter((line) => !known.has(line));
}
