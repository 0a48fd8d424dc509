/** What the processes of an instance hold that others would wait for during a pause. Only /proc is read, which never hangs on a mount. */

import { lstatSync, readlinkSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { ageMs, processStat, readText } from '../gate/proc.ts';
import { mountOf } from '../mount-table.ts';
import { type CommandLine, mayBeClient } from './handed-work.ts';
import { type HostMount, hostMounts } from './mounts.ts';

/** Servers open their lock file and /dev/fuse early. The locks of later processes and descriptors are found in /proc/locks. */
const PROCESSES_MAX = 8;
const DESCRIPTORS_MAX = 32;
const CLIENTS_MAX = 200;

/** One look at the host, for any number of instances. */
export class ProcessSurvey {
  readonly mounts: readonly HostMount[] = hostMounts();
  #locks: Promise<string> | undefined;

  /** Why these processes must not be frozen; undefined: nothing was found. */
  async whyUnpausable(pids: readonly number[]): Promise<string | undefined> {
    const isRelevant = this.mounts.some((it) => it.isShared || it.type.startsWith('fuse'));
    if (pids.length === 0 || !isRelevant) return undefined;
    for (const pid of pids.slice(0, PROCESSES_MAX)) {
      for (let fd = 0; fd < DESCRIPTORS_MAX; fd += 1) {
        const why = this.#inDescriptor(pid, fd);
        if (why !== undefined) return why;
      }
    }
    // Reading this file waits for all processors, so a thread does it.
    this.#locks ??= readFile('/proc/locks', 'latin1').catch(() => '');
    return this.#inLocks(await this.#locks, new Set(pids));
  }

  /** /proc/locks lacks the holder of an inherited lock, as after `flock 9` in a script. */
  #inDescriptor(pid: number, fd: number): string | undefined {
    const path = targetOf(`/proc/${pid}/fd/${fd}`);
    if (path === '/dev/fuse') return 'it serves a FUSE file system, whose users would hang';
    if (!path.startsWith('/') || mountOf(path, this.mounts)?.isShared !== true) return undefined;
    return this.#inLocks(readText(`/proc/${pid}/fdinfo/${fd}`) ?? '');
  }

  /** A line is `1: FLOCK ADVISORY WRITE 812 00:2f:4711 0 EOF`, with the holder and the device in hex. */
  #inLocks(text: string, holders?: ReadonlySet<number>): string | undefined {
    for (const [, pid, ...hex] of text.matchAll(/ (-?\d+) ([\da-f]+):([\da-f]+):\d+ /g)) {
      if (holders?.has(Number(pid)) === false) continue;
      const device = hex.map((digits) => Number.parseInt(digits, 16)).join(':');
      if (this.mounts.some((it) => it.isShared && it.device === device))
        return 'it holds a lock on shared storage, for which its successor would wait';
    }
    return undefined;
  }
}

/** The command lines of those processes that may be clients of another daemon. */
export function clientsAmong(pids: readonly number[]): readonly CommandLine[] {
  return pids.slice(0, CLIENTS_MAX).flatMap((pid) => {
    const stat = processStat(pid);
    if (stat === undefined || !mayBeClient(stat.name)) return [];
    const text = Buffer.from(readText(`/proc/${pid}/cmdline`) ?? '', 'latin1').toString();
    const directory = targetOf(`/proc/${pid}/cwd`);
    if (directory === '') return [];
    return { argv: text.split('\0').slice(0, -1), directory, startedMs: Date.now() - ageMs(stat) };
  });
}

/** Empty if the link is gone. Most descriptors are unused, and an exception for each would be slow. */
function targetOf(link: string): string {
  try {
    return lstatSync(link, { throwIfNoEntry: false }) === undefined ? '' : readlinkSync(link);
  } catch {
    return '';
  }
}
