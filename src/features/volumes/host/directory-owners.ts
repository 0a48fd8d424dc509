import { readText } from '../../../runtime/gate/proc.ts';
import { UserPaths } from '../../../runtime/user-paths/user-paths.ts';
import { type Accounts, namedBy, type Owner } from '../model/owners.ts';

/** Each reading of a directory costs a process. */
const READ_MS = 10_000;

/** The owners of the directories of one volume. It reads them in the background, because no step of the volume may wait for a mount. */
export class DirectoryOwners {
  #found: readonly Owner[] | undefined;
  #readAtMs = Number.NEGATIVE_INFINITY;

  /** With the names that this host has for them. Until it has read the mounted directories, their ids are those of `known`. */
  named(
    mounted: readonly string[] | undefined,
    known: readonly Owner[],
    theirs: readonly Owner[],
  ): readonly Owner[] {
    if (mounted === undefined) this.#found = undefined;
    else if (performance.now() - this.#readAtMs >= READ_MS) void this.#read(mounted);
    const accounts: Accounts = { user: idsIn('/etc/passwd'), group: idsIn('/etc/group') };
    return namedBy(accounts, this.#found ?? known, theirs);
  }

  async #read(paths: readonly string[]): Promise<void> {
    this.#readAtMs = performance.now();
    const found = await Promise.all(paths.map(ownersOf)).catch(() => undefined);
    this.#found = found?.flat();
  }
}

async function ownersOf(path: string): Promise<readonly Owner[]> {
  const facts = await new UserPaths().stat(path);
  if (facts === undefined) return [];
  return [
    { path, kind: 'user', id: facts.uid },
    { path, kind: 'group', id: facts.gid },
  ];
}

function idsIn(file: '/etc/passwd' | '/etc/group'): ReadonlyMap<string, number> {
  const lines = (readText(file) ?? '').matchAll(/^([^:\n]+):[^:\n]*:(\d+):/gm);
  return new Map(lines.map(([, name = '', id]) => [name, Number(id)]));
}
