import { setTimeout as pause } from 'node:timers/promises';
import type { TestCluster } from '../e2e/cluster.ts';
import { benchCluster, conditions, untilSteady } from './bench-cluster.ts';
import { measurement } from './measurement.ts';
import {
  memoryAloneKb,
  type NodeProcess,
  processesOf,
  tickMs,
  unitProcessesOf,
} from './node-processes.ts';
import type { BenchOptions, Profile, WebAgent } from './options.ts';

/** What was busy at the start settles in this time. */
const settleMs = 10_000;

/** Memory and idle processor time of what runs on each node. */
export async function footprint(options: BenchOptions): Promise<void> {
  for (const profile of options.profiles) {
    for (const agent of options.agents) {
      const cluster = await benchCluster(profile, agent);
      try {
        await untilSteady(cluster);
        await pause(settleMs);
        await measure(cluster, profile, agent, options);
      } finally {
        await cluster.down();
      }
    }
  }
}

/** Hosts made of namespaces share the pages of one Node.js. On booted machines the memory is that of a node alone. */
async function measure(
  cluster: TestCluster,
  profile: Profile,
  agent: WebAgent,
  options: BenchOptions,
): Promise<void> {
  const where = conditions(profile, agent);
  const isBooted = agent !== 'process';
  const { hosts } = cluster.lab;
  const active = await cluster.activeHost();
  const leader = await cluster.leader();
  options.progress(`${where} · idle for ${options.seconds} s`);
  const look = (): Promise<(readonly NodeProcess[])[]> =>
    Promise.all(hosts.map(isBooted ? unitProcessesOf : processesOf));
  const before = await look();
  const began = performance.now();
  await pause(options.seconds * 1000);
  const after = await look();
  const percents = (performance.now() - began) / 100;
  const report = (metric: string, unit: string, samples: readonly number[], most: number): void => {
    const title = (of: string) => ({ name: 'footprint', metric: `${of} (${where})`, unit });
    const ofActive = samples.filter((_, at) => hosts[at] === active);
    const target = { medianMost: most };
    options.report(measurement(title(`${metric} of a node`), samples, target));
    if (!isBooted) return;
    options.report(measurement(title(`${metric} of the node with the service`), ofActive, target));
  };
  const kilobytes = await Promise.all(
    hosts.map((host, at) =>
      isBooted ? memoryAloneKb(host, after[at] ?? []) : sum(after[at] ?? [], ({ pssKb }) => pssKb),
    ),
  );
  const megabytes = kilobytes.map((kb) => kb / 1024);
  report('memory', 'MB', megabytes, isBooted ? 110 : 80);
  const used = after.map((processes, at) => {
    const ticks = sum(processes, (found) => found.ticks) - sum(before[at] ?? [], (p) => p.ticks);
    return (ticks * tickMs) / percents;
  });
  report('idle processor time', '% of a core', used, 1);
  for (const [at, host] of hosts.entries()) {
    const roles = `${host === leader ? ', leader' : ''}${host === active ? ', service' : ''}`;
    const details = describe(before[at] ?? [], after[at] ?? [], percents);
    options.progress(`${host.name}${roles}: ${details}`);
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
