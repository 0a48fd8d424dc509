import { setTimeout as pause } from 'node:timers/promises';
import type { TestCluster } from '../e2e/cluster.ts';
import { benchCluster, untilSteady } from './bench-cluster.ts';
import { measurement } from './measurement.ts';
import { type NodeProcess, processesOf, tickMs } from './node-processes.ts';
import type { BenchOptions } from './options.ts';

const idleMs = 60_000;

/** Memory and idle processor time of what runs on each node. */
export async function footprint(options: BenchOptions): Promise<void> {
  for (const profile of options.profiles) {
    const cluster = await benchCluster(profile);
    try {
      await untilSteady(cluster);
      // What was busy at the start settles.
      await pause(10_000);
      await measure(cluster, profile, options);
    } finally {
      await cluster.down();
    }
  }
}

async function measure(
  cluster: TestCluster,
  profile: string,
  options: BenchOptions,
): Promise<void> {
  options.progress(`${profile} · idle for ${idleMs / 1000} s`);
  const { hosts } = cluster.lab;
  const before = await Promise.all(hosts.map(processesOf));
  const began = performance.now();
  await pause(idleMs);
  const after = await Promise.all(hosts.map(processesOf));
  const percents = (performance.now() - began) / 100;
  const report = (metric: string, unit: string, samples: readonly number[], most: number): void => {
    const title = { name: 'footprint', metric: `${metric} (${profile})`, unit };
    options.report(measurement(title, samples, { medianMost: most }));
  };
  const megabytes = after.map((processes) => sum(processes, ({ pssKb }) => pssKb) / 1024);
  report('memory of a node', 'MB', megabytes, 80);
  const used = after.map((processes, at) => {
    const ticks = sum(processes, (found) => found.ticks) - sum(before[at] ?? [], (p) => p.ticks);
    return (ticks * tickMs) / percents;
  });
  report('idle processor time of a node', '% of a core', used, 1);
  for (const [at, host] of hosts.entries()) {
    options.progress(`${host.name}: ${describe(before[at] ?? [], after[at] ?? [], percents)}`);
  }
}

/** Which process uses what, for whoever looks for the cause. */
function describe(
  before: readonly NodeProcess[],
  after: readonly NodeProcess[],
  percents: number,
): string {
  const parts = after.map(({ pid, name, pssKb, ticks }) => {
    const earlier = before.find((other) => other.pid === pid)?.ticks ?? 0;
    const percent = ((ticks - earlier) * tickMs) / percents;
    return `${name} ${(pssKb / 1024).toFixed(1)} MB ${percent.toFixed(2)} %`;
  });
  return parts.join(', ');
}

function sum(processes: readonly NodeProcess[], figure: (found: NodeProcess) => number): number {
  return processes.reduce((total, found) => total + figure(found), 0);
}
