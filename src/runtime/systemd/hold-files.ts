import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, unlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { journal } from '../journal.ts';
import { removeIfEmpty } from '../remove-if-empty.ts';
import { replaceFile } from '../replace-file.ts';

/** The units that were stopped by hand, each with the `activeSinceMs` of the run that this has ended. */
export type Hold = Readonly<Record<string, number>>;

/**
 * The holds of this boot. Debian's packages stop a disabled unit for an upgrade, but do not start it again (deb-systemd-invoke(1)). So
 * a held unit also gets a link that makes it `enabled-runtime`, for a target that does not exist.
 */
export class HoldFiles {
  readonly #directory: string;
  readonly #links: string;

  constructor(directory: string, unitDirectory: string) {
    this.#directory = directory;
    this.#links = join(unitDirectory, 'holdfast-stopped-by-hand.target.wants');
  }

  of(name: string): Hold | undefined {
    return this.#read(name)?.hold;
  }

  /** Returns whether the hold could be written. `id`: the unit's real name. */
  begin(name: string, id: string, hold: Hold): boolean {
    try {
      this.end(name);
      replaceFile(this.#path(name), JSON.stringify({ id, hold }));
      mkdirSync(this.#links, { recursive: true });
      symlinkSync(join(dirname(this.#links), id), join(this.#links, id));
    } catch (error) {
      journal('warning', `agent: cannot note that ${name} was stopped by hand: ${error}`);
    }
    return existsSync(this.#path(name));
  }

  end(name: string): void {
    const id = this.#read(name)?.id;
    if (id === undefined) return;
    try {
      unlinkSync(join(this.#links, id));
    } catch {
      // `systemctl disable --runtime` removes the link too.
    }
    removeIfEmpty(this.#links);
    rmSync(this.#path(name), { force: true });
  }

  #read(name: string): { readonly id: string; readonly hold: Hold } | undefined {
    const path = this.#path(name);
    return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
  }

  #path(name: string): string {
    return join(this.#directory, `${name}.held`);
  }
}
