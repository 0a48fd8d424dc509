import { setTimeout as pause } from 'node:timers/promises';
import type { TestCluster } from '../e2e/cluster.ts';
import { FirewallPair, pairFile } from '../e2e/firewall-pair.ts';
import { RoutedCluster, routedIp, routedSite } from '../e2e/routed-cluster.ts';
import type { Host } from '../lab/host.ts';
import { startSilenceMs, untilSteady } from './bench-cluster.ts';
import { measurement } from './measurement.ts';
import { type BenchOptions, isWanted } from './options.ts';

const name = `routes${process.pid % 100_000}`;

/** What clients miss behind a BIRD router, and behind the firewall pair of the examples. */
export async function routes(options: BenchOptions): Promise<void> {
  if (isWanted('BGP', options)) await behindRouter(options);
  if (isWanted('gateway', options)) await behindFirewall(options);
}

function report(
  options: BenchOptions,
  metric: string,
  samples: readonly number[],
  maxMost: number,
): void {
  options.report(measurement({ name: 'routes', metric, unit: 'ms' }, samples, { maxMost }));
}

async function behindRouter(options: BenchOptions): Promise<void> {
  const routed = await RoutedCluster.up(name, routedSite);
  const { cluster } = routed;
  const moves: number[] = [];
  const losses: number[] = [];
  try {
    for (let run = 1; run <= options.runs; run += 1) {
      await routed.untilConnected();
      moves.push(
        await gapOf(cluster, async (active) => {
          const to = cluster.running.find((host) => host !== active)?.name;
          await cluster.post('/v1/resources/site/move', { to });
        }),
      );
      losses.push(await gapOf(cluster, (active) => active.powerOff()));
      options.progress(`BGP · ${run}/${options.runs}: ${moves.at(-1)} ms, ${losses.at(-1)} ms`);
      if (run < options.runs) await powerOn(cluster);
    }
  } finally {
    await cluster.down();
  }
  report(options, 'BGP with BFD: planned move', moves, 200);
  report(options, 'BGP with BFD: power-off', losses, 1300);
}

/** From the last answer of the former node to the first one of the next. */
async function gapOf(
  cluster: TestCluster,
  fault: (active: Host) => Promise<void>,
): Promise<number> {
  await untilSteady(cluster);
  const active = await cluster.activeHost('ip');
  const observer = await cluster.lab.observe({ address: routedIp, gapFloorMs: 1 });
  await observer.waitForAnswer({ from: active.name });
  await fault(active);
  await observer.waitForAnswer({ notFrom: active.name });
  const { gaps } = await observer.stop();
  return Math.round(Math.max(0, ...gaps.map(({ durationMs }) => durationMs)));
}

async function powerOn(cluster: TestCluster): Promise<void> {
  for (const host of cluster.hosts) if (host.state === 'off') await host.powerOn();
  await cluster.untilCalm();
}

async function behindFirewall(options: BenchOptions): Promise<void> {
  // Without a failback, so that the two hosts take turns.
  const config = pairFile('cluster.yaml').replace(/^rules:.*/ms, 'options: { loss-limit: 0 }');
  const pair = await FirewallPair.up(name, config);
  const { cluster } = pair;
  const downloads: number[] = [];
  const datagrams: number[] = [];
  try {
    const download = await pair.download();
    for (let run = 1; run <= options.runs; run += 1) {
      // A heart that has just started declares no node lost.
      await pause(startSilenceMs);
      await untilSteady(cluster);
      const active = await cluster.activeHost('lan');
      for (const host of cluster.running) if (host !== active) await pair.untilSynced(host);
      await download.report();
      await active.powerOff();
      const { downloadGapMs, datagramGapMs, error } = await download.report();
      if (error !== undefined) throw new Error(`the download has broken: ${error}`);
      downloads.push(downloadGapMs);
      datagrams.push(datagramGapMs);
      options.progress(
        `gateway · ${run}/${options.runs}: ${downloadGapMs} ms, ${datagramGapMs} ms`,
      );
      if (run < options.runs) await powerOn(cluster);
    }
    download.stop();
  } finally {
    await cluster.down();
  }
  report(options, 'gateway: power-off, a download through NAT', downloads, 1500);
  report(options, 'gateway: power-off, datagrams with a fixed ARP entry', datagrams, 1500);
}
