import { setTimeout as pause } from 'node:timers/promises';
import { readText } from '../../../runtime/gate/proc.ts';

/** The drain has had its time. This is only for the requests that are in progress on connections which outlast it. */
const SOFT_MS = 2000;
const POLL_MS = 20;

/** Lets HAProxy close its connections between two requests. The stop of the resource follows, and ends it immediately. */
export async function softStop(processes: () => readonly number[]): Promise<void> {
  const own = (): readonly number[] =>
    processes().filter((pid) => readText(`/proc/${pid}/comm`) === 'haproxy\n');
  for (const pid of own()) {
    try {
      process.kill(pid, 'SIGUSR1');
    } catch {
      // It has just ended.
    }
  }
  const untilMs = performance.now() + SOFT_MS;
  while (own().length > 0 && performance.now() < untilMs) await pause(POLL_MS);
}
