import type { PutDownSignal } from './gate.ts';
import { processStat, signalProcess } from './proc.ts';

/**
 * Servers that recover from a crash, and not from a shutdown that SIGKILL interrupts. MariaDB first closes its binary log
 * as complete; killed then, it refuses to start ("Found 2 prepared transactions"). Its shutdown also ends the wait for
 * semi-synchronous replicas, and so commits what no replica has.
 */
export const saferKilled: ReadonlySet<string | undefined> = new Set(['mariadbd', 'mysqld']);

/** Signals one process of a gate that is being closed. */
export function putDownProcess(pid: number, signal: PutDownSignal): void {
  const isKilled = signal === 'kill' || saferKilled.has(processStat(pid)?.name);
  signalProcess(pid, isKilled ? 'SIGKILL' : 'SIGTERM');
}
