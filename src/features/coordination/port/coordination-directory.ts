import { chownSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import type { Owner } from '../../../daemon/service-file.ts';

/** Makes the data directory, or takes an empty one over. Throws if it has files of another user. */
export function prepareDirectory(directory: string, owner: Owner | undefined): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  if (owner === undefined || statSync(directory).uid === owner.uid) return;
  // A new file system has one directory of its own.
  if (readdirSync(directory).some((name) => name !== 'lost+found')) {
    throw new Error(
      `${directory} is not empty and belongs to another user: choose a new directory`,
    );
  }
  chownSync(directory, owner.uid, owner.gid);
}
