import { join } from 'node:path';
import { firstVersionOf } from '../../model/former-levels.ts';
import { FEATURE_LEVEL, VERSION } from '../../model/version.ts';
import { readText } from '../gate/proc.ts';
import { writeSecurely } from '../pki/secure-files.ts';
import { DiskError } from './disk-error.ts';

/**
 * The file `level` beside a log: the lowest feature level of a program that can open it, and the first version of that level.
 * `packaging/check-downgrade` reads it too.
 */
export class LevelFile {
  readonly #path: string;
  #level: number | undefined;
  #version: string | undefined;

  constructor(logDirectory: string) {
    this.#path = join(logDirectory, 'level');
    const [, level, version] = /^(\d+) (\S+)\n/.exec(readText(this.#path) ?? '') ?? [];
    this.#level = level === undefined ? undefined : Number(level);
    this.#version = version;
  }

  /** Undefined: the log is new, or no release has written the file yet. */
  get level(): number | undefined {
    return this.#level;
  }

  /** Throws a `DiskError` if this program cannot open the log. */
  refuseNewer(): void {
    if ((this.#level ?? 1) <= FEATURE_LEVEL) return;
    const what = `the log has feature level ${this.#level}, and version ${VERSION} knows ${FEATURE_LEVEL}`;
    const way = `install ${this.#version} or later again. To go back, first run: holdfast cluster upgrade --level ${FEATURE_LEVEL}`;
    throw new DiskError('newer-format', what, way);
  }

  /** After a failure the next call tries again. The log itself reports the trouble of its disk. */
  set(level: number): void {
    if (level === this.#level) return;
    try {
      writeSecurely(this.#path, `${level} ${firstVersionOf(level)}\n`, 0o644);
      this.#level = level;
    } catch {}
  }
}
