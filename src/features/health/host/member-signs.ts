/** What the kernel shows about the members of a group whose check fails. */

import { readdirSync } from 'node:fs';
import type { Sign } from '../../../model/health/health-status.ts';
import type { InstanceId } from '../../../model/ids.ts';
import { awakeTimeMs, hasEnded, processStat } from '../../../runtime/gate/proc.ts';
import { holdersOf, listeningSockets } from '../../../runtime/kernel/sockets.ts';
import { queuedUnixSockets } from '../../../runtime/kernel/unix-sockets.ts';
import type { Signs } from '../model/protocol.ts';

/** Of a larger member only these are read, so that the agent does not stall. It never counts as hanging. */
const THREADS_MAX = 300;
/** A member whose threads run or wait for a CPU for this share of the time is busy. */
const BUSY_SHARE = 0.1;
const STUCK_MS = 2000;

interface Sample {
  readonly atMs: number;
  readonly awakeMs: number;
  /** Since when clients wait for it, and none of its threads has run. */
  readonly stillSinceMs: number | undefined;
}

/** Compares the members from one failed check to the next. */
export class MemberSigns {
  readonly #processesOf: (instance: InstanceId) => readonly number[];
  readonly #samples = new Map<InstanceId, Sample>();

  constructor(processesOf: (instance: InstanceId) => readonly number[]) {
    this.#processesOf = processesOf;
  }

  /** Members without a process are left out. */
  async read(members: readonly InstanceId[]): Promise<Signs> {
    const queued = await queuedSockets();
    return Object.fromEntries(
      members.flatMap((instance) => {
        const sign = this.#signOf(instance, queued);
        return sign === undefined ? [] : [[instance, sign]];
      }),
    );
  }

  #signOf(instance: InstanceId, queued: readonly { readonly inode: number }[]): Sign | undefined {
    const pids = this.#processesOf(instance).slice(0, THREADS_MAX + 1);
    const ids = pids.flatMap(threadsOf);
    const threads = ids
      .slice(0, THREADS_MAX)
      .flatMap((id) => processStat(id) ?? [])
      .filter((it) => !hasEnded(it));
    if (threads.length === 0) return undefined;
    const isAll = ids.length <= THREADS_MAX;
    if (isAll && threads.every(({ state }) => state === 'T' || state === 't')) return 'stopped';
    const atMs = performance.now();
    const before = this.#samples.get(instance);
    const awakeMs = threads.reduce((sum, { pid }) => sum + awakeTimeMs(pid), 0);
    const isAwaited = queued.length > 0 && holdersOf(queued, pids).size > 0;
    // A thread that waits for a slow disk does not run either, and some kernels do not count the time.
    const isAsleep = isAll && awakeMs > 0 && threads.every(({ state }) => state === 'S');
    const isStill = isAwaited && isAsleep;
    const stillSinceMs = awakeMs === before?.awakeMs ? (before.stillSinceMs ?? atMs) : atMs;
    const isWorking =
      threads.some(({ state }) => state === 'D') ||
      (before !== undefined && awakeMs - before.awakeMs > BUSY_SHARE * (atMs - before.atMs));
    const sample = { atMs, awakeMs, stillSinceMs: isStill ? stillSinceMs : undefined };
    this.#samples.set(instance, sample);
    if (isStill && atMs - stillSinceMs >= STUCK_MS) return 'stuck';
    return isAwaited || isWorking ? 'busy' : 'idle';
  }
}

/** The listening sockets with connections that nothing has accepted. A kernel may lack the module for either list. */
async function queuedSockets(): Promise<readonly { readonly inode: number }[]> {
  const tcp = await listeningSockets('tcp').catch(() => []);
  const unix = await queuedUnixSockets().catch(() => []);
  return [...tcp.filter(({ receiveQueue }) => receiveQueue > 0), ...unix];
}

function threadsOf(pid: number): readonly number[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map(Number);
  } catch {
    return []; // It has just ended.
  }
}
