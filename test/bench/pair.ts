import { setTimeout as pause } from 'node:timers/promises';
import { missingConnections } from '../../src/model/network/connections.ts';
import { floatingIp, type TestCluster } from '../e2e/cluster.ts';
import { conditions, exclusiveIp, pairCluster, placeSite, untilSteady } from './bench-cluster.ts';
import { type Fault, killResource, moveAway } from './faults.ts';
import { KeepalivedPair } from './keepalived-pair.ts';
import { measurement, type Target } from './measurement.ts';
import { type BenchOptions, isWanted, type PairProfile, type WebAgent } from './options.ts';
import { gapMs, gapOfPowerOff, mark } from './power-off-gap.ts';
import { saturate } from './saturation.ts';

const patienceMs = 30_000;
/** How long the paths are cut, and how long is watched whether something moves that should not. */
const cutMs = 3000;
const watchedMs = 4000;

/** Times of the first goal of two nodes: a client should wait less than with keepalived. */
const powerOffTarget: Readonly<Record<PairProfile, Target>> = {
  default: { medianMost: 500 },
  fast: { medianMost: 200 },
  fastest: { medianMost: 70 },
};

interface Scenario {
  readonly metric: string;
  readonly unit?: string;
  readonly target: Readonly<Record<PairProfile, Target>>;
  /** One figure. `number` counts the runs from 0. */
  readonly measure: (cluster: TestCluster, number: number) => Promise<number>;
}

const both = (target: Target): Scenario['target'] => ({
  default: target,
  fast: target,
  fastest: target,
});

const scenarios: readonly Scenario[] = [
  {
    metric: 'power-off of the active node, the only voter',
    target: powerOffTarget,
    measure: (cluster) => powerOff(cluster, true),
  },
  {
    metric: 'power-off of the active node, the other one votes',
    target: powerOffTarget,
    measure: (cluster) => powerOff(cluster, false),
  },
  {
    metric: 'resource killed',
    target: both({ medianMost: 100 }),
    measure: (cluster) => gapOf(cluster, killResource),
  },
  {
    metric: 'planned move',
    target: both({ medianMost: 250 }),
    measure: (cluster) => gapOf(cluster, moveAway),
  },
  {
    metric: 'all paths cut and healed: time with two owners',
    target: both({ maxMost: 300 }),
    measure: cutAndHeal,
  },
  {
    metric: 'cable of the floating address unplugged',
    target: both({ maxMost: 3000 }),
    measure: unplug,
  },
  {
    metric: 'switch without power: orders',
    unit: '',
    target: both({ maxMost: 0 }),
    measure: switchOff,
  },
];

/** Takes long, so it runs only if `--only` names it. */
const saturated = 'saturated';

/**
 * Two hosts with a floating address and a stateless web server, as a client sees them: with holdfast, and with keepalived
 * in the same run.
 */
export async function pair(options: BenchOptions): Promise<void> {
  const runs = options.runs | 1; // An odd number: the median is one of the runs.
  for (const profile of options.pairProfiles) {
    for (const agent of options.agents) await holdfastPair(profile, agent, { ...options, runs });
  }
  if (!isWanted('keepalived', options)) return;
  const intervals = new Set(options.pairProfiles.flatMap(advertIntervals));
  for (const seconds of intervals) await keepalivedPair(seconds, { ...options, runs });
}

/** The values of `advert_int` that a profile is compared with. */
function advertIntervals(profile: PairProfile): readonly string[] {
  return profile === 'fastest' ? ['0.1', '0.01'] : ['1', '0.1'];
}

function keepalivedUp(advertSeconds: string): Promise<KeepalivedPair> {
  const name = `v${Number(advertSeconds) * 100}x${process.pid % 1_000_000}`;
  return KeepalivedPair.up(name, advertSeconds);
}

/** Counts how often the backup of each pair of keepalived takes the address during `strain`, without a fault. */
async function besideKeepalived(
  intervals: readonly string[],
  options: BenchOptions,
  strain: () => Promise<void>,
): Promise<void> {
  const [seconds, ...others] = intervals;
  if (seconds === undefined) return await strain();
  const cluster = await keepalivedUp(seconds);
  try {
    await cluster.untilSteady();
    await besideKeepalived(others, options, async () => {
      const before = await cluster.takeovers();
      await strain();
      const metric = `false moves (keepalived, advert_int ${seconds})`;
      const moves = (await cluster.takeovers()) - before;
      options.report(measurement({ name: 'saturation', metric, unit: '' }, [moves]));
    });
  } finally {
    await cluster.down();
  }
}

async function holdfastPair(
  profile: PairProfile,
  agent: WebAgent,
  options: BenchOptions,
): Promise<void> {
  const wanted = scenarios.filter(({ metric }) => isWanted(metric, options));
  const isSaturated = options.only.includes(saturated);
  if (wanted.length === 0 && !isSaturated) return;
  const cluster = await pairCluster(profile, agent);
  const where = conditions(profile, agent);
  try {
    for (const scenario of wanted) await repeat(cluster, scenario, profile, where, options);
    if (!isSaturated) return;
    await untilSteady(cluster);
    await placeSite(cluster, false); // The voter cannot lose its lease.
    await cluster.untilCalm(patienceMs);
    await besideKeepalived(advertIntervals(profile), options, () =>
      saturate(cluster, where, options),
    );
  } finally {
    await cluster.down();
  }
}

