import {
  closeSync,
  constants,
  fstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  writeSync,
} from 'node:fs';
import { type ProcessStat, processStat, readText } from '../../../../runtime/gate/proc.ts';
import { DirectoryOpens } from '../../../../runtime/kernel/directory-opens.ts';
import { allowStale } from '../../model/storage.ts';

const O_PATH = 0o1000_0000;
const DRBD_MAJOR = 147;
/** Of one tree, the highest first. Each keeps its inode in memory. */
const DIRECTORIES_MAX = 4000;
/** They, or their scripts, go through the directories of a service to set its owner. The kernel cuts names at 15 characters. */
const installers = /^(?:dpkg|dpkg-reconfigur|rpm|dnf\d?|dnf-automatic|yum|zypper|apk|usermod)$/;

/** Leaves out what is gone, what a link leads to, and a volume that has been mounted meanwhile. */
function withDirectory(path: string, use: (descriptor: number) => void): void {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, O_PATH | constants.O_DIRECTORY);
    const major = (fstatSync(descriptor).dev >> 8) & 0xfff;
    if (major !== DRBD_MAJOR && pathOf(descriptor) === path) use(descriptor);
  } catch (error) {
    if (!/^(?:ENOENT|ENOTDIR|ELOOP)$/.test((error as NodeJS.ErrnoException).code ?? ''))
      throw error;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

function pathOf(descriptor: number): string {
  return readlinkSync(`/proc/self/fd/${descriptor}`);
}

function treeOf(top: string): readonly string[] {
  const tree = [top];
  for (const path of tree) {
    withDirectory(path, (descriptor) => {
      for (const entry of readdirSync(`/proc/self/fd/${descriptor}`, { withFileTypes: true })) {
        if (entry.isDirectory() && tree.length < DIRECTORIES_MAX)
          tree.push(`${path}/${entry.name}`);
      }
    });
  }
  return tree;
}

function withAncestors(pid: number): readonly ProcessStat[] {
  const stat = pid > 0 ? processStat(pid) : undefined;
  return stat === undefined ? [] : [stat, ...withAncestors(stat.parent)];
}

/** The agent runs the tests of `files`, and moves directories. Its tasks, which may be backups, have their own control groups. */
function isExempt(pid: number): boolean {
  if (readText(`/proc/${pid}/environ`)?.split('\0').includes(allowStale)) return true;
  const isBeside = readText(`/proc/${pid}/cgroup`) === readText('/proc/self/cgroup');
  return withAncestors(pid).some(
    (it) => (isBeside && it.pid === process.ppid) || installers.test(it.name),
  );
}

let lastRefused: number | undefined;

function isAllowed(pid: number, directory: number): boolean {
  if (isExempt(pid)) return true;
  if (pid !== lastRefused) {
    const refusal = `${processStat(pid)?.name} (${pid}) may not list ${pathOf(directory)}`;
    const why = 'it is replicated, and this node does not have it mounted';
    writeSync(1, `${refusal}: ${why}. To see the old content, set ${allowStale}\n`);
  }
  lastRefused = pid;
  return false;
}

/** Refuses listings of these directories until the process is killed, and prints a line for the journal about each refused program. */
export function guardForever(tops: readonly string[]): never {
  const opens = new DirectoryOpens();
  // All trees are read first, because this process could not list a directory that it has added.
  for (const path of tops.flatMap(treeOf)) withDirectory(path, (it) => opens.add(it));
  for (;;) opens.answerNext(isAllowed);
}
