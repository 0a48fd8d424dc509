import { chownSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import type { Owner } from '../../../daemon/service-file.ts';
import { foreignMount } from '../../../runtime/user-paths/mounts.ts';
import { UserPaths } from '../../../runtime/user-paths/user-paths.ts';

/** `prepareDirectory` for `UserPaths.run`. `$0` is the directory, `$1` its owner as `UID:GID`, if it has one. */
const prepareScript = `set -e; umask 077; mkdir -p -- "$0"
[ -n "$1" ] && [ "$(stat -L -c %u -- "$0")" != "\${1%:*}" ] || exit 0
if ls -A -- "$0" | grep -qvx lost+found; then echo taken; else chown -- "$1" "$0"; fi`;

/** Prepares the data directory: in the background, if it is on a mount that may hang. */
export class DataDirectory {
  #attempt: { readonly key: string; end: 'done' | Error | undefined } | undefined;

  /** Whether it is ready. Call it again until it is. Throws the error of the last attempt. */
  prepare(directory: string, owner: Owner | undefined): boolean {
    if (foreignMount(directory) === undefined) {
      prepareDirectory(directory, owner);
      return true;
    }
    const ids = owner === undefined ? '' : `${owner.uid}:${owner.gid}`;
    const key = `${ids} ${directory}`;
    if (this.#attempt?.key !== key) void this.#begin(key, directory, ids);
    const end = this.#attempt?.end;
    if (end === undefined) return false;
    this.#attempt = undefined;
    if (end !== 'done') throw end;
    return true;
  }

  async #begin(key: string, directory: string, ids: string): Promise<void> {
    const attempt = { key, end: undefined as 'done' | Error | undefined };
    this.#attempt = attempt;
    attempt.end = await new UserPaths()
      .run(directory, ['sh', '-c', prepareScript, directory, ids])
      .then(
        (said) => (said.length === 0 ? 'done' : takenError(directory)),
        (error: Error) => error,
      );
  }
}

function takenError(directory: string): Error {
  return new Error(`${directory} is not empty and belongs to another user: choose a new directory`);
}

/** Makes the data directory, or takes an empty one over. Throws if it has files of another user. */
export function prepareDirectory(directory: string, owner: Owner | undefined): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  if (owner === undefined || statSync(directory).uid === owner.uid) return;
  // A new file system has one directory of its own.
  if (readdirSync(directory).some((name) => name !== 'lost+found')) {
    throw takenError(directory);
  }
  chownSync(directory, owner.uid, owner.gid);
}
