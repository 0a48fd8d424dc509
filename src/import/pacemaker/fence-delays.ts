import { type ClusterConfig, defaultOptions } from '../../model/config.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import { clusterSettings } from '../../model/settings/cluster.ts';
import type { PairSets } from './pairs.ts';
import type { Source } from './source.ts';
import { allowedMs, readDuration } from './times.ts';

/** Parameters by which Pacemaker or the agent waits before it fences. */
export const delayPattern: RegExp = /^(?:pcmk_delay_.*|delay)$/;

/**
 * Pacemaker delays fencing so that two nodes do not fence each other simultaneously. In the two-node mode
 * `two-node-delay` does that; otherwise only a majority fences. `original`: with the fence devices as resources.
 */
export function withFenceDelays(
  config: ClusterConfig,
  original: ClusterConfig,
  options: PairSets,
  { index, notes }: Source,
): ClusterConfig {
  const { twoNode } = config.options;
  const unneeded =
    'is needed in the two-node mode only, as `two-node-delay`: in other clusters only a majority fences';
  const name = 'priority-fencing-delay';
  const byPriority = options.always[name];
  const priorityMs = readDuration(byPriority) ?? 0;
  if (byPriority !== undefined) {
    const line = options.lines.get(name);
    const text = `${name}=${byPriority}`;
    if (twoNode) notes.at(undefined, 'options', 'two-node-delay').line(line).adapted(`was ${text}`);
    else notes.at(undefined, 'options').line(line).leftOut(`${text} ${unneeded}`);
  }
  const devices = new Set(config.fencing?.devices.map(({ id }) => id));
  const fixedMs: number[] = [];
  for (const { id, parameters } of allPrimitives(original)) {
    if (!devices.has(id)) continue;
    const place = notes.at(index.get(id), 'fencing', 'devices', id);
    for (const [parameter, value] of Object.entries(parameters)) {
      if (!delayPattern.test(parameter)) continue;
      const text = `${parameter}=${value}`;
      if (!twoNode) place.leftOut(`${text} ${unneeded}`);
      else if (parameter === 'pcmk_delay_max') {
        place.leftOut(
          `${text}: instead of a random delay, the node that runs less waits for \`two-node-delay\``,
        );
      } else {
        fixedMs.push(longestMs(value));
        place.adapted(
          `${text} is \`two-node-delay\` in the options: the node that runs less waits; \`priority\` of resources says which one that is`,
        );
      }
    }
  }
  const ms = priorityMs > 0 ? priorityMs : Math.max(defaultOptions.twoNodeDelayMs, ...fixedMs);
  const twoNodeDelayMs = allowedMs(clusterSettings.twoNodeDelayMs, ms);
  return twoNode ? { ...config, options: { ...config.options, twoNodeDelayMs } } : config;
}

/** The longest delay in one time for all nodes, or in `node1:0s;node2:5s`. */
function longestMs(text: string): number {
  const times = text.split(/[;\s]+/).map((part) => part.slice(part.indexOf(':') + 1));
  return Math.max(...times.map((time) => readDuration(time) ?? 0));
}
