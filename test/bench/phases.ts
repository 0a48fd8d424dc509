import type { ClusterEvent, Happening } from '../../src/model/event.ts';
import { primitiveOf } from '../../src/model/ids.ts';
import { floatingIp, type TestCluster } from '../e2e/cluster.ts';
import { gapAfter, type ObserverReport } from '../lab/observation.ts';
import { benchCluster, conditions, pairCluster, placeSite, untilSteady } from './bench-cluster.ts';
import { type Fault, killResource, moveAway, powerOffActive } from './faults.ts';
import { type JournalLine, watchJournals } from './journal-watch.ts';
import { measurement } from './measurement.ts';
import { type BenchOptions, isWanted, type PairProfile, type WebAgent } from './options.ts';
import { type UnitTimes, unitTimes } from './unit-times.ts';

/** All records of one outage; times are of the wall clock, ms. */
interface Story {
  readonly active: string;
  readonly events: readonly ClusterEvent[];
  readonly lines: readonly JournalLine[];
  readonly report: ObserverReport;
  /** Of nginx on the host that answers afterwards, if systemd has started it for that. */
  readonly unit: UnitTimes | undefined;
}

/** When a phase ended, or undefined where the story does not have it. */
type Phase = (story: Story) => number | undefined;

/** In their order; each counts from the last answer before the outage. */
const phases: Readonly<Record<string, Phase>> = {
  'silence seen by one': (story) => lineAt(story, /no heartbeats from \S+ on any link/),
  'silence seen by all': (story) => lastLineAt(story, /no heartbeats from \S+ on any link/),
  'new leader': (story) => eventAt(story, (what) => what.kind === 'leader-elected'),
  'voters asked': (story) => lineAt(story, /asking the other voters/),
  'first promise': (story) => lineAt(story, /ignores heartbeats from/),
  'last promise': (story) => lastLineAt(story, /ignores heartbeats from/),
  'majority gathered': (story) => lineAt(story, /no heartbeats reach a majority/),
  'continues alone': (story) => lineAt(story, /continuing alone/),
  'lost, by the log': (story) => eventAt(story, (what) => what.kind === 'node-lost'),
  'down, by the log': (story) => eventAt(story, (what) => what.kind === 'node-down'),
  'failure, by the log': (story) => eventAt(story, (what) => what.kind === 'failed'),
  'stop of the web server ordered': (story) => eventAt(story, isOf('ordered', 'stop', 'web')),
  'web server stopped': (story) => eventAt(story, isOf('done', 'stop', 'web')),
  'address removed': (story) => eventAt(story, isOf('done', 'stop', 'ip')),
  'address ordered': (story) => eventAt(story, isOf('ordered', 'start', 'ip')),
  'address checked and announced': announcedAt,
  'address started': (story) => eventAt(story, isOf('done', 'start', 'ip')),
  'web server ordered': (story) => eventAt(story, isOf('ordered', 'start', 'web')),
  'D-Bus: systemd begins the start': ({ unit }) => unit?.beganMs,
  'ExecStartPre ended': ({ unit }) => unit?.preparedMs,
  'first answer': answeredAt,
  'unit ready': ({ unit }) => unit?.activeMs,
  'web server started': (story) => eventAt(story, isOf('done', 'start', 'web')),
};

interface Scenario {
  readonly name: string;
  /** Whether the site is on the leader. */
  readonly isOnLeader: boolean;
  readonly fault: Fault;
}

/** Three nodes with an exclusive group. */
const ofThree: readonly Scenario[] = [
  { name: 'leader kept', isOnLeader: false, fault: powerOffActive },
  { name: 'leader lost', isOnLeader: true, fault: powerOffActive },
  { name: 'resource killed', isOnLeader: false, fault: killResource },
  { name: 'planned move', isOnLeader: false, fault: moveAway },
];

/** The first example of README. */
const ofPair: readonly Scenario[] = [
  { name: 'pair, voter kept', isOnLeader: false, fault: powerOffActive },
  { name: 'pair, voter lost', isOnLeader: true, fault: powerOffActive },
  { name: 'pair, server killed', isOnLeader: false, fault: killResource },
  { name: 'pair, address moved', isOnLeader: false, fault: moveAway },
];

/** Where the time of an outage goes. */
export async function phasesOfFailover(options: BenchOptions): Promise<void> {
  for (const profile of options.pairProfiles) {
    for (const agent of options.agents) {
      if (profile !== 'fastest') await onCluster(benchCluster, ofThree, profile, agent, options);
      await onCluster(pairCluster, ofPair, profile, agent, options);
    }
  }
}

