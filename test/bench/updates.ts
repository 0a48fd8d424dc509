import { brokenVersions, failedIn, UpdateFarm } from '../e2e/updates/update-farm.ts';
import { untilSteady } from './bench-cluster.ts';
import { measurement, type Target } from './measurement.ts';
import type { BenchOptions } from './options.ts';

/** Changes of three copies behind a farm: what its clients notice at 200 requests a second. */
export async function updates({ runs, only, progress, report }: BenchOptions): Promise<void> {
  const isWanted = (word: string): boolean => only.length === 0 || only.includes(word);
  const tell = (metric: string, unit: string, samples: readonly number[], target?: Target): void =>
    report(measurement({ name: 'updates', metric, unit }, samples, target));
  const farm = await UpdateFarm.up('rolling-b');
  try {
    for (const version of isWanted('broken') ? brokenVersions : []) {
      let backMs = 0;
      const seen = await farm.withClients(async () => {
        const end = await farm.breakWith(version);
        progress(end.error);
        backMs = end.backMs;
      });
      tell(`failed requests, version that ${version}`, 'requests', [failedIn(seen)], {
        maxMost: 0,
      });
      tell(`former version everywhere, after one that ${version}`, 'ms', [backMs], {
        maxMost: 30_000,
      });
    }
    if (isWanted('good')) {
      await farm.settleFor('1s');
      const seen = await farm.withClients(async () => {
        for (let run = 1; run <= runs; run += 1) {
          progress(`updates: ${run} of ${runs}`);
          await farm.update();
        }
      });
      progress(JSON.stringify({ requests: seen.requests, failures: seen.failures }));
      tell(`failed requests in ${runs} updates`, 'requests', [failedIn(seen)], { maxMost: 0 });
    }
    if (isWanted('power-off')) await withPowerOff(farm, progress, tell);
  } finally {
    await farm.cluster.down();
  }
}

/** The same host also loses its power without an update, which shows what the power-off itself costs. */
async function withPowerOff(
  farm: UpdateFarm,
  progress: BenchOptions['progress'],
  tell: (metric: string, unit: string, samples: readonly number[]) => void,
): Promise<void> {
  const { cluster } = farm;
  await untilSteady(cluster);
  const during = await farm.withClients(() => farm.updateWithPowerOff());
  await untilSteady(cluster);
  await farm.untilWhole();
  const lost = await farm.leadingHost();
  const alone = await farm.withClients(async () => {
    await lost.powerOff();
    await cluster.until('it is down', ({ facts, settled }) =>
      facts.members.some(({ presence }) => settled && presence === 'down'),
    );
  });
  progress(JSON.stringify({ during: during.failures, alone: alone.failures }));
  tell('failed requests, power-off of the leader in an update', 'requests', [failedIn(during)]);
  tell('failed requests, the same power-off alone', 'requests', [failedIn(alone)]);
}
