import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { HostCheckUp } from '../../api/host-check-up.ts';

/** A write of the log is about so large. */
const WRITE_BYTES = 4096;
const WRITES = 25;
/** A disk this slow is known well enough after fewer writes. */
const WRITES_MAX_MS = 3000;

type WriteTimes = Pick<HostCheckUp['disk'], 'fsyncMedianMs' | 'fsyncMaxMs'>;

/** Duration of a durable write in a directory; empty if it fails, for example because the disk is full. */
export async function measureDisk(directory: string): Promise<WriteTimes> {
  const path = join(directory, `.check-up-${process.pid}`);
  try {
    return await measureWrites(path);
  } catch {
    return { fsyncMedianMs: undefined, fsyncMaxMs: undefined };
  } finally {
    await rm(path, { force: true }).catch(() => undefined);
  }
}

async function measureWrites(path: string): Promise<WriteTimes> {
  const file = await open(path, 'w', 0o600);
  const times: number[] = [];
  try {
    const endsAt = performance.now() + WRITES_MAX_MS;
    const data = Buffer.alloc(WRITE_BYTES, 1);
    while (times.length < WRITES && (times.length === 0 || performance.now() < endsAt)) {
      const before = performance.now();
      await file.write(data);
      await file.datasync();
      times.push(performance.now() - before);
    }
  } finally {
    await file.close();
  }
  const sorted = times.toSorted((a, b) => a - b);
  return {
    fsyncMedianMs: rounded(sorted[Math.floor(sorted.length / 2)] ?? 0),
    fsyncMaxMs: rounded(sorted.at(-1) ?? 0),
  };
}

/** Sleeps for 2 ms again and again for a second, in a thread of its own. */
const sleeper = `
const { parentPort } = require('node:worker_threads');
const cell = new Int32Array(new SharedArrayBuffer(4));
const end = performance.now() + 1000;
let latest = 0;
for (let now = performance.now(); now < end; ) {
  Atomics.wait(cell, 0, 0, 2);
  const woken = performance.now();
  latest = Math.max(latest, woken - now - 2);
  now = woken;
}
parentPort.postMessage(latest);
`;

/** How much later than it asked for a program is woken up on this host, at worst within a second. */
export function measureLateness(): Promise<number> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(sleeper, { eval: true });
    worker.once('message', (latest: number) => resolve(rounded(latest)));
    worker.once('error', reject);
  });
}

function rounded(ms: number): number {
  return Math.round(ms * 100) / 100;
}
