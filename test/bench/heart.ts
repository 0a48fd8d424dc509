import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { bundle } from '../../build/bundle.ts';
import { becomeRealTime } from '../../src/heart/real-time.ts';
import { defaultOptions } from '../../src/model/config.ts';
import { processorWaitMs } from '../../src/runtime/gate/proc.ts';
import { storeNodeFile } from '../../src/runtime/identity/node-file.ts';
import { nodeEnvironment, nodeFlags } from '../e2e/node-flags.ts';
import { directoriesIn } from '../features/witness/loopback-cluster.ts';
import { freePorts } from '../free-ports.ts';
import { clusterId, NODES, type PlannedNode, plannedNode, plannedNodes } from './heart/plan.ts';
import { PlayedWorker } from './heart/played-worker.ts';
import { measurement, type Target } from './measurement.ts';
import { tickMs } from './node-processes.ts';
import type { BenchOptions } from './options.ts';

/** Workers use all links for a while after a late ack, and a new voter promises nothing (R8). */
const SETTLE_MS = 12_000;
const WAIT_MS = 30_000;

/**
 * The heart of a voter, as it is shipped, with 999 workers that this process plays. It is their only voter, so each lease
 * depends on it; one of five voters gets the same heartbeats.
 */
export async function heartOfVoter(options: BenchOptions): Promise<void> {
  const report = (metric: string, unit: string, samples: number[], target?: Target): void =>
    options.report(measurement({ name: 'heart', metric, unit }, samples, target));
  const [port = 0] = await freePorts(1);
  const voter = new MeasuredHeart(plannedNode(1, port));
  const workers = plannedNodes(port)
    .slice(1)
    .map((own) => new PlayedWorker(own, voter.own));
  try {
    await voter.start(port);
    await becomeRealTime(); // As the hearts that this process plays.
    options.progress(`${NODES - 1} workers start`);
    const began = performance.now();
    for (const worker of workers) await worker.start();
    await until(() => voter.connected === NODES - 1 && workers.every(({ hasLease }) => hasLease));
    report('start of all workers until all links are up', 'ms', [performance.now() - began]);
    await pause(SETTLE_MS);
    options.progress(`idle for ${options.seconds} s (heart: pid ${voter.pid})`);
    const sent = (): number => workers.reduce((total, { packetsSent }) => total + packetsSent, 0);
    const sentBefore = sent();
    const percent = await voter.percentOver(options.seconds * 1000);
    report('packets that the voter gets', 'per s', [(sent() - sentBefore) / options.seconds]);
    report(`processor time of a voter of ${NODES} nodes`, '% of a core', [percent], {
      medianMost: 20,
    });
    report('memory of its heart (RSS)', 'MB', [voter.residentMb]);
    const freeMs: number[] = [];
    for (const worker of workers.splice(0, options.runs)) {
      freeMs.push(await untilFree(voter, [worker]));
    }
    report('power-off of a node until its resources are free', 'ms', freeMs, { maxMost: 3000 });
    report('the same for 300 nodes together', 'ms', [
      await untilFree(voter, workers.splice(0, 300)),
    ]);
    const lost = workers.reduce((total, { leasesLost }) => total + leasesLost, 0);
    report('leases that other nodes lost', '', [lost], { maxMost: 0 });
  } finally {
    await Promise.all([voter.stop(), ...workers.map((worker) => worker.powerOff())]);
  }
}

/** The measured time until the voter has promised, and `self-stop`, for which the leader waits after that (R7). */
async function untilFree(voter: MeasuredHeart, workers: readonly PlayedWorker[]): Promise<number> {
  const began = performance.now();
  await Promise.all(workers.map((worker) => worker.powerOff()));
  await until(() => workers.every(({ own }) => voter.promised.has(own.node)));
  return performance.now() - began + defaultOptions.selfStopMs;
}

async function until(isTrue: () => boolean): Promise<void> {
  const endsAt = performance.now() + WAIT_MS;
  while (!isTrue()) {
    if (performance.now() > endsAt) {
      const waitedS = Math.round((processorWaitMs(process.pid) ?? 0) / 1000);
      throw new Error(
        `timed out, after the workers waited ${waitedS} s for a processor: ${isTrue}`,
      );
    }
    await pause(10);
  }
}

/** The program of the heart, in a directory of its own, with `played-agent.ts` as its agent. */
class MeasuredHeart {
  readonly own: PlannedNode;
  readonly promised = new Set<string>();
  /** Number of peers to which all links are up; undefined before the first view. */
  connected: number | undefined;
  readonly #directory = mkdtempSync(join(tmpdir(), 'holdfast-bench-'));
  #program: ChildProcess | undefined;

  constructor(own: PlannedNode) {
    this.own = own;
  }

  get pid(): number | undefined {
    return this.#program?.pid;
  }

  get residentMb(): number {
    const status = readFileSync(`/proc/${this.pid}/status`, 'latin1');
    return Number(/^VmRSS:\s+(\d+)/m.exec(status)?.[1]) / 1024;
  }

  async start(port: number): Promise<void> {
    const dist = join(this.#directory, 'dist');
    await bundle(dist);
    const agent = import.meta.resolve('./heart/played-agent.ts');
    writeFileSync(join(dist, 'agent.js'), `import ${JSON.stringify(agent)};\n`);
    const directories = directoriesIn(this.#directory);
    for (const path of Object.values(directories)) mkdirSync(path, { mode: 0o700 });
    const { node, number, addresses: links } = this.own;
    const known = { seeds: [], secrets: { datagramKeys: [] } };
    storeNodeFile(directories, { format: 1, clusterId, node, number, links, ...known });
    const env = {
      PATH: process.env.PATH,
      ...nodeEnvironment,
      HOLDFAST_ETC: directories.etc,
      HOLDFAST_STATE: directories.state,
      HOLDFAST_RUN: directories.run,
      // An ordinary directory: this heart runs nothing, and gets no control groups of this machine.
      HOLDFAST_CGROUP_ROOT: join(this.#directory, 'groups'),
      HOLDFAST_BENCH_PORT: String(port),
    };
    const argv = [...nodeFlags, join(dist, 'heart.js')];
    const program = spawn(process.execPath, argv, { env, stdio: ['ignore', 'pipe', 'ignore'] });
    this.#program = program;
    process.once('exit', () => program.kill('SIGKILL')); // Also if the bench is interrupted.
    createInterface(program.stdout).on('line', (line) => {
      const [word, value = ''] = line.split(' ');
      if (word === 'connected') this.connected = Number(value);
      if (word === 'promised') this.promised.add(value);
    });
    await until(() => this.connected !== undefined);
  }

  async percentOver(ms: number): Promise<number> {
    const began = performance.now();
    const before = this.#ticks();
    await pause(ms);
    return ((this.#ticks() - before) * tickMs * 100) / (performance.now() - began);
  }

  async stop(): Promise<void> {
    if (this.#program?.exitCode === null) {
      const ended = once(this.#program, 'exit');
      this.#program.kill('SIGKILL');
      await ended;
    }
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #ticks(): number {
    const stat = readFileSync(`/proc/${this.pid}/stat`, 'latin1');
    const fields = stat.replace(/^.*\) /, '').split(' ');
    return Number(fields[11]) + Number(fields[12]);
  }
}
