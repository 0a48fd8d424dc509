import { setTimeout as pause } from 'node:timers/promises';
import { watchdogWaitMs } from '../../src/model/fencing/watchdog.ts';
import { floatingIp, type TestCluster } from '../e2e/cluster.ts';
import { DiskCluster, WATCHDOG_MS } from '../e2e/disk-cluster.ts';
import { gapAfter, type ObserverReport } from '../lab/observation.ts';
import {
  agentPid,
  benchCluster,
  conditions,
  fencedCluster,
  placeSite,
  powerOn,
  untilSteady,
} from './bench-cluster.ts';
import { killResource, moveAway, powerOffActive, type Watched } from './faults.ts';
import { measurement, type Target } from './measurement.ts';
import { type BenchOptions, isWanted, type Profile, type WebAgent } from './options.ts';
import { restartBySystemd } from './restart-floor.ts';

const mark = 'fault';
const patienceMs = 30_000;
const quietMs = 2000;

/** One run of a scenario. */
interface Run extends Watched {
  /** Counts from 0; scenarios that have variants alternate by it. */
  readonly number: number;
}

interface Scenario {
  readonly metric: string;
  readonly target: Readonly<Record<Profile, Target>>;
  /** With nginx as systemd runs it. */
  readonly unitTarget?: Readonly<Record<Profile, Target>>;
  /** With that unit: the same fault without a cluster, measured after each run so that both have the same load. */
  readonly floor?: ((cluster: TestCluster) => Promise<number>) | undefined;
  /** Before the observation begins. */
  readonly prepare?: (cluster: TestCluster) => Promise<void>;
  /** Does the harm and waits until the service answers for good. */
  readonly act: (run: Run) => Promise<void>;
  /** The figure in the report, in ms. Default: the longest gap since the mark. */
  readonly read?: (report: ObserverReport) => number;
}

const both = (target: Target): Scenario['target'] => ({ default: target, fast: target });
const powerOffTarget: Scenario['target'] = {
  default: { medianMost: 1400, maxMost: 2500 },
  fast: { medianMost: 600 },
};
const unitPowerOffTarget: Scenario['target'] = {
  default: { medianMost: 1100 },
  fast: { medianMost: 500 },
};
const unnoticed = both({ maxMost: 50 });

const scenarios: readonly Scenario[] = [
  {
    metric: 'power-off, leader kept',
    target: powerOffTarget,
    unitTarget: unitPowerOffTarget,
    prepare: (cluster) => placeSite(cluster, false),
    act: powerOffActive,
  },
  {
    metric: 'power-off, leader lost',
    target: powerOffTarget,
    unitTarget: unitPowerOffTarget,
    prepare: (cluster) => placeSite(cluster, true),
    act: powerOffActive,
  },
  {
    metric: 'resource killed',
    target: both({ medianMost: 300 }),
    unitTarget: both({ medianMost: 100 }),
    floor: restartBySystemd,
    act: killResource,
  },
  {
    metric: 'planned move',
    target: both({ medianMost: 300 }),
    unitTarget: both({ medianMost: 250 }),
    act: moveAway,
  },
  // How long a client waits on this machine as it is now: what the rows after it are to be compared with.
  { metric: 'no fault', target: both({}), act: () => pause(quietMs), read: longestGap },
  { metric: 'path cut', target: unnoticed, act: cutPath, read: longestGap },
  { metric: 'agent killed', target: unnoticed, act: killAgent('KILL'), read: longestGap },
  { metric: 'agent restarted', target: unnoticed, act: killAgent('TERM'), read: longestGap },
  {
    metric: 'cold start of all',
    target: both({ medianMost: 4000 }),
    act: coldStart,
    read: (report) => answerAfter(report, 'on'),
  },
];

/** With a fence device: nothing starts before it has shown that the host is off. */
const fencedScenarios: readonly Scenario[] = [
  {
    metric: 'power-off, fence device',
    target: { default: { medianMost: 1200, maxMost: 2500 }, fast: {} },
    prepare: (cluster) => placeSite(cluster, false),
    act: powerOffActive,
  },
  {
    metric: 'host frozen, fence device',
    target: both({ maxMost: 4000 }),
    prepare: (cluster) => placeSite(cluster, false),
    act: freezeActive,
  },
];

/** With a shared disk and a watchdog of 5 s, in the default profile. */
const diskScenarios = [
  { hosts: ['alpha', 'beta', 'gamma'], metric: 'power-off, shared disk, three nodes' },
  { hosts: ['alpha', 'beta'], metric: 'power-off, shared disk, two nodes' },
] as const;

/** The gaps that a client sees, for each kind of fault. */
export async function failover(options: BenchOptions): Promise<void> {
  for (const profile of options.profiles) {
    if (scenarios.some((scenario) => isWanted(scenario.metric, options))) {
      for (const agent of options.agents) await plainFailover(profile, agent, options);
    }
    if (!options.agents.includes('process')) continue;
    if (fencedScenarios.some((scenario) => isWanted(scenario.metric, options))) {
      await fencedFailover(profile, options);
    }
    if (profile === 'default') await diskFailover(options);
  }
}

