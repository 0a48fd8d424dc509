import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as pause } from 'node:timers/promises';
import { bundle } from '../../build/bundle.ts';
import { ClusterVoter } from '../../src/features/witness/process/cluster-voter.ts';
import { nodeId } from '../../src/model/ids.ts';
import { WriteCheck } from '../../src/runtime/disk/write-check.ts';
import { floatingIp, TestCluster, webConfig } from '../e2e/cluster.ts';
import { createWitnessedPair, startWitness } from '../e2e/witnessed-pair.ts';
import { createLoopbackCluster, directoriesIn } from '../features/witness/loopback-cluster.ts';
import { Lab } from '../lab/lab.ts';
import { gapAfter } from '../lab/observation.ts';
import { projectRoot } from '../lab/project.ts';
import { measurement } from './measurement.ts';
import { type BenchOptions, eachAge } from './options.ts';

const CLUSTERS = 50;
const FIRST_PORT = 20_000;
/** As the unit of an agent has it. */
const NICENESS = -10;
const JOIN_MS = 180_000;
const SETTLE_MS = 20_000;
/** Each cluster sends its slow heartbeats once in this time. */
const PERIOD_MS = 4000;
/** From about here on a node misses a round of its peer. */
const STALL_MS = 100;
/** Ticks of /proc/PID/stat: 100 a second. */
const TICK_MS = 10;
const witness = nodeId('w');
const name = 'witness';

/**
 * One shared witness for 50 clusters: its memory and processor time, and whether the failure of one cluster shows in
 * another. Then the gap for clients when a node of a pair loses power, with a shared witness as the only other voter.
 */
export async function sharedWitness(options: BenchOptions): Promise<void> {
  const isWanted = (text: string): boolean =>
    options.only.length === 0 || options.only.some((part) => text.includes(part));
  if (isWanted('footprint')) await footprint(options);
  if (isWanted('takeover')) await takeover(options);
}

