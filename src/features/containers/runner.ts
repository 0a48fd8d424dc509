import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { FeatureRunner } from '../../runtime/resources/runner.ts';

export const featureRunner: FeatureRunner = {
  kind: 'container',
  reportsEnds: true,
  async load(around) {
    const { Containers } = await import('./host/containers.ts');
    return new Containers({ ...around, recordDirectory: recordsIn(around.runDirectory) });
  },
  // A container that the heart has killed while no agent ran must be removed also without an order.
  hasLeftovers: (runDirectory) => existsSync(recordsIn(runDirectory)),
  async lack(need, installHint) {
    return await (await import('./host/host-trouble.ts')).containerTrouble(need, installHint);
  },
  async download(definition, signal) {
    return await (await import('./host/download.ts')).downloadImage(definition, signal);
  },
  async keptLines(runDirectory, instance) {
    const { containerLogPath, readContainerLog } = await import('./host/log-file.ts');
    return readContainerLog(containerLogPath(runDirectory, instance));
  },
};

function recordsIn(runDirectory: string): string {
  return join(runDirectory, 'containers');
}
