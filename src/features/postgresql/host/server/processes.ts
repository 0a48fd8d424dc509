/* The processes of a server. Their ids come from the server, so root signals only those of its owner. */

import {
  allProcesses,
  hasEnded,
  processStat,
  readText,
  signalProcess,
} from '../../../../runtime/gate/proc.ts';
import type { Installation } from './installation.ts';

export function signalOwn({ owner }: Installation, pid: number, signal: NodeJS.Signals): void {
  const uid = /^Uid:\s*(\d+)/m.exec(readText(`/proc/${pid}/status`) ?? '')?.[1];
  if (uid === owner.uid) signalProcess(pid, signal);
}

/** Asks a process to exit. One that was stopped by a signal could not do that. */
export function endProcess(installation: Installation, pid: number): void {
  signalOwn(installation, pid, 'SIGTERM');
  signalOwn(installation, pid, 'SIGCONT');
}

export function isRunning(pid: number): boolean {
  const stat = processStat(pid);
  return stat !== undefined && !hasEnded(stat);
}

export function childrenOf(pid: number): readonly number[] {
  const listed = readText(`/proc/${pid}/task/${pid}/children`)?.split(' ').map(Number);
  return (listed ?? allProcesses().filter((it) => processStat(it)?.parent === pid)).filter(
    (it) => it > 0 && isRunning(it),
  );
}

/** A text that changes whenever the process has had the CPU. */
export function activityOf(pid: number): string {
  const switches = readText(`/proc/${pid}/status`)?.match(/ctxt_switches:.*/g);
  return `${readText(`/proc/${pid}/stat`)} ${switches}`;
}
