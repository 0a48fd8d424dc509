import { setTimeout as pause } from 'node:timers/promises';
import { measurement } from '../measurement.ts';
import type { BenchOptions } from '../options.ts';
import { value } from './clients.ts';
import {
  type Ensemble,
  fourLetterWord,
  host,
  startHoldfast,
  startZooKeeper,
  untilReady,
} from './products.ts';
import {
  bytesOf,
  createRecord,
  int,
  requestOf,
  TreeConnection,
  treeOp,
} from './tree-connection.ts';

const TARGET_MS = 200;
const path = '/failover';
const write = requestOf(treeOp.write, bytesOf(path), bytesOf(value), int(-1));

/** From the death of the leader until a client of another server has the answer to its next write. */
export async function leaderKilled(options: BenchOptions): Promise<void> {
  if (options.only.length > 0 && !options.only.includes('leader killed')) return;
  for (const start of [startZooKeeper, startHoldfast]) {
    const ensemble = await start();
    try {
      const samples: number[] = [];
      let reconnects = 0;
      for (let run = 0; run < options.runs; run += 1) {
        const { tookMs, reconnected } = await failOver(ensemble);
        samples.push(Math.round(tookMs));
        if (reconnected) reconnects += 1;
        options.progress(`${ensemble.name} · leader killed: ${samples.at(-1)} ms`);
      }
      const isOurs = ensemble.name === 'holdfast';
      const title = { name: 'coordination', metric: `leader killed: ${ensemble.name}`, unit: 'ms' };
      options.report(measurement(title, samples, isOurs ? { maxMost: TARGET_MS } : undefined));
      const lost = { ...title, metric: `${title.metric}, connections lost`, unit: '' };
      options.report(measurement(lost, [reconnects], isOurs ? { maxMost: 0 } : undefined));
    } finally {
      await ensemble.end();
    }
  }
}

async function failOver(
  ensemble: Ensemble,
): Promise<{ readonly tookMs: number; readonly reconnected: boolean }> {
  const leader = await settled(ensemble);
  const port = ensemble.ports[(leader + 1) % ensemble.ports.length] ?? 0;
  let connection = await TreeConnection.open(host, port);
  await connection.ask(requestOf(treeOp.create, createRecord(path, value)));
  if ((await connection.ask(write)) !== 0) throw new Error(`${ensemble.name}: a write failed`);
  await pause(500);
  const begunMs = performance.now();
  const killed = ensemble.kill(leader);
  let reconnected = false;
  while ((await connection.ask(write)) !== 0) {
    reconnected = true;
    await untilReady('a new session', async () => {
      connection = await TreeConnection.open(host, port);
      return true;
    });
  }
  const tookMs = performance.now() - begunMs;
  await killed;
  connection.close();
  ensemble.start(leader);
  return { tookMs, reconnected };
}

/** Waits until all servers take part, and returns which one leads. */
export async function settled({ name, ports }: Ensemble): Promise<number> {
  let leader = -1;
  await untilReady(`three servers of ${name}`, async () => {
    const answers = await Promise.all(ports.map((port) => fourLetterWord(port, 'srvr')));
    leader = answers.findIndex((answer) => answer.includes('Mode: leader'));
    return leader >= 0 && answers.every((answer) => answer.includes('Mode: '));
  });
  return leader;
}