async function onCluster<Profile extends PairProfile>(
  make: (profile: Profile, agent: WebAgent) => Promise<TestCluster>,
  scenarios: readonly Scenario[],
  profile: Profile,
  agent: WebAgent,
  options: BenchOptions,
): Promise<void> {
  const wanted = scenarios.filter(({ name }) => isWanted(name, options));
  if (wanted.length === 0) return;
  const cluster = await make(profile, agent);
  try {
    for (const scenario of wanted) {
      await repeat(cluster, scenario, `${conditions(profile, agent)}, ${scenario.name}`, options);
    }
  } finally {
    await cluster.down();
  }
}

async function repeat(
  cluster: TestCluster,
  scenario: Scenario,
  where: string,
  options: BenchOptions,
): Promise<void> {
  const runs: ReadonlyMap<string, number>[] = [];
  for (let number = 1; number <= options.runs; number += 1) {
    const times = timesOf(await live(cluster, scenario));
    runs.push(times);
    // A median hides that runs differ in kind.
    const each = [...times].map(([phase, ms]) => `${phase} ${Math.round(ms)}`);
    options.progress(`${where} · ${number}/${options.runs}: ${each.join('; ')}`);
  }
  for (const phase of Object.keys(phases)) {
    const samples = runs.flatMap((times) => times.get(phase) ?? []);
    if (samples.length === 0) continue;
    const metric = `${phase} (${where})`;
    options.report(measurement({ name: 'phases', metric, unit: 'ms' }, samples));
  }
}

function timesOf(story: Story): ReadonlyMap<string, number> {
  return new Map(
    Object.entries(phases).flatMap(([phase, find]) => {
      const atMs = find(story);
      return atMs === undefined ? [] : [[phase, atMs - faultAt(story)] as const];
    }),
  );
}

async function live(cluster: TestCluster, { isOnLeader, fault }: Scenario): Promise<Story> {
  await untilSteady(cluster);
  await placeSite(cluster, isOnLeader);
  await cluster.untilCalm(30_000);
  const active = await cluster.activeHost('ip');
  const since = await cluster.lastEvent();
  const observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer();
  const beganMs = Date.now();
  const linesSince = watchJournals(cluster.lab);
  await observer.mark('fault');
  await fault({ cluster, observer, active });
  const serving = await servingHost(cluster);
  const report = await observer.stop();
  if (report.overlaps.length > 0) throw new Error(JSON.stringify(report.overlaps));
  const times = cluster.lab.hasMachines ? await unitTimes(serving, 'nginx') : undefined;
  return {
    active: active.name,
    events: await cluster.events(undefined, since),
    lines: await linesSince(),
    report,
    unit: times !== undefined && times.beganMs > beganMs ? times : undefined,
  };
}

/** The host with the site, once all its starts have ended. A node that continues alone knows that only of itself. */
async function servingHost(cluster: TestCluster): Promise<TestCluster['running'][number]> {
  const [only, other] = cluster.running;
  if (only !== undefined && other === undefined) return only;
  await cluster.until('all has started', ({ settled }) => settled);
  return await cluster.activeHost('ip');
}

/** The last answer before the gap. */
function faultAt({ report }: Story): number {
  return report.startedAt + (gapAfter(report, 'fault')?.startMs ?? Number.NaN);
}

function answeredAt({ report }: Story): number | undefined {
  const gap = gapAfter(report, 'fault');
  return gap === undefined ? undefined : report.startedAt + gap.startMs + gap.durationMs;
}

function announcedAt({ report, active }: Story): number | undefined {
  const from = report.marks[0]?.atMs ?? 0;
  const found = report.announcements.find(({ host, atMs }) => host !== active && atMs > from);
  return found === undefined ? undefined : report.startedAt + found.atMs;
}

function eventAt({ events }: Story, holds: (what: Happening) => boolean): number | undefined {
  return events.find(({ what }) => holds(what))?.atMs;
}

function isOf(
  kind: 'ordered' | 'done',
  action: 'start' | 'stop',
  resource: string,
): (what: Happening) => boolean {
  return (what) =>
    what.kind === kind && what.action === action && primitiveOf(what.instance) === resource;
}

function lineAt({ lines }: Story, pattern: RegExp): number | undefined {
  return lines.find(({ text }) => pattern.test(text))?.wallMs;
}

function lastLineAt({ lines }: Story, pattern: RegExp): number | undefined {
  return lines.findLast(({ text }) => pattern.test(text))?.wallMs;
}
