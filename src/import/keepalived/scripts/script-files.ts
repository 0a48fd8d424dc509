import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { KeepalivedFile } from '../keepalived-file.ts';

const HOME = '/etc/keepalived';
/** A larger script is no simple check. */
export const SCRIPT_BYTES_MAX: number = 16 * 1024;

/** The script files of one node. They are only read, never run. */
export class ScriptFiles {
  /** The paths on the node that were asked for. */
  readonly wanted: Set<string> = new Set();
  readonly #file: KeepalivedFile;

  constructor(file: KeepalivedFile) {
    this.#file = file;
  }

  /** Undefined: it is not there, or no small text. */
  read(path: string): string | undefined {
    this.wanted.add(path);
    const text =
      this.#file.scripts?.get(path) ??
      this.#placesOf(path)
        .map(textOf)
        .find((it) => it !== undefined);
    return text === undefined || text.length > SCRIPT_BYTES_MAX || text.includes('\0')
      ? undefined
      : text;
  }

  /** The node certainly has no such program. A copy that is missing beside the configuration says nothing about that. */
  lacks(path: string): boolean {
    const { included, scripts } = this.#file;
    if (!path.startsWith('/')) return false;
    // Binary and large files are not fetched from a node.
    if (included !== undefined)
      return (
        /\.(?:sh|bash|py|pl)$/.test(path) && this.wanted.has(path) && scripts?.has(path) === false
      );
    return dirname(resolve(this.#file.path)) === HOME && !isExecutable(path);
  }

  /** Only on the node itself does a path mean the same file. Elsewhere a copy may be beside the configuration. */
  #placesOf(path: string): readonly string[] {
    if (this.#file.included !== undefined) return [];
    const directory = dirname(resolve(this.#file.path));
    if (directory === HOME) return [path];
    const below = path.startsWith(`${HOME}/`) ? [path.slice(HOME.length)] : [];
    return [...below, basename(path)].map((name) => join(directory, name));
  }
}

function isExecutable(path: string): boolean {
  try {
    return (statSync(path).mode & 0o111) !== 0;
  } catch (error) {
    // This user may only lack the right to see it.
    return (error as NodeJS.ErrnoException).code !== 'ENOENT';
  }
}

function textOf(path: string): string | undefined {
  try {
    const status = statSync(path);
    return status.isFile() && status.size <= SCRIPT_BYTES_MAX
      ? readFileSync(path, 'utf8')
      : undefined;
  } catch {
    return undefined;
  }
}
