import { floatingIp, TestCluster } from '../e2e/cluster.ts';
import {
  attempt,
  installSite,
  siteConfig,
  sitePath,
  siteText,
  untilReady,
} from '../e2e/files-cluster.ts';
import type { Host } from '../lab/host.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';

/** With the default settings, on the pair of README: how soon a broken standby is shown, and what a push costs. */
export async function files(options: BenchOptions): Promise<void> {
  const config = siteConfig('paths: [/etc/nginx], test: nginx -t');
  const name = `files${process.pid % 1_000_000}`;
  const cluster = await TestCluster.up({ name, hosts: 2, config, prepare: installSite });
  const shown: number[] = [];
  const took: number[] = [];
  const failed: number[] = [];
  try {
    const active = await cluster.activeHost('ip');
    const standby = cluster.hosts.find((host) => host !== active) ?? active;
    for (let run = 0; run < options.runs; run += 1) {
      await untilReady(cluster);
      shown.push(await untilShown(cluster, standby));
      await active.writeFile(sitePath, siteText(`run ${run}`));
      const observer = await cluster.lab.observe({ address: floatingIp });
      await observer.waitForAnswer({ from: active.name });
      const begin = performance.now();
      const { exitCode, stderr } = await attempt(active, 'files', 'push', 'web', '--overwrite');
      took.push(Math.round(performance.now() - begin));
      const { failures, polls } = await observer.stop();
      if (exitCode !== 0) throw new Error(stderr);
      failed.push(Object.values(failures).reduce((sum, count) => sum + count, 0));
      options.progress(
        `${run + 1}/${options.runs}: shown after ${shown.at(-1)} ms; ${failed.at(-1)} of ${polls} requests failed`,
      );
    }
  } finally {
    await cluster.down();
  }
  const of = (metric: string, unit: string) => ({ name: 'files', metric, unit });
  options.report(measurement(of('broken standby to status', 'ms'), shown, { maxMost: 60_000 }));
  options.report(measurement(of('push, with two reloads', 'ms'), took));
  options.report(measurement(of('failed requests in a push', 'requests'), failed, { maxMost: 0 }));
}

async function untilShown(cluster: TestCluster, standby: Host): Promise<number> {
  await standby.writeFile(sitePath, 'server { lisen 80; }\n');
  const begin = performance.now();
  await cluster.until('the standby is named', ({ fileFindings = [] }) =>
    fileFindings.some(({ code }) => code === 'files-test-fails'),
  );
  return Math.round(performance.now() - begin);
}
