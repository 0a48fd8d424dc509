import type { ClusterConfig, Settings } from '../config.ts';
import { settingsOf } from './resource-settings.ts';
import { allPrimitives } from './resources.ts';

/** In this time a node that returns gets the connections from the other one. */
const CONNECTIONS_MS = 10_000;

/** The delay before a failback; 0: there is none. */
export function returnAfterMs({ returnAfterMs: written, keepConnections }: Settings): number {
  return written ?? (keepConnections === true ? CONNECTIONS_MS : 0);
}

/** Made once for each configuration, which never changes. */
const known = new WeakMap<ClusterConfig, boolean>();

export function delaysFailbacks(config: ClusterConfig): boolean {
  const found =
    known.get(config) ??
    allPrimitives(config).some(({ id }) => returnAfterMs(settingsOf(config, id)) > 0);
  known.set(config, found);
  return found;
}
