import { setTimeout as pause } from 'node:timers/promises';
import { floatingIp, TestCluster } from '../e2e/cluster.ts';
import {
  dualConfig,
  floatingIp6,
  installPatientWeb,
  listeningPsql,
  OutsideProgram,
  startPostgres,
  WaitingClients,
} from '../e2e/waiting-clients.ts';
import type { Host } from '../lab/host.ts';
import { gapAfter } from '../lab/observation.ts';
import { powerOn, untilSteady } from './bench-cluster.ts';
import { measurement } from './measurement.ts';
import { processesOf, tickMs } from './node-processes.ts';
import { type BenchOptions, isWanted } from './options.ts';

const COUNT = 10_000;
const config = dualConfig(', warm-standby: true');

/** Begins to wait at the holder; the result has the wall clock at which the last client has noticed the takeover. */
type Waiting = (cluster: TestCluster, holder: Host) => Promise<() => Promise<number>>;

function connections(address: string): Waiting {
  return async ({ lab }) => {
    const clients = await WaitingClients.open(lab, address, COUNT);
    return async () => {
      const { reset, atMs } = await clients.woken();
      if (reset !== COUNT) throw new Error(`only ${reset} connections were reset`);
      return atMs;
    };
  };
}

const scenarios: Readonly<Record<string, Waiting>> = {
  [`${COUNT} connections, IPv4`]: connections(floatingIp),
  [`${COUNT} connections, IPv6`]: connections(floatingIp6),
  'psql with LISTEN': async ({ lab }, holder) => {
    await startPostgres(holder);
    const psql = await listeningPsql(lab);
    return () => psql.untilLine(/connection to server was lost/).then(() => Date.now());
  },
};

/** How soon waiting clients notice a takeover, and what it costs to know their connections. */
export async function wake(options: BenchOptions): Promise<void> {
  const name = `wake${process.pid % 1_000_000}`;
  const cluster = await TestCluster.up({ name, config, prepare: installPatientWeb });
  try {
    await costs(cluster, options);
    for (const [scenario, waiting] of Object.entries(scenarios)) {
      const metric = `takeover to last reset: ${scenario}`;
      if (!isWanted(metric, options)) continue;
      const samples: number[] = [];
      for (let run = 0; run < options.runs; run += 1) {
        samples.push(await afterTakeover(cluster, waiting));
        options.progress(`${scenario} · ${run + 1}/${options.runs}: ${samples.at(-1)} ms`);
      }
      options.report(
        measurement({ name: 'wake', metric, unit: 'ms' }, samples, { medianMost: 300 }),
      );
    }
  } finally {
    await cluster.down();
  }
}

/** The takeover is the first answer of the new holder. */
async function afterTakeover(cluster: TestCluster, waiting: Waiting): Promise<number> {
  await untilSteady(cluster);
  const holder = await cluster.activeHost('ip');
  const noticed = await waiting(cluster, holder);
  const observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer({ from: holder.name });
  await observer.mark('fault');
  await holder.powerOff();
  const [noticedMs] = await Promise.all([
    noticed(),
    observer.waitForAnswer({ notFrom: holder.name }),
  ]);
  const report = await observer.stop();
  const gap = gapAfter(report, 'fault');
  if (gap === undefined) throw new Error('the power-off made no gap');
  await powerOn(holder);
  return Math.round(noticedMs - (report.startedAt + gap.startMs + gap.durationMs));
}

/** Each state without and with the features that need no configuration, on the holder. */
async function costs(cluster: TestCluster, options: BenchOptions): Promise<void> {
  const requests = `while sleep 0.25; do curl -so /dev/null http://${floatingIp}/; done`;
  const states = [
    { state: 'no clients', count: 0 },
    { state: `${COUNT} connections`, count: COUNT },
  ].filter(({ state }) => isWanted(`cost: ${state}`, options));
  for (const { state, count } of states) {
    const clients = await WaitingClients.open(cluster.lab, floatingIp, count);
    // Requests that come and go, as those of health checks do.
    const visitor = new OutsideProgram(cluster.lab, ['sh', '-c', requests]);
    const without = await usage(
      cluster,
      config.replace('options: {', '$& wake-clients: false, watch-ports: false,'),
      options,
    );
    const using = await usage(cluster, config, options);
    const title = (what: string, unit: string) =>
      ({ name: 'wake', metric: `cost: ${state}, 4 requests a second: ${what}`, unit }) as const;
    options.report(measurement(title('processor', '%'), [using.percent - without.percent]));
    options.report(measurement(title('memory', 'MiB'), [using.mib - without.mib]));
    visitor.kill();
    clients.kill();
  }
}

async function usage(
  cluster: TestCluster,
  text: string,
  { seconds }: BenchOptions,
): Promise<{ readonly percent: number; readonly mib: number }> {
  await cluster.configure(text);
  await untilSteady(cluster);
  const holder = await cluster.activeHost('ip');
  const agent = async () => (await processesOf(holder)).find(({ name }) => name === 'agent');
  // The agent compiles code for a while after a change.
  await pause(5000);
  const before = await agent();
  await pause(seconds * 1000);
  const after = await agent();
  if (before === undefined || after?.pid !== before.pid) throw new Error('the agent has ended');
  const percent = ((after.ticks - before.ticks) * tickMs) / (seconds * 10);
  return { percent, mib: after.pssKb / 1024 };
}
