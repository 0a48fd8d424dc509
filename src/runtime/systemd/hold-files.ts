import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, unlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { journal } from '../journal.ts';
import { removeIfEmpty } from '../remove-if-empty.ts';
import { replaceFile } from '../replace-file.ts';

/** A stop by hand. */
export interface Hold {
  /** The real name of the main unit. */
  readonly id: string;
  /** In ms of CLOCK_MONOTONIC. */
  readonly sinceMs: number;
  /** The main unit is only a wrapper, so its own start does not show that the server runs. */
  readonly isWrapped: boolean;
}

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
    const path = this.#path(name);
    return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
  }

  begin(name: string, hold: Hold): void {
    try {
      replaceFile(this.#path(name), JSON.stringify(hold));
    } catch (error) {
      journal('warning', `agent: cannot note that ${name} was stopped by hand: ${error}`);
    }
  }

  showEnabled({ id }: Hold, isEnabled: boolean): void {
    try {
      if (isEnabled) {
        mkdirSync(this.#links, { recursive: true });
        symlinkSync(join(dirname(this.#links), id), join(this.#links, id));
      } else {
        unlinkSync(join(this.#links, id));
        removeIfEmpty(this.#links);
      }
    } catch {
      // The link is already as it should be, or the directory is full.
    }
  }

  end(name: string): void {
    const hold = this.of(name);
    if (hold === undefined) return;
    this.showEnabled(hold, false);
    rmSync(this.#path(name), { force: true });
  }

  #path(name: string): string {
    return join(this.#directory, `${name}.held`);
  }
}
