import { appendFile, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ResourceId } from '../../../model/ids.ts';
import type { PartEnd } from '../model.ts';

/** Runs of each task whose outputs a node keeps. */
const KEPT = 10;
/** A file in the directory of a run with parts: a line for each one that failed. */
const FAILURES = 'failures';

/**
 * The outputs of past runs on this node, on its disk: one file for each run. A run of a task with `instances` is a directory
 * with a file for each part.
 */
export class OutputStore {
  readonly #directory: string;
  /** Directories of runs that are ready. */
  readonly #ready = new Map<string, Promise<void>>();

  constructor(directory: string) {
    this.#directory = directory;
  }

  async save(task: ResourceId, run: number, text: string): Promise<void> {
    const directory = join(this.#directory, task);
    await mkdir(directory, { recursive: true, mode: 0o700 });
    await writeFile(join(directory, String(run)), text, { mode: 0o600 });
    await this.#dropOld(task);
  }

  /** `isFirst`: no part of the run has ended here before. */
  async savePart(
    task: ResourceId,
    run: number,
    { isFirst, output, ...end }: PartEnd & { readonly isFirst: boolean; readonly output: string },
  ): Promise<void> {
    const directory = join(this.#directory, task, String(run));
    const ready = this.#ready.get(directory) ?? this.#prepare(task, directory, isFirst);
    this.#ready.set(directory, ready);
    await ready;
    await writeFile(join(directory, String(end.part)), output, { mode: 0o600 });
    if (end.outcome === 'done') return;
    await appendFile(join(directory, FAILURES), `${JSON.stringify(end)}\n`, { mode: 0o600 });
  }

  /** Undefined: this node has none of that run. */
  async read(task: ResourceId, run: number, part?: number): Promise<string | undefined> {
    const names = part === undefined ? [] : [String(part)];
    return await this.#read(task, run, names);
  }

  /** The parts of a run that failed on this node, in the order in which they ended. */
  async failures(task: ResourceId, run: number): Promise<readonly PartEnd[]> {
    const text = (await this.#read(task, run, [FAILURES])) ?? '';
    const lines = text.split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line) as PartEnd);
  }

  async #read(
    task: ResourceId,
    run: number,
    names: readonly string[],
  ): Promise<string | undefined> {
    const path = join(this.#directory, task, String(run), ...names);
    return await readFile(path, 'utf8').catch(() => undefined);
  }

  /** A former cluster may have had a run with the same number. */
  async #prepare(task: ResourceId, directory: string, isFirst: boolean): Promise<void> {
    if (isFirst) await rm(directory, { recursive: true, force: true });
    await mkdir(directory, { recursive: true, mode: 0o700 });
    await this.#dropOld(task);
  }

  async #dropOld(task: ResourceId): Promise<void> {
    const directory = join(this.#directory, task);
    const runs = (await readdir(directory)).map(Number).toSorted((a, b) => b - a);
    for (const old of runs.slice(KEPT)) {
      const path = join(directory, String(old));
      this.#ready.delete(path);
      await rm(path, { recursive: true, force: true });
    }
  }
}
