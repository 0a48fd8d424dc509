import type { TreeClient } from '../../coordination/client/tree-client.ts';
import { missing, unless } from '../../coordination/client/tree-copy.ts';
import { isInPart, type TreePart } from '../../coordination/model/tree-part.ts';
import { SiteRefusal } from '../../sites/host/site-wire.ts';

const BATCH = 64;

/** The paths of a part, parents first, a few at a time. Rejects if it has more than `max` nodes. */
export async function* batchesIn(
  tree: TreeClient,
  part: TreePart,
  max: number = Number.POSITIVE_INFINITY,
): AsyncGenerator<string[]> {
  const paths = [part.root];
  for (let at = 0; at < paths.length; ) {
    const batch = paths.slice(at, at + BATCH);
    at += batch.length;
    const found = await Promise.all(batch.map((path) => unless(missing, tree.children(path))));
    for (const [i, parent] of batch.entries()) {
      for (const name of found[i] ?? []) {
        const path = `${parent === '/' ? '' : parent}/${name}`;
        if (isInPart(path, part)) paths.push(path);
      }
    }
    if (paths.length > max) {
      throw new SiteRefusal(`${part.root} has more than the ${max} nodes of one mirror`);
    }
    yield batch.filter((path, i) => found[i] !== undefined && isInPart(path, part));
  }
}
