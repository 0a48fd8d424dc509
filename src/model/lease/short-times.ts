import type { ClusterConfig, ClusterOptions } from '../config.ts';
import type { ResourceId } from '../ids.ts';
import { settingsOf } from '../resources/resource-settings.ts';
import { allPrimitives } from '../resources/resources.ts';
import { mustRunOnce } from './outlasting.ts';

const SHORT_BELOW_MS = 100;

/** Whether a pause that is usual for a virtual machine can end a lease (docs/dev/adr/0130). */
export function hasShortTimes({ detectMinMs }: Pick<ClusterOptions, 'detectMinMs'>): boolean {
  return detectMinMs < SHORT_BELOW_MS;
}

/** The resources that such a pause would stop. */
export function stoppedByPause(
  config: Pick<ClusterConfig, 'resources' | 'defaults'>,
): readonly ResourceId[] {
  return allPrimitives(config)
    .map(({ id }) => id)
    .filter((id) => mustRunOnce(config, id) && settingsOf(config, id).overlap !== 'allowed');
}
