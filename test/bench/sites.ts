import { setTimeout as pause } from 'node:timers/promises';
import { TestCluster, webConfig } from '../e2e/cluster.ts';
import type { Host } from '../lab/host.ts';
import { Cluster } from '../sim/support/cluster.ts';
import { leaderLossMs, moveLeader, readMs, writeMs } from '../sim/support/distances.ts';
import { SILENCE_MS } from '../sim/support/worker-drills.ts';
import { measurement, type Target } from './measurement.ts';
import type { BenchOptions } from './options.ts';
import { gapOfPowerOff } from './power-off-gap.ts';

type Say = (metric: string, unit: string, samples: readonly number[], target?: Target) => void;

const limits: readonly (readonly [roundTripMs: number, Target])[] = [
  [80, { medianMost: 1500, maxMost: 2000 }],
  [150, { medianMost: 2000, maxMost: 2500 }],
];

const parts: Readonly<Record<string, (say: Say, options: BenchOptions) => Promise<void> | void>> = {
  simulated,
  hosts,
};

/** One cluster with a node on each of three sites. `--only simulated` or `--only hosts` selects a part. */
export async function sites(options: BenchOptions): Promise<void> {
  const say: Say = (metric, unit, samples, target) =>
    options.report(measurement({ name: 'sites', metric, unit }, samples, target));
  for (const [name, part] of Object.entries(parts)) {
    if (options.only.length > 0 && !options.only.includes(name)) continue;
    options.progress(name);
    await part(say, options);
  }
}

function simulated(say: Say, { runs }: BenchOptions): void {
  for (const [roundTripMs, target] of limits) {
    const losses = Array.from({ length: 4 * runs }, (_, seed) =>
      leaderLossMs(
        new Cluster({ seed, nodes: 3, sites: { sizes: [1, 1, 1], roundTripMs } }).start(),
      ),
    );
    say(`simulated: loss of the leader at ${roundTripMs} ms`, 'ms', losses, target);
  }
  const five = new Cluster({ nodes: 5, sites: { sizes: [2, 2, 1], roundTripMs: 80 } }).start();
  const reads = five.simulation.hosts.map((host) => readMs(five, host));
  say('simulated: read on five nodes at 80 ms', 'ms', reads, { maxMost: 90 });
  const oneFar = new Cluster({
    nodes: 3,
    sites: { sizes: [1, 1, 1], roundTripMs: [5, 5, 95] },
  }).start();
  const near = oneFar.host(0);
  const far = oneFar.host(2);
  moveLeader(oneFar, far);
  say('simulated: write while the leader is on the far site', 'ms', [writeMs(oneFar, near)]);
  const began = oneFar.simulation.now;
  oneFar.simulation.waitFor(900_000, () => oneFar.status(near.index)?.raft.leader !== far.id, 1000);
  say('simulated: the leader is back after', 's', [(oneFar.simulation.now - began) / 1000], {
    maxMost: 600,
  });
  oneFar.run(2000);
  say('simulated: write on its site then', 'ms', [writeMs(oneFar, oneFar.leader())], {
    maxMost: 15,
  });
}

/** The client is near to all hosts, so it sees only the time of the cluster. */
async function hosts(say: Say, { runs }: BenchOptions): Promise<void> {
  const cluster = await TestCluster.up({
    name: `bench${process.pid % 1_000_000}`,
    config: webConfig('default'),
  });
  try {
    for (const [roundTripMs, target] of limits) {
      await cluster.lab.delay(
        cluster.lab.hosts.map(({ name }) => [name]),
        roundTripMs,
      );
      const gaps: number[] = [];
      const reads: number[] = [];
      for (let run = 0; run < Math.ceil(runs / 2); run += 1) {
        await cluster.untilCalm();
        const active = await cluster.activeHost();
        await lead(cluster, active);
        await pause(SILENCE_MS);
        for (const host of cluster.running)
          reads.push(await timed(() => cluster.get('/v1/config', host)));
        gaps.push(await gapOfPowerOff(cluster.lab, active.name));
        await active.powerOn();
      }
      say(`hosts: loss of the leader at ${roundTripMs} ms`, 'ms', gaps, target);
      say(`hosts: read at ${roundTripMs} ms`, 'ms', reads, { medianMost: 1.5 * roundTripMs });
    }
  } finally {
    await cluster.down();
  }
}

async function lead(cluster: TestCluster, host: Host): Promise<void> {
  if ((await cluster.leader()) !== host)
    await cluster.post('/v1/leadership', { to: host.name }, host);
  await cluster.until(`${host.name} leads`, ({ raft }) => raft.leader === host.name, { host });
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return performance.now() - began;
}
