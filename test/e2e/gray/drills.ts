import { setTimeout as pause } from 'node:timers/promises';
import { problemsOf } from '../../../src/api/problems.ts';
import type { StatusReport } from '../../../src/api/requests.ts';
import { moveSite } from '../../bench/bench-cluster.ts';
import type { Host } from '../../lab/host.ts';
import { mountLoopDisk } from '../../lab/loop-disk.ts';
import { gapAfter } from '../../lab/observation.ts';
import type { ObserverHandle } from '../../lab/observer-handle.ts';
import { projectRoot } from '../../lab/project.ts';
import { runningProcesses } from '../../lab/running-processes.ts';
import { floatingIp, TestCluster, webConfig } from '../cluster.ts';
import { faultyUnit } from '../faulty-unit.ts';
import { type GrayFault, type Repair, stateDirectory } from './faults.ts';

const patienceMs = 60_000;
/** The limit of tests, with room for a busy machine. The bench has the targets. */
export const RECOVERY_MAX_MS = 30_000;
/** Longer than a node needs to notice a fault and the cluster to end a lease, together. */
const ON_ALL_MS = 12_000;

/** The site stays where it runs, and beta is the first choice after a failure. */
const config = `${webConfig('default').replace('loss-limit: 0', 'loss-limit: 0, stickiness: 1000')}rules:
  - prefer: { resource: site, node: beta, score: 10 }
`;

export interface IdleResult {
  /** For a fault that disables: when the status of another node named the node, in ms, and what the commands printed there. */
  readonly named:
    | { readonly afterMs: number; readonly status: string; readonly check: string }
    | undefined;
  /** Where the site went when its own node failed, and how long a client waited, in ms. */
  readonly heir: string;
  readonly downMs: number;
}

/** Five voters with a web site. Faults strike beta; every drill throws if two hosts had the site. */
export class GrayDrills {
  readonly #name: string;
  #cluster: TestCluster | undefined;

  constructor(name: string) {
    this.#name = name;
  }

  async down(): Promise<void> {
    await this.#cluster?.down();
    this.#cluster = undefined;
  }

  /** beta runs nothing. The node of the site fails. */
  onIdleNode(fault: GrayFault): Promise<IdleResult> {
    return this.#drill({ site: 'gamma', leader: 'alpha' }, async (cluster, observer, strike) => {
      await strike(fault, cluster.host('beta'));
      const named = fault.effect === 'disables' ? await untilNamed(cluster, fault) : undefined;
      await observer.mark('failure');
      await cluster.lab.partition([['gamma'], ['client', 'alpha', 'beta', 'delta', 'epsilon']]);
      const answer = await observer.waitForAnswer({ notFrom: 'gamma', timeoutMs: patienceMs });
      return { named, heir: answer.host, downMs: await downtime(observer) };
    });
  }

  /** The web server dies on beta: right after the fault if beta leads, otherwise once it shows. Returns how long a client waited, in ms. */
  onServiceNode(fault: GrayFault, leader: 'alpha' | 'beta'): Promise<number> {
    return this.#drill({ site: 'beta', leader }, async (cluster, observer, strike) => {
      const host = cluster.host('beta');
      await strike(fault, host);
      // Small messages still pass until the first large one.
      if (fault.effect === 'disables' && leader !== 'beta') await untilNamed(cluster, fault);
      await observer.mark('failure');
      await killServer(host);
      await observer.waitForAnswer({ timeoutMs: patienceMs });
      // beta may have restarted its server just before the end of its lease froze it.
      const running = cluster.hosts.map((host) => runningProcesses(host, /^nginx: /));
      if (running.filter(({ length }) => length > 0).length > 1) throw new Error('two web servers');
      return await downtime(observer);
    });
  }

  /** Returns what has stopped or moved during the fault and after its repair. */
  async onAllNodes(fault: GrayFault): Promise<readonly string[]> {
    const places = { site: 'beta', leader: 'alpha' };
    let since = 0;
    let before = '';
    const servers = async ({ hosts }: TestCluster): Promise<string> =>
      (await Promise.all(hosts.map(serverPids))).join(';');
    const during = await this.#drill(places, async (cluster, _observer, strike) => {
      since = await cluster.lastEvent();
      before = await servers(cluster);
      await Promise.all(cluster.hosts.map((host) => strike(fault, host)));
      await pause(ON_ALL_MS);
      return await servers(cluster);
    });
    const cluster = this.#cluster;
    const after = cluster === undefined ? during : await servers(cluster);
    const events = (await cluster?.events(undefined, since)) ?? [];
    const harm = events
      .map(({ what }) => what)
      .filter(
        (what) => what.kind === 'node-lost' || (what.kind === 'ordered' && what.action !== 'probe'),
      )
      .map((what) => JSON.stringify(what));
    return during === before && after === before ? harm : [...harm, 'the web server has ended'];
  }

  /** Repairs all faults afterwards, and waits until the nodes have returned by themselves. */
  async #drill<Result>(
    places: { readonly site: string; readonly leader: string },
    action: (
      cluster: TestCluster,
      observer: ObserverHandle,
      strike: (fault: GrayFault, host: Host) => Promise<void>,
    ) => Promise<Result>,
  ): Promise<Result> {
    const cluster = await this.#ready(places);
    const { lab } = cluster;
    const repairs: Repair[] = [];
    let isRepairable = true;
    const strike = async (fault: GrayFault, host: Host): Promise<void> => {
      const peer = cluster.host(host.name === 'alpha' ? 'beta' : 'alpha');
      isRepairable &&= fault.needsNewDisk !== true;
      repairs.push(await fault.strike(host, { lab, peer }));
    };
    const observer = await lab.observe({ address: floatingIp });
    let isUsable = false;
    try {
      await observer.waitForAnswer();
      const result = await action(cluster, observer, strike).finally(async () => {
        await Promise.all(repairs.map((repair) => repair()));
        await lab.heal();
      });
      if (!isRepairable) return result;
      await cluster.untilCalm();
      isUsable = true;
      return result;
    } finally {
      await observer.stop();
      if (!isUsable) await this.down();
    }
  }

  async #ready(places: { readonly site: string; readonly leader: string }): Promise<TestCluster> {
    this.#cluster ??= await TestCluster.up({
      name: this.#name,
      hosts: 5,
      config,
      unit: faultyUnit,
      prepare: (host) => mountLoopDisk(host, stateDirectory),
    });
    const cluster = this.#cluster;
    await cluster.post('/v1/cleanup', {});
    await cluster.until('five voters that work', isWhole, { host: await cluster.leader() });
    await moveSite(cluster, cluster.host(places.site));
    await cluster.untilCalm();
    while ((await cluster.leader()).name !== places.leader) {
      await cluster.post('/v1/leadership', { to: places.leader });
      await cluster.untilCalm();
    }
    return cluster;
  }
}

