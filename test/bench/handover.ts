import { setTimeout as pause } from 'node:timers/promises';
import { floatingIp, type TestCluster } from '../e2e/cluster.ts';
import type { MoveLoad, MoveReport } from '../e2e/handover/move-client.ts';
import { leftoversOn, MoveClients, mixedLoad } from '../e2e/handover/move-clients.ts';
import { filterSources } from '../e2e/handover/source-filter.ts';
import { OutsideProgram, WaitingClients } from '../e2e/waiting-clients.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { nodePath } from '../lab/project.ts';
import { holdfast, until } from '../machines/machine-cluster.ts';
import { untilSteady } from './bench-cluster.ts';
import { addressOf, holdfastSite, keepalivedSite, type SiteKind, urlOf } from './handover/sites.ts';
import { measurement, type Target } from './measurement.ts';
import { type BenchOptions, isWanted } from './options.ts';
import { gapOfPowerOff } from './power-off-gap.ts';

const load: MoveLoad = { ...mixedLoad, perSecond: 200, kept: 5, download: 5, websocket: 5 };
/** Between two moves. It is shorter than the life of a connection, so the address returns during a drain. */
const BETWEEN_MS = 1500;
const none = { maxMost: 0 };

type Say = (metric: string, unit: string, samples: readonly number[], target?: Target) => void;

interface Trial {
  readonly cluster: TestCluster;
  readonly kind: SiteKind;
  readonly runs: number;
  readonly say: Say;
}

const trials: readonly (readonly [SiteKind, string, (trial: Trial) => Promise<void>])[] = [
  ['pair', 'moves', moves],
  ['pair', '10 000 connections', manyConnections],
  ['pair', 'rolling update', (it) => command(it, 'resource', 'restart', 'web', '--wait')],
  ['pair', 'patch', patch],
  ['pair', 'power-off', powerOffs],
  ['pair', 'source filter', behindFilter],
  ['farm', 'at rest', atRest],
  ['farm', 'moves', moves],
  ['farm', 'rolling update', (it) => command(it, 'resource', 'restart', 'shop', '--wait')],
  ['exclusive', 'moves', exclusiveMoves],
];

/** Planned moves on booted machines, under clients that never retry. `--runs` is the number of moves. */
export async function handover(options: BenchOptions): Promise<void> {
  const sayFor =
    (title: string): Say =>
    (metric, unit, samples, target) => {
      options.progress(`${title}: ${metric}: ${samples.join(', ')} ${unit}`.trimEnd());
      const name = { name: 'handover', metric: `${title}: ${metric}`, unit };
      options.report(measurement(name, samples, target));
    };
  const wanted = trials.filter(([kind, name]) => isWanted(`${kind}, ${name}`, options));
  for (const [kind, some] of Map.groupBy(wanted, ([it]) => it)) {
    const cluster = await holdfastSite(kind);
    try {
      for (const [, name, trial] of some) {
        await untilSteady(cluster);
        await trial({ cluster, kind, runs: options.runs, say: sayFor(`${kind}, ${name}`) });
      }
    } finally {
      await cluster.down();
    }
  }
  const title = 'keepalived, moves';
  if (isWanted(title, options)) await keepalivedMoves(options.runs, sayFor(title));
}

async function under(
  lab: Lab,
  kind: SiteKind,
  clientLoad: Partial<MoveLoad>,
  work: () => Promise<unknown>,
): Promise<MoveReport> {
  const clients = await MoveClients.start(lab, urlOf(kind), clientLoad);
  await work();
  return await clients.stop();
}

function sayClients({ done, failed, slowestMs }: MoveReport, say: Say, isOwn = true): void {
  const sum = (counts: object): number => Object.values(counts).reduce((a, b) => a + b, 0);
  say('requests and connections', '', [sum(done) + sum(failed)]);
  say('failed', '', [sum(failed)], isOwn ? none : undefined);
  for (const [cause, count] of Object.entries(failed)) say(`failed, ${cause}`, '', [count]);
  say('longest delay', 'ms', [slowestMs], isOwn ? { maxMost: 250 } : undefined);
}

/** Returns the former owner, and the time until the next one has the address. */
async function move({ cluster, kind }: Trial): Promise<{ from: Host; tookMs: number }> {
  const address = addressOf(kind);
  const from = await cluster.activeHost(address);
  const to = cluster.hosts.find((host) => host !== from) ?? from;
  const since = await cluster.lastEvent();
  const beganMs = Date.now();
  await cluster.post(`/v1/resources/${address}/move`, { to: to.name });
  const { atMs } = await cluster.untilEvent(
    ({ what }) => what.kind === 'done' && what.action === 'start' && what.instance === address,
    since,
  );
  return { from, tookMs: atMs - beganMs };
}

async function moveOften(trial: Trial): Promise<readonly number[]> {
  const times: number[] = [];
  for (let run = 0; run < trial.runs; run += 1) {
    await pause(BETWEEN_MS);
    times.push((await move(trial)).tookMs);
  }
  return times;
}

async function moves(trial: Trial): Promise<void> {
  const { cluster, kind, say } = trial;
  const work = async (): Promise<void> => say('move', 'ms', await moveOften(trial));
  sayClients(await under(cluster.lab, kind, load, work), say);
}

