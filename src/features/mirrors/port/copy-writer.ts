import type { TreeClient } from '../../coordination/client/tree-client.ts';
import {
  type CopiedNode,
  createParents,
  deleteTree,
  missing,
  unless,
  writeNodes,
} from '../../coordination/client/tree-copy.ts';
import type { TreePart } from '../../coordination/model/tree-part.ts';
import type { Page } from '../model/pages.ts';
import { batchesIn } from './walk.ts';

const BATCH = 64;

/** Writes the pages of one feed into the tree of this cluster. A node that is as it should be wakes no watch. */
export class CopyWriter {
  readonly #tree: TreeClient;
  readonly #part: TreePart;
  /** The nodes of the first round, until that ends. */
  #sent: Set<string> | undefined = new Set();

  constructor(tree: TreeClient, part: TreePart) {
    this.#tree = tree;
    this.#part = part;
  }

  async write({ nodes, deleted, begunAfterMs }: Page): Promise<void> {
    await this.#delete(deleted);
    const copied = nodes.map(({ path, data, acl }): CopiedNode => {
      this.#sent?.add(path);
      return { path, acl, data: data === undefined ? undefined : Buffer.from(data, 'base64') };
    });
    if ((await unless(missing, writeNodes(this.#tree, copied))) === undefined) {
      // The nodes above the mirror are missing, or a parent that was created again follows later.
      const byParent = new Map(nodes.map(({ path }) => [parentOf(path), path]));
      for (const path of byParent.values()) await createParents(this.#tree, path);
      await writeNodes(this.#tree, copied);
    }
    if (begunAfterMs !== undefined) await this.#deleteUnsent();
  }

  async #deleteUnsent(): Promise<void> {
    const sent = this.#sent;
    if (sent === undefined) return;
    for await (const paths of batchesIn(this.#tree, this.#part)) {
      await this.#delete(paths.filter((path) => !sent.has(path)));
    }
    this.#sent = undefined;
  }

  async #delete(paths: readonly string[]): Promise<void> {
    const all = new Set(paths);
    const topmost = paths.filter((path) => !hasAbove(all, path));
    for (let at = 0; at < topmost.length; at += BATCH) {
      const batch = topmost.slice(at, at + BATCH);
      await Promise.all(batch.map((path) => unless(missing, deleteTree(this.#tree, path))));
    }
  }
}

/** Whether a copy can be put there without the loss of anything. */
export async function isEmpty(tree: TreeClient, part: TreePart): Promise<boolean> {
  await tree.sync('/');
  for await (const paths of batchesIn(tree, part)) {
    if (paths.some((path) => path !== part.root)) return false;
  }
  return part.root === '/' || !(await unless(missing, tree.stat(part.root)))?.dataLength;
}

function hasAbove(paths: ReadonlySet<string>, path: string): boolean {
  const parent = parentOf(path);
  return parent !== '' && (paths.has(parent) || hasAbove(paths, parent));
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}
