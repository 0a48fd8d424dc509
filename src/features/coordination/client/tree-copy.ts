import { openAcl, type TreeAcl, type TreeClient, type TreeStat } from './tree-client.ts';
import { TreeError, type TreeReason } from './tree-error.ts';

/** A node with all that a copy needs. */
export interface CopiedNode {
  readonly path: string;
  readonly data: Buffer | undefined;
  readonly acl: readonly TreeAcl[];
}

/** Number of nodes whose requests are under way together. */
const BATCH = 64;

/** What the server itself keeps in the tree. */
const ownPath = '/zookeeper';

/**
 * The nodes at and below a path, parents first. Left out: ephemeral nodes, which belong to a session, and those that are deleted
 * meanwhile.
 */
export async function* nodesBelow(client: TreeClient, path: string): AsyncGenerator<CopiedNode> {
  await client.stat(path);
  const waiting = [path];
  while (waiting.length > 0) {
    const paths = waiting.splice(0, BATCH);
    const found = await Promise.all(paths.map((one) => copied(client, one)));
    for (const item of found) {
      if (item === undefined) continue;
      yield item.node;
      waiting.push(...item.children);
    }
  }
}

/** The paths below a node, parents first. */
export async function pathsBelow(client: TreeClient, path: string): Promise<readonly string[]> {
  const found: string[] = [];
  let level = [path];
  while (level.length > 0) {
    const below: string[] = [];
    for (let i = 0; i < level.length; i += BATCH) {
      const parents = level.slice(i, i + BATCH);
      const names = await Promise.all(parents.map((parent) => client.children(parent)));
      below.push(...names.flatMap((list, at) => list.map((name) => childOf(parents[at], name))));
    }
    found.push(...below);
    level = below;
  }
  return found;
}

/** Refusals that a read of a node may get because another client has deleted it. */
export const missing: readonly TreeReason[] = ['no-node'];
/** And because its ACL protects it. */
export const hidden: readonly TreeReason[] = ['no-node', 'denied'];

/** Undefined if the server refuses for one of these reasons. */
export async function unless<T>(
  reasons: readonly TreeReason[],
  answer: Promise<T>,
): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof TreeError && reasons.includes(error.reason)) return undefined;
    throw error;
  }
}

/** Each node at and below a path with its `Stat`, parents first. Without those that the client may not read. */
export async function* statsBelow(
  client: TreeClient,
  path: string,
): AsyncGenerator<readonly [path: string, stat: TreeStat]> {
  const waiting = [path];
  while (waiting.length > 0) {
    const paths = waiting.splice(0, BATCH);
    const found = await Promise.all(
      paths.map((one) =>
        unless(hidden, Promise.all([client.stat(one), client.children(one)] as const)),
      ),
    );
    for (const [at, one] of paths.entries()) {
      const [stat, names = []] = found[at] ?? [];
      if (stat === undefined) continue;
      yield [one, stat];
      for (const name of names) waiting.push(childOf(one, name));
    }
  }
}

function childOf(parent: string | undefined, name: string): string {
  return `${parent === '/' ? '' : parent}/${name}`;
}

async function copied(
  client: TreeClient,
  path: string,
): Promise<{ readonly node: CopiedNode; readonly children: readonly string[] } | undefined> {
  const all = Promise.all([client.data(path), client.acl(path), client.children(path)] as const);
  const found = await unless(missing, all);
  if (found === undefined || found[0].stat.ephemeralOwner !== 0) return undefined;
  const [{ data }, acl, names] = found;
  const children = names.map((name) => childOf(path, name));
  return { node: { path, data, acl }, children: children.filter((child) => child !== ownPath) };
}

export interface CopyCounts {
  readonly created: number;
  readonly changed: number;
  readonly unchanged: number;
}

/** Creates nodes, parents first. Existing ones get the data and ACL of the copy. */
export async function writeNodes(
  client: TreeClient,
  nodes: AsyncIterable<CopiedNode> | Iterable<CopiedNode>,
): Promise<CopyCounts> {
  const counts = { created: 0, changed: 0, unchanged: 0 };
  let batch: Promise<keyof CopyCounts>[] = [];
  const finish = async (): Promise<void> => {
    for (const outcome of await Promise.all(batch)) counts[outcome] += 1;
    batch = [];
  };
  for await (const node of nodes) {
    // The server handles the requests of a client in their order, so a parent is there before its children.
    const outcome = writeNode(client, node);
    // A refusal may come while the next node is still being read: `finish` reports it.
    outcome.catch(() => {});
    batch.push(outcome);
    if (batch.length >= BATCH) await finish();
  }
  await finish();
  return counts;
}

async function writeNode(
  client: TreeClient,
  { path, data, acl }: CopiedNode,
): Promise<keyof CopyCounts> {
  try {
    await client.create(path, data, 0, acl);
    return 'created';
  } catch (error) {
    // The root always exists, and cannot be created.
    const isThere = error instanceof TreeError && (error.reason === 'exists' || path === '/');
    if (!isThere) throw error;
  }
  const [present, presentAcl] = await Promise.all([client.data(path), client.acl(path)]);
  const isSameData = (present.data?.toString('latin1') ?? '') === (data?.toString('latin1') ?? '');
  const isSameAcl = JSON.stringify(presentAcl) === JSON.stringify(acl);
  if (!isSameData) await client.set(path, data);
  if (!isSameAcl) await client.setAcl(path, acl);
  return isSameData && isSameAcl ? 'unchanged' : 'changed';
}

/** Creates the missing nodes above a path. */
export async function createParents(client: TreeClient, path: string): Promise<void> {
  const names = path.split('/').slice(1, -1);
  for (let i = 1; i <= names.length; i += 1) {
    const parent = `/${names.slice(0, i).join('/')}`;
    try {
      await client.create(parent, undefined, 0, openAcl);
    } catch (error) {
      if (!(error instanceof TreeError) || error.reason !== 'exists') throw error;
    }
  }
}

/** Deletes a node with all below it, children first. Returns their number. */
export async function deleteTree(client: TreeClient, path: string): Promise<number> {
  const names = await client.children(path);
  let count = 0;
  for (let i = 0; i < names.length; i += BATCH) {
    const children = names.slice(i, i + BATCH).map((name) => childOf(path, name));
    const deleted = await Promise.all(
      children.map((child) => (child === ownPath ? 0 : deleteTree(client, child))),
    );
    count += deleted.reduce((sum, one) => sum + one, 0);
  }
  if (path === '/') return count;
  await client.delete(path);
  return count + 1;
}
