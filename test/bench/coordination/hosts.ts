import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { exchange } from '../../../src/client/exchange.ts';
import { agentUnit, TestCluster, webConfig } from '../../e2e/cluster.ts';
import { adminSocket, startCoordination } from '../../e2e/coordination-unit.ts';
import type { Host } from '../../lab/host.ts';
import { moveSite, untilSteady } from '../bench-cluster.ts';
import { measurement } from '../measurement.ts';
import type { BenchOptions } from '../options.ts';
import { gapOfPowerOff } from '../power-off-gap.ts';
import { HostWriter } from './host-writer.ts';
import { untilReady } from './products.ts';

/** How long the clients run before a fault, and how long they are watched after it. */
const warmMs = 1000;
const watchedMs = 3000;
const patienceMs = 30_000;

type Scenario = (cluster: TestCluster, options: BenchOptions) => Promise<void>;

/** By their names for `--only`. */
const scenarios: Readonly<Record<string, Scenario>> = {
  "power-off of the leader's host": leaderOff,
  'failover under load': underLoad,
};

/** The service of a cluster of three hosts, beside a web server with a floating address. */
export async function onHosts(options: BenchOptions): Promise<void> {
  const { only } = options;
  const wanted = Object.entries(scenarios).filter(
    ([name]) => only.length === 0 || only.includes(name),
  );
  if (wanted.length === 0) return;
  const config = `${webConfig('default')}coordination: { listen: [net0], remote-writes: true }\n`;
  const cluster = await TestCluster.up({ name: `tree${process.pid % 1_000_000}`, config });
  try {
    const agent = await agentUnit();
    await Promise.all(cluster.lab.hosts.map((host) => startCoordination(host, [agent])));
    for (const [, measure] of wanted) await measure(cluster, options);
  } finally {
    await cluster.down();
  }
}

/** How long a client of another server waits for its next confirmed write. */
async function leaderOff(cluster: TestCluster, options: BenchOptions): Promise<void> {
  const samples: number[] = [];
  let lost = 0;
  for (let run = 0; run < options.runs; run += 1) {
    const leader = await steadyLeader(cluster);
    const other = cluster.running.find((host) => host !== leader) as Host;
    const writer = await HostWriter.start(other, { connections: 1, inFlight: 1, pauseMs: 2 });
    try {
      await pause(warmMs);
      const faultMs = Date.now();
      await leader.powerOff();
      await pause(watchedMs);
      await writer.untilWriting();
      const seen = writer.since(faultMs);
      samples.push(Math.round(seen.longestMs));
      lost += seen.lost;
    } finally {
      await writer.end();
    }
    options.progress(`power-off of the leader's host: ${samples.at(-1)} ms`);
  }
  const title = { name: 'coordination', metric: "power-off of the leader's host", unit: 'ms' };
  options.report(measurement(title, samples, { maxMost: 800 }));
  const ofLost = { ...title, metric: `${title.metric}, connections lost`, unit: '' };
  options.report(measurement(ofLost, [lost], { maxMost: 0 }));
}

/** How long the floating address does not answer after a power-off, without and with clients that keep the service busy. */
async function underLoad(cluster: TestCluster, options: BenchOptions): Promise<void> {
  const idle: number[] = [];
  const busy: number[] = [];
  for (let run = 0; run < options.runs; run += 1) {
    idle.push(await gapOfPowerOff(cluster.lab, (await placeAlone(cluster)).active.name));
    options.progress(`failover without load: ${idle.at(-1)} ms`);
    const { active, leader } = await placeAlone(cluster);
    const writer = await HostWriter.start(leader, { connections: 8, inFlight: 8, pauseMs: 0 });
    try {
      await pause(warmMs);
      const before = writer.perSecondSince(Date.now() - warmMs);
      const begunMs = Date.now();
      busy.push(await gapOfPowerOff(cluster.lab, active.name));
      const rates = `${before} writes/s before it, ${writer.perSecondSince(begunMs)} during it`;
      options.progress(`failover under load: ${busy.at(-1)} ms; ${rates}`);
    } finally {
      await writer.end();
    }
  }
  const title = { name: 'coordination', metric: 'failover without load', unit: 'ms' };
  const usual = measurement(title, idle);
  const loaded = measurement({ ...title, metric: 'failover under load' }, busy);
  options.report(usual);
  options.report(loaded);
  const ofBoth = { ...title, metric: 'failover under load / without', unit: '' };
  options.report(measurement(ofBoth, [loaded.median / usual.median], { medianMost: 1.1 }));
}

/** Has the floating address on a host that leads neither the cluster nor the service, so that all runs are alike. */
async function placeAlone(
  cluster: TestCluster,
): Promise<{ readonly active: Host; readonly leader: Host }> {
  const leader = await steadyLeader(cluster);
  const leaders = [leader, await cluster.leader()];
  const active = cluster.running.find((host) => !leaders.includes(host)) as Host;
  if ((await cluster.activeHost()) !== active) await moveSite(cluster, active);
  await cluster.untilCalm(patienceMs);
  return { active, leader };
}

/** Waits until all hosts and all servers take part, and returns the host whose server leads. */
async function steadyLeader(cluster: TestCluster): Promise<Host> {
  await untilSteady(cluster);
  const { hosts } = cluster.lab;
  let leader: Host | undefined;
  await untilReady('three servers of the coordination service', async () => {
    leader = hosts[(await Promise.all(hosts.map(leads))).indexOf(true)];
    return leader !== undefined;
  });
  return leader as Host;
}

/** Asks the server itself: the status of the cluster knows it a little later. Rejects if it does not serve. */
async function leads(host: Host): Promise<boolean> {
  const socket = join('/proc', String(host.pid), 'root', adminSocket);
  const path = '/commands/leader';
  const answer = JSON.parse(await exchange({ socket, method: 'GET', path, timeoutMs: 1000 }));
  if (answer.error !== null) throw new Error(answer.error);
  return answer.is_leader === true;
}