/** The same clients for about the same time without a move. Their delays are those of the machine. */
async function atRest({ cluster, kind, runs, say }: Trial): Promise<void> {
  sayClients(await under(cluster.lab, kind, load, () => pause(runs * BETWEEN_MS)), say, false);
}

/** Clients wait for a second here, and connections that stay open end with their server. */
async function exclusiveMoves(trial: Trial): Promise<void> {
  const { cluster, kind, say } = trial;
  const requests = { perSecond: 200, download: 5, upload: 2, lifeMs: 1000 };
  const work = async (): Promise<void> => say('move', 'ms', await moveOften(trial));
  const report = await under(cluster.lab, kind, requests, work);
  sayClients(report, say, false);
  const refused = Object.entries(report.failed).filter(([it]) => it.includes('ECONNREFUSED'));
  say('refused', '', [refused.reduce((sum, [, count]) => sum + count, 0)], none);
}

async function manyConnections(trial: Trial): Promise<void> {
  const { cluster, kind, say } = trial;
  const few = { ...trial, runs: 4 };
  for (const idle of [1, 10_000]) {
    const work = async (): Promise<void> => say(`move with ${idle}`, 'ms', await moveOften(few));
    const report = await under(cluster.lab, kind, { idle }, work);
    if (idle > 1) sayClients(report, say);
    await untilClean(cluster);
  }
}

/** A download that prints the time from its last byte to its end. */
const timedDownload = `let last;
  fetch('http://${floatingIp}/download/2000').then(async ({ body }) => {
    console.log('begun');
    for await (const _ of body) last = performance.now();
  }).catch(() => {}).then(() => console.log('hung', performance.now() - last));`;

/** The connections cannot be passed on, so their clients hang until they are reset. */
async function behindFilter(trial: Trial): Promise<void> {
  const { cluster, kind, runs, say } = trial;
  const hangs: number[] = [];
  while (hangs.length < runs) {
    const from = await cluster.activeHost(addressOf(kind));
    const to = cluster.hosts.find((host) => host !== from) ?? from;
    const removeFilter = await filterSources(from, to);
    const client = new OutsideProgram(cluster.lab, [nodePath, '-e', timedDownload]);
    await client.untilLine(/^begun$/);
    await move(trial);
    hangs.push(Math.round(Number((await client.untilLine(/^hung (.*)/))[1])));
    await untilClean(cluster);
    await removeFilter();
  }
  say('a download hangs', 'ms', hangs, { maxMost: 2000 });
}

async function command({ cluster, kind, say }: Trial, ...argv: readonly string[]): Promise<void> {
  const host = await cluster.activeHost(addressOf(kind));
  sayClients(await under(cluster.lab, kind, load, () => holdfast(host, ...argv)), say);
}

/** The command ends with its own node, and the cluster continues the patch. */
async function patch({ cluster, kind, say }: Trial): Promise<void> {
  const bootsOf = () =>
    Promise.all(
      cluster.hosts.map((it) =>
        it.execOrThrow(['systemctl', 'show', '-P', 'InvocationID', 'application']),
      ),
    );
  const before = await bootsOf();
  const work = async (): Promise<void> => {
    const argv = ['holdfast', 'cluster', 'patch', '--yes', '--reboot=always', '--', 'true'];
    await cluster.hosts[0]?.exec(argv, { timeoutMs: 300_000 }).catch(() => {});
    await until('both have rebooted', async () =>
      (await bootsOf()).every((it) => !before.includes(it)),
    );
    await untilSteady(cluster);
  };
  sayClients(await under(cluster.lab, kind, load, work), say);
}

function untilClean(cluster: TestCluster): Promise<void> {
  const isClean = async () => (await Promise.all(cluster.running.map(leftoversOn))).join('') === '';
  return until('no rule or route is left', isClean, 40_000);
}

/** The loss of the former owner should cost nothing, and that of the next one as much as without a drain. */
async function powerOffs(trial: Trial): Promise<void> {
  const { cluster, say } = trial;
  const gaps = { 'without a drain': [], 'of the next owner': [], 'of the former owner': [] };
  for (let run = 0; run < Math.min(trial.runs, 4); run += 1) {
    for (const [name, samples] of Object.entries<number[]>(gaps)) {
      await untilSteady(cluster);
      const clients = await WaitingClients.open(cluster.lab, floatingIp, 1);
      const { from } = name === 'without a drain' ? { from: undefined } : await move(trial);
      if (name === 'of the former owner') {
        const cut = async () => Promise.all([from?.powerOff(), clients.woken()]);
        samples.push((await under(cluster.lab, 'pair', { perSecond: 200 }, cut)).slowestMs);
      } else samples.push(await gapOfPowerOff(cluster.lab, (await cluster.activeHost('ip')).name));
      await untilClean(cluster);
      clients.kill();
    }
  }
  for (const [name, samples] of Object.entries(gaps)) say(`no answer ${name}`, 'ms', samples);
}

/** Its way to empty a host is to stop there. */
async function keepalivedMoves(runs: number, say: Say): Promise<void> {
  const pair = await keepalivedSite();
  try {
    await pair.untilSteady();
    const work = async (): Promise<void> => {
      for (let run = 0; run < runs; run += 1) {
        const active = await pair.untilSteady();
        await active.execOrThrow(['systemctl', 'restart', 'keepalived']);
        await pause(BETWEEN_MS);
      }
    };
    sayClients(await under(pair.lab, 'pair', load, work), say, false);
  } finally {
    await pair.down();
  }
}
