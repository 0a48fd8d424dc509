import { DatabaseCluster } from '../e2e/services/database-cluster.ts';
import type { Host } from '../lab/host.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';

/** What ends a primary; the runs go through them in turn. */
const faults: readonly { readonly name: string; readonly act: (host: Host) => Promise<void> }[] = [
  {
    name: 'killed',
    act: async (host) => {
      await host.execOrThrow(['pkill', '-KILL', '-x', 'postgres']);
    },
  },
  { name: 'power-off', act: (host) => host.powerOff() },
];

/**
 * Failovers of the PostgreSQL of examples/postgresql-ocf, `--runs N` in all: from the fault to the first commit at the new
 * primary. Throws if a commit that was reported as done is lost, or two primaries took commits simultaneously.
 */
export async function database(options: BenchOptions): Promise<void> {
  const cluster = await DatabaseCluster.up(`pg${process.pid % 1_000_000}`);
  const samples = new Map<string, number[]>();
  try {
    await cluster.untilCommits(1);
    for (let run = 0; run < options.runs; run += 1) {
      const fault = faults[run % faults.length];
      if (fault === undefined) continue;
      const tookMs = await failOver(cluster, fault.act);
      options.progress(`${fault.name} · ${run + 1}/${options.runs}: ${tookMs} ms`);
      samples.set(fault.name, [...(samples.get(fault.name) ?? []), tookMs]);
    }
    const { commits, lost, doubled } = await cluster.verdict();
    if (lost.length > 0) throw new Error(`commits are lost: ${lost.join(', ')}`);
    if (doubled.length > 0) throw new Error(`two primaries: ${doubled.join(', ')}`);
    for (const [name, found] of samples) {
      options.report(
        measurement({ name: 'database', metric: `primary ${name}`, unit: 'ms' }, found),
      );
    }
    const title = { name: 'database', metric: 'commits reported as done', unit: '' };
    options.report(measurement(title, [commits]));
    const losses = { name: 'database', metric: 'of these, lost', unit: '' };
    options.report(measurement(losses, [lost.length], { maxMost: 0 }));
  } finally {
    await cluster.down();
  }
}

async function failOver(
  cluster: DatabaseCluster,
  act: (host: Host) => Promise<void>,
): Promise<number> {
  await cluster.untilSafe();
  const old = await cluster.primary();
  const begunMs = performance.now();
  await act(old);
  await cluster.primary(old);
  await cluster.untilCommits(1);
  const tookMs = Math.round(performance.now() - begunMs);
  if (old.state === 'off') await old.powerOn();
  await cluster.untilReplica(old);
  return tookMs;
}
