/** What /proc says about the writes of a service's processes. None of these calls touches a file of the service. */

import { constants, type Dir, opendirSync, readlinkSync } from 'node:fs';
import { ageMs, processStat, readText } from '../../../runtime/gate/proc.ts';
import { type Mount, readMounts } from '../../../runtime/mount-table.ts';
import { isDataFile } from '../model/data-paths.ts';
import type { Storage } from './storage.ts';

/** Workers are alike, so of many processes only the oldest and the newest are read. */
const PROCESSES_MAX = 16;
/** A server opens its files before it has clients. */
const DESCRIPTORS_MAX = 128;
/** Descriptors 1 and 2 are the log. */
const FIRST_DESCRIPTOR = 3;

export interface Writes {
  /** The data files that are open for writing, by their paths on the host. */
  readonly files: readonly string[];
  readonly workingDirectories: readonly string[];
  readonly users: readonly number[];
  /** Changes whenever one of the processes, or a child of theirs, has written to a disk. Undefined: the kernel does not count that. */
  readonly counter: number | undefined;
  /** The start of the oldest process, in ms since 1970. */
  readonly sinceMs: number;
}

export function sampleOf(pids: readonly number[]): readonly number[] {
  const sorted = pids.toSorted((a, b) => a - b);
  const half = PROCESSES_MAX / 2;
  return sorted.length <= PROCESSES_MAX
    ? sorted
    : [...sorted.slice(0, half), ...sorted.slice(-half)];
}

export function writesOf(pids: readonly number[], storage: Storage): Writes {
  const opened = pids.flatMap((pid) => openFiles(pid, storage)).filter(isDataFile);
  const counters = pids.flatMap((pid) => numberIn(`/proc/${pid}/io`, /^write_bytes: (\d+)/m));
  const ages = pids.flatMap((pid) => processStat(pid) ?? []).map(ageMs);
  return {
    files: [...new Set(opened)],
    workingDirectories: [...new Set(pids.flatMap((pid) => targetOf(`/proc/${pid}/cwd`) ?? []))],
    users: [
      ...new Set(pids.flatMap((pid) => numberIn(`/proc/${pid}/status`, /^Uid:\s+\d+\s+(\d+)/m))),
    ],
    counter: counters.length === 0 ? undefined : counters.reduce((sum, bytes) => sum + bytes),
    sinceMs: Date.now() - Math.max(0, ...ages),
  };
}

function openFiles(pid: number, storage: Storage): readonly string[] {
  let own: readonly Mount[] | undefined;
  const parents = new Set<string>();
  return descriptorsOf(pid).flatMap((descriptor) => {
    const path = targetOf(`/proc/${pid}/fd/${descriptor}`);
    if (path === undefined || !isDataFile(path)) return [];
    // One file of a directory is enough, and a database may have thousands.
    const parent = path.slice(0, path.lastIndexOf('/'));
    if (parents.has(parent)) return [];
    const info = readText(`/proc/${pid}/fdinfo/${descriptor}`) ?? '';
    const flags = Number.parseInt(/^flags:\s+(\d+)/m.exec(info)?.[1] ?? '0', 8);
    if ((flags & (constants.O_WRONLY | constants.O_RDWR)) === 0) return [];
    parents.add(parent);
    const mountId = /^mnt_id:\s+(\d+)/m.exec(info)?.[1];
    if (storage.mounts.some(({ id }) => id === mountId)) return path;
    // A sandboxed unit or a container has mounts of its own.
    own ??= readMounts(pid);
    const mount = own.find(({ id }) => id === mountId);
    return mount === undefined ? path : (storage.hostPath(path, mount) ?? []);
  });
}

/** The kernel lists them in ascending order, so the sockets of many clients are not read. */
function descriptorsOf(pid: number): readonly number[] {
  const all: number[] = [];
  let directory: Dir | undefined;
  try {
    directory = opendirSync(`/proc/${pid}/fd`);
    for (
      let it = directory.readSync();
      it && all.length < DESCRIPTORS_MAX;
      it = directory.readSync()
    )
      all.push(Number(it.name));
  } catch {
    // The process has ended.
  } finally {
    directory?.closeSync();
  }
  return all.filter((descriptor) => descriptor >= FIRST_DESCRIPTOR);
}

function targetOf(link: string): string | undefined {
  try {
    return readlinkSync(link);
  } catch {
    return undefined; // The file was closed.
  }
}

function numberIn(file: string, field: RegExp): readonly number[] {
  const text = field.exec(readText(file) ?? '')?.[1];
  return text === undefined ? [] : [Number(text)];
}
