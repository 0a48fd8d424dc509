import { setTimeout as pause } from 'node:timers/promises';
import { defaultOptions } from '../../src/model/config.ts';
import { hasShortTimes } from '../../src/model/lease/short-times.ts';
import { floatingIp, TestCluster, webConfig } from '../e2e/cluster.ts';
import { faultyUnit } from '../e2e/faulty-unit.ts';
import { switchOn } from '../e2e/gray/faults.ts';
import { startBurners } from '../lab/burners.ts';
import { benchCluster, conditions, untilSteady } from './bench-cluster.ts';
import { measurement, type Target } from './measurement.ts';
import type { BenchOptions } from './options.ts';

const none: Target = { maxMost: 0 };

/** What the cluster does while other processes want all processors: nothing. */
export async function saturation(options: BenchOptions): Promise<void> {
  for (const profile of options.profiles) {
    for (const agent of options.agents) {
      const cluster = await benchCluster(profile, agent);
      try {
        await untilSteady(cluster);
        await saturate(cluster, conditions(profile, agent), options);
      } finally {
        await cluster.down();
      }
    }
  }
}

/** The same while each write to the log takes 2 s: on the node of the service, then on all nodes. */
export async function slowDisk(options: BenchOptions): Promise<void> {
  const cluster = await TestCluster.up({
    name: `bench${process.pid % 1_000_000}`,
    unit: faultyUnit,
  });
  const active = await cluster.activeHost();
  const writeFor = async (ms: number): Promise<void> => {
    for (const endsAt = performance.now() + ms; performance.now() < endsAt; await pause(5000)) {
      const config = await cluster.get('/v1/config');
      const text = `${webConfig('default')}# ${performance.now()}\n`;
      if (config?.kind === 'config') await cluster.configureIf(text, config.version);
    }
  };
  try {
    await untilSteady(cluster);
    await saturate(cluster, 'slow disks', options, async (ms) => {
      const repairs = [await switchOn(active, 'slow-writes')];
      await writeFor(ms / 2);
      for (const host of cluster.hosts.filter((other) => other !== active)) {
        repairs.push(await switchOn(host, 'slow-writes'));
      }
      await writeFor(ms / 2);
      await Promise.all(repairs.map((repair) => repair()));
    });
  } finally {
    await cluster.down();
  }
}

async function burnProcessors(ms: number): Promise<void> {
  const burners = startBurners({ seconds: ms / 1000 + 60 });
  await pause(ms).finally(() => burners.stop());
}

/** `strain`: keeps the hosts under load for this time. */
export async function saturate(
  cluster: TestCluster,
  where: string,
  options: BenchOptions,
  strain: (ms: number) => Promise<void> = burnProcessors,
): Promise<void> {
  const lost = 'lost the lease';
  const alone = 'continuing alone';
  const before = {
    lost: await countInLogs(cluster, lost),
    alone: await countInLogs(cluster, alone),
  };
  const logged = (await logsOf(cluster)).map(({ length }) => length);
  const since = await cluster.lastEvent();
  const observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer();
  options.progress(`${where} · under load for ${options.minutes} min`);
  await strain(options.minutes * 60_000);
  const report = await observer.stop();
  await cluster.untilCalm(30_000);
  const events = (await cluster.events(undefined, since)).map(({ what }) => what);
  const count = (kind: (typeof events)[number]['kind']): number =>
    events.filter((what) => what.kind === kind).length;
  const say = (metric: string, unit: string, value: number, target?: Target): void => {
    const title = { name: 'saturation', metric: `${metric} (${where})`, unit };
    options.report(measurement(title, [value], target));
  };
  say('nodes lost', '', count('node-lost'), none);
  // With the times of `fastest` a pause of the machine ends a lease, and what may overlap keeps running.
  const { options: times = defaultOptions } = (await cluster.status()) ?? {};
  const leases = (await countInLogs(cluster, lost)) - before.lost;
  say('leases lost', '', leases, hasShortTimes(times) ? undefined : none);
  // One of two nodes writes nothing to the log when it believes that the other one is off.
  say('nodes that continued alone', '', (await countInLogs(cluster, alone)) - before.alone, none);
  say('orders', '', count('ordered'), none);
  say('failed operations', '', count('failed'), none);
  say('two owners', '', report.overlaps.length, none);
  say('elections', '', count('leader-elected'));
  const news = (await logsOf(cluster)).map((log, at) => log.slice(logged[at])).join('');
  const pausesMs = [...news.matchAll(/frozen or overloaded for (\d+) ms/g)].map(([, ms]) =>
    Number(ms),
  );
  say('longest pause of a heart', 'ms', Math.max(0, ...pausesMs));
  say('longest wait of a client', 'ms', report.longestGapMs);
}

async function countInLogs(cluster: TestCluster, text: string): Promise<number> {
  return (await logsOf(cluster)).join('').split(text).length - 1;
}

function logsOf({ lab }: TestCluster): Promise<readonly string[]> {
  const journal = ['journalctl', '--unit=holdfast', '--output=cat'];
  return Promise.all(
    lab.hosts.map((host) =>
      lab.hasMachines ? host.execOrThrow(journal) : host.unitLog('holdfast'),
    ),
  );
}
