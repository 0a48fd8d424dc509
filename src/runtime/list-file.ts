import { open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { readText } from './gate/proc.ts';
import { replaceFileAsync } from './replace-file.ts';

/** A set of lines on the disk. The agent never waits for it, and a write that has failed is repeated with the next `set`. */
export class ListFile {
  readonly #path: string;
  #text: string;
  #isWriting = false;
  #error: string | undefined;

  constructor(path: string) {
    this.#path = path;
    this.#text = readText(path) ?? '';
  }

  get lines(): readonly string[] {
    return this.#text.split('\n').filter(Boolean);
  }

  /** Why the file is out of date. */
  get error(): string | undefined {
    return this.#error;
  }

  set(lines: readonly string[]): void {
    const text = [...new Set(lines)]
      .sort()
      .map((line) => `${line}\n`)
      .join('');
    if (text === this.#text) this.#error = undefined;
    else if (!this.#isWriting) void this.#write(text);
  }

  async #write(text: string): Promise<void> {
    this.#isWriting = true;
    try {
      await replaceFileAsync(this.#path, text);
      const directory = await open(dirname(this.#path));
      await directory.sync().finally(() => directory.close());
      this.#text = text;
    } catch (error) {
      this.#error = error instanceof Error ? error.message : String(error);
    }
    this.#isWriting = false;
  }
}
