import { compareText } from '../../../../base/order.ts';
import {
  readFolder,
  readTogether,
  type TreeFolder,
} from '../../../coordination/client/transaction.ts';
import type { TreeClient, TreeStat } from '../../../coordination/client/tree-client.ts';
import { missing, unless } from '../../../coordination/client/tree-copy.ts';
import { folderPath, foldersAbove, readName, valuePath } from '../../model/key-path.ts';
import { type StoredValue, storedValue } from './stored-value.ts';

/**
 * What was found, and its index: the number of the last change of anything in it, deletions included. It never becomes smaller,
 * and it is above 0.
 */
export interface Found<T> {
  readonly index: number;
  readonly items: readonly T[];
}

/** Requests that are under way together. */
const batch = 500;
/** How often a list is read again if it changes while it is read. */
const triesMax = 5;

export async function readKey(tree: TreeClient, key: string): Promise<Found<StoredValue>> {
  const [value, ...folders] = await readTogether(tree, [valuePath(key), ...foldersAbove(key)]);
  if (value !== undefined) return { index: value.stat.mzxid, items: [storedValue(key, value)] };
  // A deletion counts in the folder, or above it if the folder has gone as well.
  const deepest = folders.find((folder) => folder !== undefined);
  return { index: deepest?.stat.pzxid ?? 1, items: [] };
}

/** All keys that begin with a text, in order. */
export function readKeys(tree: TreeClient, prefix: string): Promise<Found<StoredValue>> {
  return readRange(tree, prefix, async (key) => {
    const node = await unless(missing, tree.data(valuePath(key)));
    return node && { stat: node.stat, item: storedValue(key, node) };
  });
}

/** The same without their values. */
export function readKeyNames(tree: TreeClient, prefix: string): Promise<Found<string>> {
  return readRange(tree, prefix, async (key) => {
    const stat = await unless(missing, tree.stat(valuePath(key)));
    return stat && { stat, item: key };
  });
}

type ReadItem<T> = (
  key: string,
) => Promise<{ readonly stat: TreeStat; readonly item: T } | undefined>;

/**
 * Reads the folders level by level, while changes go on. The result is that of one moment if nothing in it is newer than the
 * first answer; else it is read again. If it changes all the time the index is that of the first answer, so that a client
 * that waits for a newer one misses nothing.
 */
async function readRange<T>(
  tree: TreeClient,
  prefix: string,
  readItem: ReadItem<T>,
): Promise<Found<T>> {
  for (let tries = 1; ; tries += 1) {
    const walk = new Walk(tree, prefix, readItem);
    await walk.run();
    if (walk.isOfOneMoment || tries === triesMax) {
      const items = [...walk.items].sort(([a], [b]) => compareText(a, b)).map(([, item]) => item);
      return { index: Math.max(1, Math.min(walk.newest, walk.begunAt)), items };
    }
  }
}

class Walk<T> {
  readonly #tree: TreeClient;
  readonly #prefix: string;
  readonly #readItem: ReadItem<T>;
  readonly items = new Map<string, T>();
  newest = 0;
  /** The last change that the first answer took into account. */
  begunAt = Number.POSITIVE_INFINITY;
  #hasLost = false;

  constructor(tree: TreeClient, prefix: string, readItem: ReadItem<T>) {
    this.#tree = tree;
    this.#prefix = prefix;
    this.#readItem = readItem;
  }

  get isOfOneMoment(): boolean {
    return !this.#hasLost && this.newest <= this.begunAt;
  }

  async run(): Promise<void> {
    const top = this.#prefix.slice(0, this.#prefix.lastIndexOf('/') + 1);
    if (!(await this.#readFolder(top))) await this.#readAbove(top);
  }

  /** False: there is no such folder. `start`: the beginning of all keys in it. */
  async #readFolder(start: string): Promise<boolean> {
    const folder = await this.#folder(start);
    if (folder === undefined) return false;
    this.newest = Math.max(this.newest, folder.stat.pzxid);
    const found = folder.names.map(readName);
    const keys = found.filter(({ isValue }) => isValue).map(({ part }) => start + part);
    const folders = found.filter(({ isValue }) => !isValue).map(({ part }) => `${start}${part}/`);
    await this.#each(keys, (key) => this.#readValue(key));
    await this.#each(folders, async (inner) => {
      if (!(await this.#readFolder(inner))) this.#hasLost = true;
    });
    return true;
  }

  async #readValue(key: string): Promise<void> {
    const found = await this.#readItem(key);
    if (found === undefined) {
      this.#hasLost = true;
      return;
    }
    this.newest = Math.max(this.newest, found.stat.mzxid);
    this.items.set(key, found.item);
  }

  /** The folder of the prefix is missing: a deletion counts in the next one above it. */
  async #readAbove(start: string): Promise<void> {
    for (const path of foldersAbove(start)) {
      const folder = await unless(missing, readFolder(this.#tree, path));
      if (folder === undefined) continue;
      this.begunAt = Math.min(this.begunAt, folder.zxid);
      this.newest = folder.stat.pzxid;
      return;
    }
  }

  async #folder(start: string): Promise<TreeFolder | undefined> {
    const folder = await unless(missing, readFolder(this.#tree, folderPath(start)));
    if (folder !== undefined) this.begunAt = Math.min(this.begunAt, folder.zxid);
    return folder;
  }

  /** Visits only what can begin with the prefix, or begins with it. */
  async #each(names: readonly string[], read: (name: string) => Promise<void>): Promise<void> {
    const wanted = names.filter((name) => name.startsWith(this.#prefix));
    for (let from = 0; from < wanted.length; from += batch) {
      await Promise.all(wanted.slice(from, from + batch).map(read));
    }
  }
}
