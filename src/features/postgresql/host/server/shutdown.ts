/* A fast shutdown of PostgreSQL waits for each sender and for the archiver. None of them may keep clients waiting. */

import { readText } from '../../../../runtime/gate/proc.ts';
import { readDisk } from './disk-state.ts';
import type { Installation } from './installation.ts';
import { childrenOf, endProcess, isRunning, signalOwn } from './processes.ts';
import { REPLICA_ROLE } from './session.ts';
import { comesTrue } from './waiting.ts';

/** A logical consumer that works takes its last changes within this time. */
const GRACE_MS = 400;
const ROUND_MS = 50;
/** A server that has written its last checkpoint waits this long for slow replicas and its archiver. */
const LINGER_MS = 600;
/** While clients still work, a running archive_command gets this time to finish its file. */
const ARCHIVE_MS = 5000;

/** The processes that would hold up the shutdown of a primary. */
export interface Stragglers {
  /** The senders of replicas that did not keep up. */
  readonly behind: readonly number[];
  /** An archiver that `holdArchiver` has stopped. */
  readonly archiver: number | undefined;
}

/** Keeps the archiver from beginning another file, because a command that is killed halfway can leave half a file in the archive. */
export async function holdArchiver(installation: Installation, pid: number): Promise<void> {
  signalOwn(installation, pid, 'SIGSTOP');
  await comesTrue(() => childrenOf(pid).length === 0, ARCHIVE_MS);
}

/** Returns whether this postmaster, whose shutdown has been requested, has exited in time. */
export async function awaitShutdown(
  installation: Installation,
  pid: number,
  { behind, archiver }: Stragglers,
  withinMs: number,
): Promise<boolean> {
  const begunMs = performance.now();
  let cleanAtMs: number | undefined;
  while (!(await comesTrue(() => !isRunning(pid), ROUND_MS))) {
    const waitedMs = performance.now() - begunMs;
    if (waitedMs > withinMs) return false;
    if (waitedMs > GRACE_MS)
      release(installation, pid, waitedMs > 2 * GRACE_MS ? behind : [], archiver);
    const isHeld = archiver !== undefined && sendersOf(pid).length === 0;
    if (!isHeld && waitedMs < GRACE_MS) continue;
    const disk = await readDisk(installation);
    if (disk.pid !== pid || disk.cleanEnd === undefined) continue;
    cleanAtMs ??= performance.now();
    if (!isHeld && performance.now() - cleanAtMs < LINGER_MS) continue;
    signalOwn(installation, pid, 'SIGQUIT');
    if (archiver !== undefined) signalOwn(installation, archiver, 'SIGKILL');
  }
  return true;
}

/** Does the work, which shuts this postmaster down, without letting a logical consumer or a stopped process hold it up. */
export async function whileReleasing<Value>(
  installation: Installation,
  pid: number | undefined,
  work: () => Promise<Value>,
): Promise<Value> {
  const timer = pid && setInterval(() => release(installation, pid, [], undefined), GRACE_MS);
  return await work().finally(() => clearInterval(timer));
}

function release(
  installation: Installation,
  pid: number,
  behind: readonly number[],
  held: number | undefined,
): void {
  for (const child of childrenOf(pid))
    if (child !== held) signalOwn(installation, child, 'SIGCONT');
  for (const sender of sendersOf(pid))
    if (!sender.isOwn || behind.includes(sender.pid)) endProcess(installation, sender.pid);
}

/** A server that is shutting down answers no query, so they are found by the titles of its processes. */
function sendersOf(
  postmaster: number,
): readonly { readonly pid: number; readonly isOwn: boolean }[] {
  return childrenOf(postmaster).flatMap((pid) => {
    const user = /: walsender (\S+)/.exec(readText(`/proc/${pid}/cmdline`) ?? '')?.[1];
    return user === undefined ? [] : { pid, isOwn: user === REPLICA_ROLE };
  });
}
