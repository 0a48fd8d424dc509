import { closeSync, openSync, readdirSync, readSync } from 'node:fs';
import { bootClockMs } from '../kernel/process-calls.ts';

/** The fields of `/proc/PID/stat` (proc(5)). */
export interface ProcessStat {
  readonly pid: number;
  readonly name: string;
  /** `Z` and `X` are processes that have ended. */
  readonly state: string;
  readonly parent: number;
  readonly session: number;
  /** The start in clock ticks since boot: with the pid it names one process for ever. */
  readonly startTime: number;
}

/** Kernel files have no size, so `readFileSync` would make such a buffer for each of them. */
const piece = Buffer.allocUnsafeSlow(64 * 1024);

let withoutDescriptors: (() => void) | undefined;

/** Without a free file descriptor every process looks as if it had ended. `end` is called before any caller can conclude that. */
export function endWithoutDescriptors(end: () => void): void {
  withoutDescriptors = end;
}

/** The text of a small kernel file, or undefined where it cannot be read. */
export function readText(path: string): string | undefined {
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    let text = '';
    for (let length = readSync(file, piece); length > 0; length = readSync(file, piece)) {
      text += piece.toString('latin1', 0, length);
    }
    return text;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EMFILE' || code === 'ENFILE') withoutDescriptors?.();
    return undefined; // The process or the control group has just gone.
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

export function processStat(pid: number): ProcessStat | undefined {
  const text = readText(`/proc/${pid}/stat`);
  if (text === undefined) return undefined;
  const nameEnd = text.lastIndexOf(')'); // The name may hold blanks and brackets.
  const fields = text.slice(nameEnd + 2).split(' ');
  return {
    pid,
    name: text.slice(text.indexOf('(') + 1, nameEnd),
    state: fields[0] ?? 'X',
    parent: Number(fields[1]),
    session: Number(fields[3]),
    startTime: Number(fields[19]),
  };
}

/** The kernel reports start times in this unit on every architecture (USER_HZ). */
const tickMs = 10;

/** The time since the start of a process, which may have ended. */
export function ageMs({ startTime }: Pick<ProcessStat, 'startTime'>): number {
  return bootClockMs() - startTime * tickMs;
}

/**
 * How long the main thread of a process was ready to run and had no processor, in ms since its start (the kernel's
 * Documentation/scheduler/sched-stats.rst). Undefined where the kernel does not count it.
 */
export function processorWaitMs(pid: number): number | undefined {
  const ns = Number(readText(`/proc/${pid}/schedstat`)?.split(' ')[1]);
  return Number.isNaN(ns) ? undefined : ns / 1e6;
}

/** The same wait plus the time for which that thread has run. 0 where the kernel does not count them. */
export function awakeTimeMs(pid: number): number {
  const [runNs = 0, waitNs = 0] = readText(`/proc/${pid}/schedstat`)?.split(' ').map(Number) ?? [];
  return (runNs + waitNs) / 1e6;
}

/** The page faults of a process. They grow while it loads code or data, and not while it waits or runs in a circle. */
export function pageFaults(pid: number): number | undefined {
  const fields = readText(`/proc/${pid}/stat`)
    ?.replace(/^.*\) /s, '')
    .split(' ');
  return fields === undefined ? undefined : Number(fields[7]) + Number(fields[9]);
}

/** SCHED_FIFO or SCHED_RR: the fields of proc(5) behind the name, which may hold anything. */
export function isRealTime(pid: number): boolean | undefined {
  const fields = readText(`/proc/${pid}/stat`)
    ?.replace(/^.*\) /, '')
    .split(' ');
  const policy = fields?.[38];
  return policy === undefined ? undefined : policy === '1' || policy === '2';
}

/** Whether the process with this id and start time still runs. */
export function isAlive(pid: number, startTime: number): boolean {
  const stat = processStat(pid);
  return stat !== undefined && stat.startTime === startTime && !hasEnded(stat);
}

export function hasEnded(stat: ProcessStat): boolean {
  return stat.state === 'Z' || stat.state === 'X';
}

/** Signals a process; one that has gone is no error. */
export function signalProcess(pid: number, signal: NodeJS.Signals): void {
  if (pid <= 1) return; // 0 stands for a process of another namespace.
  try {
    process.kill(pid, signal);
  } catch {
    // It has ended, or belongs to another user: then it shows as left.
  }
}

/** All process ids of this namespace. */
export function allProcesses(): number[] {
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => pid > 0);
}

/** A process in words: id and name. */
export function describeProcess(pid: number): string {
  const name = readText(`/proc/${pid}/comm`)?.trim();
  return name === undefined ? `process ${pid}` : `process ${pid} (${name})`;
}
