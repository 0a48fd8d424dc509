import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { journal } from '../runtime/journal.ts';
import { replaceFile } from '../runtime/replace-file.ts';

/** A user of the system. */
export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

export interface ServiceFileOptions {
  readonly path: string;
  /** The name for messages: `the coordination service`. */
  readonly service: string;
  /** The user of the process, who gets the file. */
  readonly user: string;
}

/** After its start an agent may still have an old state: it leaves an existing file as it is for this number of looks. */
const FIRST_LOOKS = 10;

/**
 * The settings of another process of this node. systemd starts the process when the file appears; the process follows the
 * file, and ends without it.
 */
export class ServiceFile {
  readonly #options: ServiceFileOptions;
  /** The file's text; undefined: there is none. */
  #written: string | undefined;
  /** An earlier run of the agent wrote it, perhaps with a newer state than this one has. */
  #isInherited: boolean;
  #looks = 0;
  #failure: string | undefined;

  constructor(options: ServiceFileOptions) {
    this.#options = options;
    const { path } = options;
    // Without the directory systemd watches its parent, where each new `heart.json` blocks it for milliseconds (inotify).
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    this.#written = existsSync(path) ? readFileSync(path, 'utf8') : undefined;
    this.#isInherited = this.#written !== undefined;
  }

  get exists(): boolean {
    return this.#written !== undefined;
  }

  /** Why it could not be written. */
  get failure(): string | undefined {
    return this.#failure;
  }

  /**
   * Call it every second with the text that the file should have; undefined: it should not exist. `prepare` runs before a
   * new text is there, and may throw, or return false if it needs more time. Returns whether the file was changed.
   */
  follow(text: string | undefined, prepare: (owner?: Owner) => boolean = () => true): boolean {
    this.#looks += 1;
    if (text === this.#written || (this.#isInherited && this.#looks <= FIRST_LOOKS)) return false;
    const { path, service, user } = this.#options;
    try {
      if (text === undefined) rmSync(path, { force: true });
      else {
        const owner = serviceUser(user);
        if (!prepare(owner)) return false;
        this.#replace(text, owner);
      }
      this.#written = text;
      this.#isInherited = false;
      this.#failure = undefined;
      return true;
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      const failure = `the settings of ${service} cannot be written: ${reason}`;
      if (failure !== this.#failure) journal('error', `agent: ${failure}`);
      this.#failure = failure;
      return false;
    }
  }

  /** Only the process may read it, because it can contain secrets. */
  #replace(text: string, owner: Owner | undefined): void {
    const { path } = this.#options;
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    replaceFile(path, text, { owner });
  }
}

/** Undefined without that user, such as in a container: then the service runs as the user of the agent. */
function serviceUser(name: string): Owner | undefined {
  if (process.geteuid?.() !== 0) return undefined;
  const lines = readFileSync('/etc/passwd', 'utf8').split('\n');
  const fields = lines.find((line) => line.startsWith(`${name}:`))?.split(':');
  return fields && { uid: Number(fields[2]), gid: Number(fields[3]) };
}
