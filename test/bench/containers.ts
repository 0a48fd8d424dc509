import { TestCluster } from '../e2e/cluster.ts';
import { exampleConfig, exampleHosts } from '../e2e/services/example.ts';
import { installPodman, killContainer } from '../e2e/services/podman.ts';
import type { Host } from '../lab/host.ts';
import { gapAfter } from '../lab/observation.ts';
import { moveSite, untilSteady } from './bench-cluster.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';

const address = '10.77.0.100';

/** The example, and the same without a network of its own, whose setup takes most of podman's time. */
const networks: Readonly<Record<string, (config: string) => string>> = {
  'published port': (config) => config,
  'network of the host': (config) => config.replace(/ports: .*/, 'network: host'),
};

/** How long a client gets no answer from `examples/container`, when it is killed and when it moves. */
export async function containers({ runs, report }: BenchOptions): Promise<void> {
  const cluster = await TestCluster.up({
    name: `podman${process.pid % 1_000_000}`,
    hosts: exampleHosts,
    config: 'cluster: web\n',
    prepare: (host) => installPodman(host, true),
  });
  try {
    for (const [network, edit] of Object.entries(networks)) {
      await cluster.configure(edit(exampleConfig('container')));
      const samples = { killed: [] as number[], moved: [] as number[] };
      for (let run = 0; run < runs; run += 1) {
        samples.killed.push(await gapOf(cluster, (active) => kill(cluster, active)));
        const other = (active: Host): Host | undefined => cluster.hosts.find((it) => it !== active);
        samples.moved.push(await gapOf(cluster, (active) => moveSite(cluster, other(active))));
      }
      const title = (what: string) =>
        ({ name: 'containers', metric: `${what} (${network})`, unit: 'ms' }) as const;
      report(measurement(title('container killed'), samples.killed, { medianMost: 500 }));
      report(measurement(title('planned move'), samples.moved, { medianMost: 1000 }));
    }
  } finally {
    await cluster.down();
  }
}

async function kill(cluster: TestCluster, active: Host): Promise<void> {
  const since = await cluster.lastEvent();
  await killContainer(active);
  await cluster.untilEvent(({ what }) => what.kind === 'failed', since);
}

/** @param fault resolves when the former container does not answer any more */
async function gapOf(
  cluster: TestCluster,
  fault: (active: Host) => Promise<void>,
): Promise<number> {
  await untilSteady(cluster);
  const active = await cluster.activeHost();
  // The default of 200 ms would add to a gap in which packets are dropped.
  const observer = await cluster.lab.observe({ address, connectTimeoutMs: 30 });
  await observer.waitForAnswer({ from: active.name });
  await observer.mark('fault');
  await fault(active);
  await observer.waitForAnswer();
  return gapAfter(await observer.stop(), 'fault')?.durationMs ?? 0;
}
