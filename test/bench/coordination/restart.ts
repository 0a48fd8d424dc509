import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { getPriority, setPriority } from 'node:os';
import { nicenessOf } from '../../e2e/service-unit.ts';
import { measurement } from '../measurement.ts';
import type { BenchOptions } from '../options.ts';
import { value } from './clients.ts';
import { settled } from './failover.ts';
import { type Ensemble, host, startHoldfast, untilReady } from './products.ts';
import { createRecord, requestOf, TreeConnection, treeOp } from './tree-connection.ts';

const scenario = 'restart under load';
const LOAD = 30;
const TARGET_MS = 2000;
/** The load ends by itself, whatever becomes of the bench. A restart that outlasts it has missed the target anyway. */
const LOAD_MAX_SECONDS = 9;
const LAST_BEGINS_MS = 5000;

/**
 * Where the load runs. Linux shares the processors between units first, and here between sessions (`autogroup`). Without
 * either, only the `Nice=` of the service helps it.
 */
const places = { 'in another unit': true, 'without control groups': false };

/** From the start of a server until it has confirmed a write to a new client, while 30 other processes want a processor. */
export async function restartUnderLoad(options: BenchOptions): Promise<void> {
  if (options.only.length > 0 && !options.only.includes(scenario)) return;
  const usual = getPriority();
  // The servers inherit it.
  setPriority(nicenessOf('coordination'));
  const ensemble = await startHoldfast();
  try {
    let restarts = 0;
    for (const [place, isApart] of Object.entries(places)) {
      await settled(ensemble);
      const samples: number[] = [];
      await underLoad(isApart, async () => {
        const lastAtMs = performance.now() + LAST_BEGINS_MS;
        while (samples.length < options.runs && performance.now() < lastAtMs) {
          restarts += 1;
          samples.push(Math.round(await restart(ensemble, restarts)));
        }
      });
      const title = { name: 'coordination', metric: `${scenario}, ${place}`, unit: 'ms' };
      options.report(measurement(title, samples, { maxMost: TARGET_MS }));
    }
  } finally {
    setPriority(usual);
    await ensemble.end();
  }
}

async function restart(ensemble: Ensemble, run: number): Promise<number> {
  const server = run % ensemble.ports.length;
  await ensemble.kill(server);
  const begunMs = performance.now();
  ensemble.start(server);
  await untilReady('a write at the restarted server', async () => {
    const connection = await TreeConnection.open(host, ensemble.ports[server] ?? 0);
    const error = await connection.ask(requestOf(treeOp.create, createRecord(`/${run}`, value)));
    connection.close();
    return error === 0;
  });
  return performance.now() - begunMs;
}

async function underLoad(isApart: boolean, measure: () => Promise<void>): Promise<void> {
  const loop = `while ((SECONDS < ${LOAD_MAX_SECONDS})); do :; done`;
  // The shell ends its loops when its input is closed.
  const script = `renice --priority 0 $$ > /dev/null; for _ in {1..${LOAD}}; do ${loop} & done; echo; read; kill $(jobs -p); wait`;
  const shell = spawn('bash', ['-c', script], { detached: isApart });
  const ended = once(shell, 'exit');
  try {
    await once(shell.stdout, 'data');
    await measure();
  } finally {
    shell.stdin.end();
    await ended;
  }
}
