import { hash } from 'node:crypto';
import { UserPaths, unlessHanging } from '../../../runtime/user-paths/user-paths.ts';

/**
 * A text that changes with every file in these paths, for a twentieth of the processor time of a scan; undefined: there is none,
 * as with the `find` of BusyBox.
 * Throws a `HangingPathError`, and leaves at most one process for each path in a mount that hangs.
 */
export async function stampOf(paths: readonly string[]): Promise<string | undefined> {
  const users = new UserPaths();
  const stamps: string[] = [];
  for (const path of paths) {
    if ((await users.lstat(path).catch(unlessHanging)) === undefined) continue;
    const found = await users
      .run(path, ['find', path, '-printf', '%p %i %C@\\n'])
      .catch(unlessHanging);
    if (found === undefined) return undefined;
    stamps.push(hash('sha256', found));
  }
  return stamps.join();
}
