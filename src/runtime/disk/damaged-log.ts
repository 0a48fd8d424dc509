import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { DiskError, diskError } from './disk-error.ts';
import type { LogDamage } from './record-log-contract.ts';
import { syncDirectory } from './sync-directory.ts';

/** Number of damaged logs that are kept beside a log. None is ever deleted, so more damage needs an administrator. */
export const COPIES_MAX = 5;

export interface Replacement<Log> {
  readonly directory: string;
  /** Opens the log in that directory. */
  readonly open: () => Promise<Log>;
  /** Creates an empty log in a new directory. If it ends early, it must leave none that passes for whole. */
  readonly create: (directory: string, damage: LogDamage) => Promise<void>;
}

/** Whether a log may lack what was written to it, which only other members can repair. */
export function isDamage(error: unknown): error is DiskError {
  return error instanceof DiskError && (error.kind === 'corrupt' || error.kind === 'missing');
}

/**
 * Opens a log. One that is damaged or missing is moved aside, and an empty one takes its place, which Raft fills from the
 * leader. The new log is complete before the old one moves, so a crash in between loses nothing. Rejects with a `DiskError`.
 */
export async function openOrReplace<Log>(replacement: Replacement<Log>): Promise<Log> {
  const { directory, open } = replacement;
  try {
    if (!existsSync(directory) && existsSync(nextPath(directory))) await moveIntoPlace(directory);
    return await open();
  } catch (error) {
    if (!isDamage(error)) throw diskError(error, directory);
    await replace(replacement, error).catch((cause: unknown) => {
      const { kind, message } = diskError(cause, directory);
      throw new DiskError(kind, `${error.finding}; it cannot be replaced: ${message}`);
    });
    return open();
  }
}

/** The words for the journal and for `status`. */
export function damageText(damage: LogDamage | undefined): string {
  if (damage === undefined) return 'its log is damaged';
  const { finding, copy } = damage;
  const kept = copy === undefined ? '' : `; the damaged files are kept in ${copy}`;
  return `its log is damaged (${finding})${kept}`;
}

async function replace<Log>(
  { directory, create }: Replacement<Log>,
  { finding }: DiskError,
): Promise<void> {
  await mkdir(dirname(directory), { recursive: true, mode: 0o700 });
  const copy = existsSync(directory) ? await copyPath(directory) : undefined;
  await rm(nextPath(directory), { recursive: true, force: true });
  await create(nextPath(directory), { finding, copy });
  await syncDirectory(dirname(directory));
  if (copy !== undefined) await rename(directory, copy);
  await moveIntoPlace(directory);
}

function nextPath(directory: string): string {
  return `${directory}.empty`;
}

async function moveIntoPlace(directory: string): Promise<void> {
  await syncDirectory(dirname(directory));
  await rename(nextPath(directory), directory);
  await syncDirectory(dirname(directory));
}

async function copyPath(directory: string): Promise<string> {
  const parent = dirname(directory);
  const prefix = `${basename(directory)}.damaged-`;
  const copies = (await readdir(parent)).filter((name) => name.startsWith(prefix));
  if (copies.length >= COPIES_MAX) {
    throw new DiskError(
      'corrupt',
      `this disk has damaged ${copies.length} logs before. Check it, remove ${directory}.damaged-*, and start again`,
    );
  }
  return join(parent, `${prefix}${new Date().toISOString().replaceAll(':', '')}`);
}