async function plainFailover(
  profile: Profile,
  agent: WebAgent,
  options: BenchOptions,
): Promise<void> {
  const cluster = await benchCluster(profile, agent);
  try {
    for (const scenario of scenarios) {
      if (!isWanted(scenario.metric, options)) continue;
      const built = agent === 'process' ? scenario.target[profile] : undefined;
      const isUnit = agent === 'systemd:nginx';
      const target = isUnit ? scenario.unitTarget?.[profile] : built;
      const floor = isUnit ? scenario.floor : undefined;
      await repeat(cluster, { ...scenario, floor }, conditions(profile, agent), target, options);
    }
  } finally {
    await cluster.down();
  }
}

async function fencedFailover(profile: Profile, options: BenchOptions): Promise<void> {
  const { cluster, power } = await fencedCluster(profile);
  try {
    for (const scenario of fencedScenarios) {
      if (!isWanted(scenario.metric, options)) continue;
      await repeat(cluster, scenario, profile, scenario.target[profile], options);
    }
  } finally {
    await power.stop();
    await cluster.down();
  }
}

async function diskFailover(options: BenchOptions): Promise<void> {
  for (const { hosts, metric } of diskScenarios) {
    if (!isWanted(metric, options)) continue;
    const disk = await DiskCluster.up(`bench${process.pid % 1_000_000}`, hosts);
    let runs = 0;
    const prepare = async (cluster: TestCluster): Promise<void> => {
      await disk.untilReady();
      await placeSite(cluster, runs % 2 === 0); // The leader is lost in every other run.
      runs += 1;
    };
    const target = { maxMost: watchdogWaitMs(WATCHDOG_MS) + 2000 };
    const scenario = { metric, target: both(target), prepare, act: powerOffActive };
    try {
      await repeat(disk.cluster, scenario, 'default', target, options);
    } finally {
      await disk.down();
    }
  }
}

async function repeat(
  cluster: TestCluster,
  scenario: Scenario,
  where: string,
  target: Target | undefined,
  options: BenchOptions,
): Promise<void> {
  const { metric, floor } = scenario;
  const samples: number[] = [];
  const floors: number[] = [];
  for (let number = 0; number < options.runs; number += 1) {
    const gapMs = await once(cluster, scenario, number);
    options.progress(`${where} · ${metric} · ${number + 1}/${options.runs}: ${gapMs} ms`);
    samples.push(gapMs);
    if (floor !== undefined) floors.push(await floor(cluster));
  }
  const title = { name: 'failover', metric: `${metric} (${where})`, unit: 'ms' };
  options.report(measurement(title, samples, target));
  if (floors.length === 0) return;
  options.report(measurement({ ...title, metric: `${metric}, systemd alone (${where})` }, floors));
}

async function once(cluster: TestCluster, scenario: Scenario, number: number): Promise<number> {
  await untilSteady(cluster);
  await scenario.prepare?.(cluster);
  await cluster.untilCalm(patienceMs);
  const active = await cluster.activeHost();
  const observer = await cluster.lab.observe({ address: floatingIp, gapFloorMs: 1 });
  await observer.waitForAnswer();
  await observer.mark(mark);
  await scenario.act({ cluster, observer, active, number });
  // What answers must go on to answer: a second of peace.
  await cluster.untilCalm(patienceMs);
  const report = await observer.stop();
  if (report.overlaps.length > 0) {
    const { overlaps, announcements, gaps, marks } = report;
    const evidence = JSON.stringify({ overlaps, announcements, gaps, marks });
    throw new Error(`${scenario.metric}: two owners: ${evidence}`);
  }
  const read = scenario.read ?? ((seen) => gapAfter(seen, mark)?.durationMs ?? 0);
  return Math.round(read(report) * 10) / 10;
}

function longestGap(report: ObserverReport): number {
  return gapAfter(report, mark)?.durationMs ?? report.longestGapMs;
}

/** From a mark to the first answer after it. */
function answerAfter(report: ObserverReport, label: string): number {
  const atMs = report.marks.find((found) => found.label === label)?.atMs ?? Number.NaN;
  const gap = report.gaps.findLast((found) => found.startMs <= atMs);
  return gap === undefined ? 0 : gap.startMs + gap.durationMs - atMs;
}

/** The device switches it off while it is frozen. */
async function freezeActive({ observer, active }: Run): Promise<void> {
  await active.freeze();
  await observer.waitForAnswer({ notFrom: active.name, timeoutMs: patienceMs });
}

/** Path 1 at the active host, or path 0 (where the client is) at another one. */
async function cutPath({ cluster, active, number }: Run): Promise<void> {
  const link = number % 2 === 0 ? 1 : 0;
  const host = link === 1 ? active : cluster.running.find((other) => other !== active);
  await cluster.lab.cut(host?.name ?? '', link);
  await cluster.until('the cut is seen', ({ links }) => links.some((found) => !found.up));
  await cluster.lab.heal();
  await cluster.until('the path is back', ({ links }) => links.every((found) => found.up));
}

function killAgent(signal: 'KILL' | 'TERM'): Scenario['act'] {
  return async ({ cluster, active }) => {
    const before = await agentPid(active);
    await active.execOrThrow(['kill', `-${signal}`, before]);
    await cluster.until('the agent is back', (status) => status.settled && status.lease.standing, {
      host: active,
    });
    if ((await agentPid(active)) === before) throw new Error('the agent did not end');
  };
}

async function coldStart({ cluster, observer }: Run): Promise<void> {
  await Promise.all(cluster.lab.hosts.map((host) => host.powerOff()));
  await observer.mark('on');
  await Promise.all(cluster.lab.hosts.map((host) => powerOn(host)));
  await observer.waitForAnswer({ timeoutMs: patienceMs });
}
