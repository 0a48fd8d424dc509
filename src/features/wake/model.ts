import type { ClusterConfig } from '../../model/config.ts';
import { WAKE_LEVEL } from '../../model/levels.ts';

export function wakesClients(config: ClusterConfig | undefined, level: number): boolean {
  return level >= WAKE_LEVEL && config !== undefined && config.options.wakeClients !== false;
}