async function footprint(options: BenchOptions): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-bench-'));
  const many = new ManyClusters(directory);
  try {
    setPriority(NICENESS);
    options.progress(`${CLUSTERS} clusters of two nodes in this process, their witness in another`);
    await many.start();
    await eachAge(options, SETTLE_MS / 1000, (age) => measureIdle(many, age, options));
    const disturbed = await many.disturbedByFailure();
    options.report(
      measurement(
        { name, metric: 'other clusters that a failed one disturbs', unit: '' },
        [disturbed],
        {
          maxMost: 0,
        },
      ),
    );
  } finally {
    await many.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

/**
 * All nodes share this process. If it stalls, each of them misses its peer and needs the witness, which is then not idle: the
 * target is for the periods without that, and the time of all periods stands beside it.
 */
async function measureIdle(many: ManyClusters, age: string, options: BenchOptions): Promise<void> {
  const all = { ticks: 0, ms: 0 };
  const idle = { ticks: 0, ms: 0 };
  const delays = monitorEventLoopDelay();
  delays.enable();
  const hasStalled = async (): Promise<boolean> => {
    delays.reset();
    await pause(PERIOD_MS);
    return delays.max / 1e6 > STALL_MS;
  };
  let wasStalled = await hasStalled();
  while (all.ms < options.seconds * 1000) {
    const began = performance.now();
    const before = many.witnessTicks();
    const isStalled = await hasStalled();
    const ms = performance.now() - began;
    const ticks = many.witnessTicks() - before;
    for (const sum of isStalled || wasStalled ? [all] : [all, idle]) {
      sum.ms += ms;
      sum.ticks += ticks;
    }
    wasStalled = isStalled;
  }
  delays.disable();
  const report = (metric: string, unit: string, value: number, medianMost?: number): void => {
    const target = medianMost === undefined ? {} : { medianMost };
    options.report(measurement({ name, metric: `${metric} (${age})`, unit }, [value], target));
  };
  const percent = ({ ticks, ms }: typeof all): number => (ticks * TICK_MS * 100) / ms;
  const memory = many.witnessMemory();
  report('processor time', '% of a core', percent(idle.ms > 0 ? idle : all), 2);
  report('processor time, with stalls of the nodes', '% of a core', percent(all));
  report('time without stalls of the nodes', 's', idle.ms / 1000);
  report('memory: PSS', 'MiB', memory.Pss ?? 0, 60);
  report('memory: RSS, with the program text of Node.js', 'MiB', memory.Rss ?? 0);
  report('memory: anonymous', 'MiB', memory.Pss_Anon ?? 0);
}

/** The nodes run here with the real state machines and sockets; the witness is the program as it is shipped. */
class ManyClusters {
  readonly #directory: string;
  readonly #pairs: (readonly ClusterVoter[])[] = [];
  #program: ChildProcess | undefined;

  constructor(directory: string) {
    this.#directory = directory;
  }

  async start(): Promise<void> {
    await bundle();
    const state = join(this.#directory, 'state');
    const run = join(this.#directory, 'run');
    const places = [];
    for (let at = 0; at < CLUSTERS; at += 1) {
      const id = `c${at}`;
      const files = { etc: join(state, id, 'identity'), state: join(state, id, 'state') };
      const own = directoriesIn(join(this.#directory, 'nodes', id));
      const port = FIRST_PORT + 3 * at;
      const made = { ...files, run: join(run, id) };
      places.push(await createLoopbackCluster(own.state, made, id, port));
    }
    const env = { HOLDFAST_DIST: '1', HOLDFAST_WITNESS_STATE: state, HOLDFAST_WITNESS_RUN: run };
    this.#program = spawn(join(projectRoot, 'bin/holdfast'), ['witness', 'run'], {
      env: { ...process.env, ...env },
      stdio: 'ignore',
    });
    for (const { nodes } of places) this.#pairs.push(await Promise.all(nodes.map(startNode)));
    const endsAt = performance.now() + JOIN_MS;
    const nodes = this.#pairs.flat();
    while (!nodes.every((node) => node.state.member(witness)?.presence === 'joined')) {
      if (performance.now() > endsAt) throw new Error('not all clusters have their witness');
      await pause(200);
    }
  }

  /** Both nodes of one cluster end. Returns the number of others whose log grows. */
  async disturbedByFailure(): Promise<number> {
    const [failed = [], ...others] = this.#pairs;
    const indexes = (): readonly (number | undefined)[] =>
      others.map(([node]) => node?.state.index);
    const before = indexes();
    await Promise.all(failed.map((node) => node.close()));
    await pause(SETTLE_MS);
    return indexes().filter((number, at) => number !== before[at]).length;
  }

  witnessTicks(): number {
    const fields = this.#read('stat')
      .replace(/^.*\) /, '')
      .split(' ');
    return Number(fields[11]) + Number(fields[12]);
  }

  /** In MiB. */
  witnessMemory(): Readonly<Record<string, number>> {
    const lines = [...this.#read('smaps_rollup').matchAll(/^(\w+): +(\d+) kB/gm)];
    return Object.fromEntries(lines.map(([, key = '', kb]) => [key, Number(kb) / 1024]));
  }

  async stop(): Promise<void> {
    await Promise.all(this.#pairs.flat().map((node) => node.close()));
    if (this.#program === undefined || this.#program.exitCode !== null) return;
    const ended = once(this.#program, 'exit');
    this.#program.kill('SIGKILL');
    await ended;
  }

  #read(file: string): string {
    return readFileSync(`/proc/${this.#program?.pid}/${file}`, 'latin1');
  }
}

function startNode(directories: Parameters<typeof ClusterVoter.start>[0]['directories']) {
  return ClusterVoter.start({
    writeCheck: new WriteCheck({ path: `${directories.state}/check` }),
    directories,
    hasRole: () => true,
    isSharedWitness: false,
    report: () => {},
    onEnd: () => {},
  });
}

/** The node with the service loses power; the shared witness is the only other voter. */
async function takeover(options: BenchOptions): Promise<void> {
  const names = ['alpha', 'beta', 'witness'];
  const lab = await Lab.up({ name: `bench${process.pid % 1_000_000}`, hosts: names, owned: true });
  try {
    const cluster = TestCluster.on(lab);
    await startWitness(lab.host('witness'));
    const pair = ['alpha', 'beta'] as const;
    await createWitnessedPair(cluster, pair, lab.host('witness'), webConfig('default'));
    const gaps: number[] = [];
    for (let run = 1; run <= options.runs; run += 1) {
      gaps.push(await powerOffActive(cluster));
      options.progress(`power-off ${run}/${options.runs}: ${Math.round(gaps.at(-1) ?? 0)} ms`);
    }
    const title = { name, metric: 'takeover, power-off with a shared witness', unit: 'ms' };
    options.report(measurement(title, gaps, { medianMost: 1200 }));
  } finally {
    await lab.down();
  }
}

async function powerOffActive(cluster: TestCluster): Promise<number> {
  const nodes = [cluster.host('alpha'), cluster.host('beta')];
  for (const host of nodes) {
    await cluster.until(
      `${host.name} and its peers are well`,
      ({ settled, peers, raft }) =>
        settled && raft.voters.length === 3 && peers.every(({ heard, agent }) => heard && agent),
      { host },
    );
  }
  await pause(SETTLE_MS / 4); // A heart that has just started grants nothing for a while (R8).
  const active = await cluster.activeHost();
  const observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer();
  await observer.mark('fault');
  await active.powerOff();
  await observer.waitForAnswer({ notFrom: active.name, timeoutMs: 30_000 });
  const report = await observer.stop();
  await active.powerOn();
  if (report.overlaps.length > 0) throw new Error(`two owners: ${JSON.stringify(report.overlaps)}`);
  return gapAfter(report, 'fault')?.durationMs ?? 0;
}
