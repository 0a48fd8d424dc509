import { mkdir, open, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { ResourceId } from '../../../../model/ids.ts';
import { replaceFileAsync } from '../../../../runtime/replace-file.ts';
import type { Goal, Label } from '../../model/replicas/protocol.ts';

/** What this node durably knows about one server. It is outside the data directory, which copies and backups carry to other nodes. */
export interface Note {
  readonly format: 1;
  readonly resource: ResourceId;
  /** Such as `15/main`. */
  readonly server: string;
  /** The following fields hold only for data with this system identifier. */
  readonly identity?: string | undefined;
  readonly label?: Label | undefined;
  readonly isProven?: boolean | undefined;
  /** holdfast has promoted it, to this timeline if that is known, and it has followed no other server since. */
  readonly leads?: { readonly timeline?: string } | undefined;
  readonly strayedAt?: number | undefined;
  /** As in a look. */
  readonly lapsedIn?: number | undefined;
  /** A rewind or a copy has begun and not ended, so the directory holds nothing of value. */
  readonly isBroken?: boolean | undefined;
  /** The last settings with which the server has worked. */
  readonly applied?: Goal | undefined;
  /** The access rules that this server has last taken from its primary, or has published itself in this term. */
  readonly rules?: { readonly digest: string; readonly term?: number } | undefined;
  /** The superusers of its database. Undefined: this copy does not know yet whom its primary refuses. */
  readonly superusers?: readonly string[] | undefined;
}

export class NoteFiles {
  readonly #directory: string;

  constructor(stateDirectory: string) {
    this.#directory = join(stateDirectory, 'postgresql');
  }

  async all(): Promise<readonly Note[]> {
    const names = await readdir(this.#directory).catch((error: unknown) => {
      if (Object(error).code === 'ENOENT') return [];
      throw error;
    });
    const read = async (name: string): Promise<Note> =>
      JSON.parse(await readFile(join(this.#directory, name), 'utf8'));
    return await Promise.all(names.filter((name) => name.endsWith('.json')).map(read));
  }

  async write(note: Note): Promise<void> {
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    await replaceFileAsync(this.#path(note), JSON.stringify(note));
    const directory = await open(this.#directory);
    await directory.sync().finally(() => directory.close());
  }

  async remove(note: Note): Promise<void> {
    await rm(this.#path(note), { force: true });
  }

  #path({ server }: Note): string {
    return join(this.#directory, `${server.replace('/', '-')}.json`);
  }
}
