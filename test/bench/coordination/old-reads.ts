import { measurement } from '../measurement.ts';
import type { BenchOptions } from '../options.ts';
import { value } from './clients.ts';
import { settled } from './failover.ts';
import { type Ensemble, host, startHoldfast, startZooKeeper } from './products.ts';
import { bytesOf, createRecord, requestOf, TreeConnection, treeOp } from './tree-connection.ts';

const scenario = 'old reads';
const OLD_PERCENT_MAX = 5;
const WRITES = 100;
/** Rounds that do not count: both products compile what runs often. */
const WARM_RUNS = 2;
const NO_NODE = -101;

/** How often a client of another server does not find a node whose creation has just been confirmed. */
export async function oldReads(options: BenchOptions): Promise<void> {
  if (options.only.length > 0 && !options.only.includes(scenario)) return;
  for (const start of [startZooKeeper, startHoldfast]) {
    const ensemble = await start();
    try {
      await measure(ensemble, options);
    } finally {
      await ensemble.end();
    }
  }
}

async function measure(ensemble: Ensemble, { runs, report }: BenchOptions): Promise<void> {
  const { name, ports } = ensemble;
  const at = await settled(ensemble);
  const open = (behindLeader: number): Promise<TreeConnection> =>
    TreeConnection.open(host, ports[(at + behindLeader) % ports.length] ?? 0);
  const leader = await open(0);
  const one = await open(1);
  const other = await open(2);
  const ways = {
    'leader to follower': [leader, one, leader, other],
    'follower to follower': [one, other, other, one],
    'follower to leader': [one, leader, other, leader],
  } as const;
  let paths = 0;
  const writesMs: number[] = [];
  const oldPercent = async (writer: TreeConnection, reader: TreeConnection): Promise<number> => {
    let old = 0;
    for (let i = 0; i < WRITES; i += 1) {
      paths += 1;
      const read = requestOf(treeOp.read, bytesOf(`/${paths}`), Buffer.of(0));
      const begunMs = performance.now();
      const error = await writer.ask(requestOf(treeOp.create, createRecord(`/${paths}`, value)));
      if (error !== 0) throw new Error(`${name}: a write failed with ${error}`);
      writesMs.push(performance.now() - begunMs);
      if ((await reader.ask(read)) === NO_NODE) old += 1;
    }
    return (100 * old) / WRITES;
  };
  for (let run = 0; run < WARM_RUNS; run += 1) await oldPercent(one, other);
  writesMs.length = 0;
  for (const [way, [a, b, c, d]] of Object.entries(ways)) {
    const samples: number[] = [];
    for (let run = 0; run < runs; run += 1)
      samples.push(await oldPercent(a, b), await oldPercent(c, d));
    const title = { name: 'coordination', metric: `${scenario}, ${way}: ${name}`, unit: '%' };
    report(
      measurement(title, samples, name === 'holdfast' ? { maxMost: OLD_PERCENT_MAX } : undefined),
    );
  }
  const middleMs = writesMs.toSorted((a, b) => a - b)[writesMs.length >> 1] ?? 0;
  const title = {
    name: 'coordination',
    metric: `${scenario}, time of a write: ${name}`,
    unit: 'ms',
  };
  report(measurement(title, [Number(middleMs.toFixed(2))]));
  for (const connection of [leader, one, other]) connection.close();
}
