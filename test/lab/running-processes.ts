import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { cgroupMount } from './cgroup.ts';
import type { Host } from './host.ts';

/** PF_EXITING and PF_SIGNALED of include/linux/sched.h. */
const endingFlags = 0x404;
const killBit = 1n << 8n;

/**
 * Whether a process can run its own code: it exists, no control group above it is frozen, and it was not killed. A frozen process
 * passes these states in the order in which they are read, so it never seems to run on its way out.
 * @param directory that of the process in /proc
 */
export function canRun(directory: string): boolean {
  const [, group = '/'] = /^0::(.*)$/m.exec(kernelText(`${directory}/cgroup`)) ?? [];
  const mount = cgroupMount();
  for (let path = group; mount !== undefined && path !== '/'; path = dirname(path)) {
    if (kernelText(`${mount}${path}/cgroup.freeze`) === '1\n') return false;
  }
  const pending = kernelText(`${directory}/status`).match(/(?<=Pnd:\t)\w+/g) ?? [];
  if (pending.some((mask) => (BigInt(`0x${mask}`) & killBit) !== 0n)) return false;
  const flags = kernelText(`${directory}/stat`).split(') ').at(-1)?.split(' ')[6];
  return flags !== undefined && (Number(flags) & endingFlags) === 0;
}

/** Like `pgrep -af` on a host without a kernel of its own, but only the processes that can run. */
export function runningProcesses(host: Host, pattern: RegExp): readonly string[] {
  const proc = join('/proc', String(host.pid), 'root', 'proc');
  const pids = readdirSync(proc).filter((name) => /^\d+$/.test(name));
  return pids.flatMap((pid) => {
    const words = commandLine(`${proc}/${pid}`);
    return pattern.test(words) && canRun(`${proc}/${pid}`) ? [`${pid} ${words}`] : [];
  });
}

export function commandLine(directory: string): string {
  return kernelText(`${directory}/cmdline`).replaceAll('\0', ' ').trimEnd();
}

/** A file of a process or a control group; empty if that is gone. */
export function kernelText(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}
