import { setTimeout as pause } from 'node:timers/promises';
import type { TaskStatus } from '../../src/features/tasks/model.ts';
import { holdfast, TestCluster } from '../e2e/cluster.ts';
import type { Host } from '../lab/host.ts';
import { defaultHostNames } from '../lab/topology.ts';
import { unfitCopies } from './fitness.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';
import { slurmController } from './slurm.ts';
import { manyTasks, manyTasksMetric } from './tasks/many-tasks.ts';

const name = 'tasks';
const HOSTS = 32;

const config = `cluster: bench
options: { loss-limit: 0 }
tasks:
  due: { run: "date +%s%3N", schedule: 10s }
  long: { run: "sleep 1000" }
`;

/** A quarter of the usual heartbeats: here all hosts share the processors of one machine. */
const manyConfig = `cluster: bench
options: { loss-limit: 0, detect: { min: 2s } }
`;

/** Commands on many nodes, from a due time to the start of its command, and after the failure of a node. */
export async function tasks(options: BenchOptions): Promise<void> {
  const { only } = options;
  const isWanted = (metric: string): boolean =>
    only.length === 0 || only.some((text) => metric.includes(text));
  if (isWanted('run on')) await runOnMany(options);
  if (isWanted('Slurm')) await slurmController(options);
  if (isWanted(manyTasksMetric)) await manyTasks(options);
  if (isWanted('second bad check')) await unfitCopies(options);
  if (!isWanted('due') && !isWanted('node fails')) return;
  const cluster = await TestCluster.up({ name: `bench${process.pid % 1_000_000}`, config });
  try {
    if (isWanted('due')) await startOfDue(cluster, options);
    if (isWanted('node fails')) await nextAfterFailure(cluster, options);
  } finally {
    await cluster.down();
  }
}

async function runOnMany({ runs, report, progress }: BenchOptions): Promise<void> {
  const hosts = defaultHostNames(HOSTS);
  progress(`${HOSTS} hosts form a cluster`);
  const cluster = await TestCluster.up({
    name: `many${process.pid % 1_000_000}`,
    hosts,
    joinAtOnce: 4,
    config: manyConfig,
  });
  try {
    const [first] = cluster.running;
    if (first === undefined) throw new Error('no host is on');
    const samples: number[] = [];
    for (let run = 0; run <= runs; run += 1) {
      const began = performance.now();
      const output = await holdfast(first, ['run', '--all', '--', 'true']);
      const tookMs = performance.now() - began;
      if (!output.includes('no output')) throw new Error(output);
      if (run > 0) samples.push(tookMs); // The first one loads what it needs on each host.
      await pause(500);
    }
    const metric = `holdfast run on ${HOSTS} nodes`;
    report(measurement({ name, metric, unit: 'ms' }, samples, { medianMost: 1000 }));
  } finally {
    await cluster.down();
  }
}

async function statusOf(cluster: TestCluster, task: string): Promise<TaskStatus | undefined> {
  const answer = await cluster.get('/v1/sections/tasks/list');
  const statuses = answer?.kind === 'section' ? (answer.value as readonly TaskStatus[]) : [];
  return statuses.find((status) => status.task === task);
}

/** The command prints when it began; all hosts share one clock. */
async function startOfDue(cluster: TestCluster, { runs, report }: BenchOptions): Promise<void> {
  const samples = new Map<number, number>();
  while (samples.size < runs) {
    await pause(1000);
    for (const { dueMs, reason, outcome } of (await statusOf(cluster, 'due'))?.ends ?? []) {
      if (outcome === 'done') samples.set(dueMs, Number(reason) - dueMs);
    }
  }
  const metric = 'due time until the command runs';
  report(measurement({ name, metric, unit: 'ms' }, [...samples.values()], { medianMost: 100 }));
}

async function nextAfterFailure(
  cluster: TestCluster,
  { runs, report }: BenchOptions,
): Promise<void> {
  const samples: number[] = [];
  for (let run = 0; run < runs; run += 1) {
    await cluster.untilCalm();
    await cluster.post('/v1/sections/tasks/run', { task: 'long' });
    const first = await begun(cluster, 1);
    await pause(6000); // After its start a heart promises nothing for a while (R8).
    const host = cluster.host(first.node);
    const failedAt = performance.now();
    await host.powerOff();
    await begun(cluster, 2);
    samples.push(performance.now() - failedAt);
    await cluster.post('/v1/sections/tasks/stop', { task: 'long' });
    await host.powerOn();
  }
  const metric = 'a node fails during a run, until the next one begins elsewhere';
  report(measurement({ name, metric, unit: 'ms' }, samples, { medianMost: 1200 }));
}

/** Waits until an attempt of `long` runs as a process. */
async function begun(cluster: TestCluster, attempt: number): Promise<{ readonly node: string }> {
  for (;;) {
    const run = (await statusOf(cluster, 'long'))?.run;
    const host: Host | undefined = cluster.running.find((item) => item.name === run?.node);
    if (run?.attempt === attempt && host !== undefined) {
      const { exitCode } = await host.exec(['pgrep', '-x', 'sleep']);
      if (exitCode === 0) return { node: host.name };
    }
    await pause(10);
  }
}