function isWhole({ raft, facts }: StatusReport): boolean {
  return raft.voters.length === 5 && facts.members.every(({ behind }) => behind === undefined);
}

/** If only the leader has no stream to beta, another node leads and beta works again. */
function isBetaBehind({ facts, raft }: StatusReport): boolean {
  const isMarked = facts.members.some(
    ({ node, behind }) => node === 'beta' && behind !== undefined,
  );
  return isMarked || raft.leader !== 'alpha';
}

function namesBeta(status: StatusReport): boolean {
  return problemsOf(status).some(({ text }) => text.startsWith('beta is behind'));
}

async function untilNamed(cluster: TestCluster, fault: GrayFault): Promise<IdleResult['named']> {
  const host = cluster.host('alpha');
  const began = performance.now();
  // A fault between two nodes is named only until another node leads, which can happen between two questions.
  const isNoticed = (status: StatusReport): boolean =>
    namesBeta(status) ||
    (fault.name.endsWith('to one peer') && (status.raft.leader ?? 'alpha') !== 'alpha');
  await cluster.until('beta is named', isNoticed, { host, timeoutMs: patienceMs });
  const afterMs = performance.now() - began;
  const screen = async (command: string): Promise<string> =>
    (await host.exec([`${projectRoot}/bin/holdfast`, command])).stdout;
  await cluster.until('the cluster avoids beta', isBetaBehind, { host, timeoutMs: patienceMs });
  return { afterMs, status: await screen('status'), check: await screen('check') };
}

/** Returns when none of its processes can answer any more. */
export async function killServer(host: Host): Promise<void> {
  const pids = await serverPids(host);
  await host.exec(['kill', '-KILL', ...pids]);
  while ((await serverPids(host)).some((pid) => pids.includes(pid))) await pause(10);
}

async function serverPids(host: Host): Promise<readonly string[]> {
  const { stdout } = await host.exec(['pgrep', '--exact', '--runstates=RSD', 'nginx']);
  return stdout.split('\n').filter((line) => line !== '');
}

async function downtime(observer: ObserverHandle): Promise<number> {
  const report = await observer.stop();
  if (report.overlaps.length > 0) throw new Error(`two owners: ${JSON.stringify(report.overlaps)}`);
  return gapAfter(report, 'failure')?.durationMs ?? 0;
}
