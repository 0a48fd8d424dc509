import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { apiError } from '../../src/api/api-error.ts';
import { ControlServer } from '../../src/daemon/control-server.ts';
import { nodesMax } from '../../src/model/quorum/cluster-size.ts';
import { VOTERS_MAX } from '../../src/model/quorum/survival.ts';
import { FEATURE_LEVEL } from '../../src/model/version.ts';
import { runOrThrow } from '../lab/command.ts';
import { projectRoot } from '../lab/project.ts';
import { hostNames, primitive, sampleConfig } from '../sim/sample-cluster.ts';
import { withSites } from '../sim/sites.ts';
import { LargeCluster } from '../sim/support/large-cluster.ts';
import { settledNode } from '../sim/support/settled-node.ts';
import {
  addWorkers,
  killLeaders,
  loseOwner,
  loseVoters,
  readOnWorkers,
  SILENCE_MS,
} from '../sim/support/worker-drills.ts';
import { measurement, type Target } from './measurement.ts';
import type { BenchOptions } from './options.ts';

type Say = (metric: string, unit: string, samples: readonly number[], target?: Target) => void;

const NODES = nodesMax(FEATURE_LEVEL);
const WORKERS = 200;
const none: Target = { maxMost: 0 };

const parts: Readonly<Record<string, (say: Say, options: BenchOptions) => Promise<void> | void>> = {
  thousand,
  status,
  leaders,
  growth,
};

/** Large clusters in the simulator, whose times are virtual, and the real time of `status`. `--only` selects parts. */
export async function manyNodes(options: BenchOptions): Promise<void> {
  const say: Say = (metric, unit, samples, target) =>
    options.report(measurement({ name: 'nodes', metric, unit }, samples, target));
  for (const [name, part] of Object.entries(parts)) {
    if (options.only.length > 0 && !options.only.includes(name)) continue;
    options.progress(name);
    await part(say, options);
  }
}

function thousand(say: Say): void {
  // The service begins on the last voter, and then moves from worker to worker.
  const cluster = new LargeCluster({ nodes: NODES, standby: VOTERS_MAX - 1 });
  say(`${NODES} nodes start together`, 'ms', [cluster.start()], { maxMost: 30_000 });
  const owner = cluster.ownerOf('db0');
  const transfer = { kind: 'transfer-leadership', to: owner.id, by: 'bench' } as const;
  if (cluster.leader() !== owner) cluster.simulation.request(owner.index, transfer, () => {});
  cluster.run(SILENCE_MS);
  const workers = cluster.workers();
  const streams = workers.map(({ index }) => cluster.simulation.streams.countOf(index));
  say('streams of a worker', '', streams, { maxMost: VOTERS_MAX });
  if (cluster.leader() !== owner) throw new Error('leadership was not transferred');
  say('loss of the leader, which runs the service', 'ms', [loseOwner(cluster)], { maxMost: 3000 });
  const losses = [130, 370].map((pauseMs) => {
    cluster.run(pauseMs);
    return loseOwner(cluster);
  });
  say('loss of a worker, which runs the service', 'ms', losses, { maxMost: 3000 });
  say('other nodes lost', '', [cluster.lost().length - 1 - losses.length], none);
}

/** The real command asks a real control socket, behind which is the machine of one voter. */
async function status(say: Say, { runs }: BenchOptions): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-status-'));
  const socket = join(directory, 'agent.sock');
  const sites = { sizes: [0.4 * NODES, 0.4 * NODES, 0.2 * NODES], roundTripMs: 0 };
  for (const count of [10, 100]) {
    const resources = Array.from({ length: count }, (_, at) =>
      primitive(`db${at}`, { kind: 'process' }),
    );
    const ask = settledNode(
      NODES,
      withSites(sampleConfig(resources), hostNames, sites),
      hostNames.slice(-3),
    );
    const server = new ControlServer({
      socket,
      group: 'no-such-group',
      sockets: [],
      present: () => ({ version: 1 }),
      handle: (request, respond) => respond(ask(request) ?? apiError('bad-request', request.kind)),
    });
    await server.listen();
    const times: number[] = [];
    const before = process.cpuUsage();
    let screen = '';
    try {
      for (let run = 0; run < runs; run += 1) {
        const began = performance.now();
        const env = { ...process.env, HOLDFAST_SOCKET: socket };
        screen = await runOrThrow([join(projectRoot, 'bin/holdfast'), 'status'], { env });
        times.push(performance.now() - began);
      }
    } finally {
      await server.close();
    }
    const { user, system } = process.cpuUsage(before);
    say(`processor time of the agent for it, ${count} resources`, 'ms', [
      (user + system) / 1000 / runs,
    ]);
    say(`status, ${NODES} nodes, ${count} resources`, 'ms', times, { medianMost: 200 });
    say(`lines of it, ${count} resources`, '', [screen.trimEnd().split('\n').length], {
      maxMost: 23,
    });
  }
  rmSync(directory, { recursive: true });
}

function leaders(say: Say, { runs }: BenchOptions): void {
  const cluster = new LargeCluster({ nodes: WORKERS + VOTERS_MAX });
  cluster.start();
  cluster.run(SILENCE_MS);
  const hosts = [cluster.leader(), ...cluster.workers()];
  const [ofLeader = 0, ...ofWorkers] = cluster.messageRates(hosts, 10_000);
  say(`messages of the idle leader, ${WORKERS} workers`, '/s', [ofLeader]);
  say('messages of an idle worker', '/s', ofWorkers, { maxMost: 2 });
  say(
    'messages of the leader for 10 000 reads on 10 workers',
    '',
    [readOnWorkers(cluster, 10_000)],
    { maxMost: 1000 },
  );
  const kills = 4 * runs;
  say(
    `workers lost while the leader is killed ${kills} times`,
    '',
    [killLeaders(cluster, kills).length],
    none,
  );
  say('workers lost with 3 of 7 voters', '', [loseVoters(cluster, 3).length], none);
}

function growth(say: Say): void {
  const cluster = new LargeCluster({ nodes: 320, members: 20 });
  cluster.start();
  say('elections while 300 workers are added in a minute', '', [addWorkers(cluster, 60_000)], none);
  say('nodes lost meanwhile', '', [cluster.lost().length], none);
}