async function repeat(
  cluster: TestCluster,
  { metric, unit = 'ms', target, measure }: Scenario,
  profile: PairProfile,
  where: string,
  options: BenchOptions,
): Promise<void> {
  const samples: number[] = [];
  for (let number = 0; number < options.runs; number += 1) {
    await untilSteady(cluster);
    samples.push(await measure(cluster, number));
    const count = `${number + 1}/${options.runs}`;
    options.progress(`${where} · ${metric} · ${count}: ${samples.at(-1)} ${unit}`.trimEnd());
  }
  const title = { name: 'pair', metric: `${metric} (${where})`, unit };
  options.report(measurement(title, samples, target[profile]));
}

/** The longest time without an answer. */
async function powerOff(cluster: TestCluster, isVoter: boolean): Promise<number> {
  await placeSite(cluster, isVoter);
  await cluster.untilCalm(patienceMs);
  return await gapOfPowerOff(cluster.lab, (await cluster.activeHost('ip')).name);
}

async function gapOf(cluster: TestCluster, fault: Fault): Promise<number> {
  const active = await cluster.activeHost('ip');
  const observer = await cluster.lab.observe({ address: floatingIp, gapFloorMs: 1 });
  await observer.waitForAnswer();
  await observer.mark(mark);
  await fault({ cluster, observer, active });
  await cluster.untilCalm(patienceMs);
  return gapMs(await observer.stop());
}

/** From the end of the cut until one node alone has the address. The exclusive one must never have two. */
async function cutAndHeal(cluster: TestCluster, number: number): Promise<number> {
  await placeSite(cluster, number % 2 === 0);
  await cluster.untilCalm(patienceMs);
  const observer = await cluster.lab.observe({ address: floatingIp });
  const exclusive = await cluster.lab.observe({ address: exclusiveIp });
  await observer.waitForAnswer();
  await cluster.lab.partition(cluster.lab.hosts.map(({ name }) => [name]));
  await pause(cutMs);
  const healedMs = await observer.mark('healed');
  await cluster.lab.heal();
  await cluster.untilCalm(patienceMs);
  const report = await observer.stop();
  const { overlaps } = await exclusive.stop();
  if (overlaps.length > 0)
    throw new Error(`two owners of ${exclusiveIp}: ${JSON.stringify(overlaps)}`);
  // Other evidence than two answers to one request covers up to 250 ms more.
  const answered = report.overlaps.filter(({ evidence }) => evidence === 'arp');
  const sharedMs = answered.map(({ endMs }) => endMs);
  if (sharedMs.length === 0) throw new Error('only one node answered during the cut');
  return Math.max(0, Math.round(Math.max(...sharedMs) - healedMs));
}

async function unplug(cluster: TestCluster): Promise<number> {
  // A connection that has just come back does not count as good yet, so that a switch that restarts moves nothing.
  await cluster.until('all connections are steady', ({ facts }) =>
    facts.members.every(({ attributes }) => missingConnections(attributes).length === 0),
  );
  const active = await cluster.activeHost('ip');
  const observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer();
  await observer.mark(mark);
  await cluster.lab.cut(active.name, 0);
  await observer.waitForAnswer({ notFrom: active.name, timeoutMs: patienceMs });
  const report = await observer.stop();
  await cluster.lab.heal();
  return gapMs(report);
}

/** How many orders the cluster gives while no node has a carrier on the path of the clients, and after that. */
async function switchOff(cluster: TestCluster): Promise<number> {
  const since = await cluster.lastEvent();
  for (const { name } of cluster.lab.hosts) await cluster.lab.cut(name, 0);
  await pause(watchedMs);
  await cluster.lab.heal();
  await pause(watchedMs);
  await cluster.untilCalm(patienceMs);
  const events = await cluster.events(undefined, since);
  return events.filter(({ what }) => what.kind === 'ordered').length;
}

/** The same power-off; the web server runs on both hosts all the time, as is usual with keepalived. */
async function keepalivedPair(advertSeconds: string, options: BenchOptions): Promise<void> {
  const cluster = await keepalivedUp(advertSeconds);
  const metric = `power-off of the active node (keepalived, advert_int ${advertSeconds})`;
  const samples: number[] = [];
  try {
    for (let number = 0; number < options.runs; number += 1) {
      const active = await cluster.untilSteady();
      samples.push(await gapOfPowerOff(cluster.lab, active.name));
      options.progress(`${metric} · ${number + 1}/${options.runs}: ${samples.at(-1)} ms`);
    }
  } finally {
    await cluster.down();
  }
  options.report(measurement({ name: 'pair', metric, unit: 'ms' }, samples));
}
