import { readTogether, transact } from '../../../coordination/client/transaction.ts';
import type { TreeClient } from '../../../coordination/client/tree-client.ts';
import { type Entry, Keyspace } from './keyspace.ts';
import {
  changeIn,
  changePaths,
  damaged,
  entryIn,
  firstSteps,
  place,
  readStored,
  revisionIn,
  root,
} from './stored.ts';

/** Number of keys in one request. */
const BATCH = 64;

/**
 * Reads all keys while other nodes may change them. The result is that of one revision, because the changes since the
 * beginning of the reading are applied afterwards. Creates the store if there is none.
 */
export async function loadKeys(tree: TreeClient): Promise<Keyspace> {
  await tree.sync(root);
  if (!(await tree.children('/')).includes(root.slice(1))) await transact(tree, firstSteps());
  for (;;) {
    const [head] = await readTogether(tree, [place.revision]);
    if (head === undefined) throw damaged(root);
    const first = readStored(place.revision, head.data, revisionIn);
    const entries = await readEntries(tree);
    const changes = (await readTogether(tree, changePaths))
      .map((node) => readStored(place.changes, node?.data, changeIn))
      .filter(({ revision }) => revision > 0)
      .sort((a, b) => a.revision - b.revision);
    // Too much has changed meanwhile.
    if ((changes[0]?.revision ?? 0) > first + 1) continue;
    const since = changes.filter(({ revision }) => revision > first);
    for (const { key, entry } of since.flatMap(({ events }) => events)) {
      if (entry === undefined) entries.delete(key);
      else entries.set(key, entry);
    }
    return new Keyspace(since.at(-1)?.revision ?? first, entries.values(), changes);
  }
}

async function readEntries(tree: TreeClient): Promise<Map<string, Entry>> {
  const paths = (await tree.children(place.keys)).map((name) => `${place.keys}/${name}`);
  const entries = new Map<string, Entry>();
  for (let from = 0; from < paths.length; from += BATCH) {
    const batch = paths.slice(from, from + BATCH);
    for (const [at, node] of (await readTogether(tree, batch)).entries()) {
      if (node === undefined) continue;
      const entry = readStored(batch[at] ?? place.keys, node.data, entryIn);
      entries.set(entry.key, entry);
    }
  }
  return entries;
}
