import type { TreeClient, TreeStat } from './tree-client.ts';
import type { TreeConnection, TreeEvent } from './tree-connection.ts';
import { hidden, missing, statsBelow, unless } from './tree-copy.ts';

export interface TreeChange {
  readonly path: string;
  /** `present` and `missing`: how the node is at the beginning. */
  readonly kind: 'present' | 'missing' | 'created' | 'changed' | 'deleted' | 'children';
  readonly data: Buffer | undefined;
  /** The version of the data; undefined: there is no node. */
  readonly version: number | undefined;
}

/**
 * The state of each node that a watch knows, by its path; '' if it is missing. With the same map the next connection continues
 * without missing a change.
 */
export type SeenNodes = Map<string, string>;

/**
 * The changes of a node and of the list of its children, for ever. Each is found by comparing the node with its former state, so
 * none is missed while there is no connection.
 */
export async function* watchNode(
  tree: TreeClient,
  path: string,
  seen: SeenNodes,
): AsyncGenerator<TreeChange> {
  for (;;) {
    const event = nextEvent(tree.connection, () => {});
    await unless(missing, tree.stat(path, true));
    const both = Promise.all([tree.data(path), tree.children(path, true)] as const);
    const [node] = (await unless(missing, both)) ?? [];
    const state = node === undefined ? '' : `${stateOf(node.stat)} ${node.stat.pzxid}`;
    const before = seen.get(path);
    seen.set(path, state);
    if (state !== before) yield changeOf(path, node, before, state);
    await event;
  }
}

/**
 * The changes of a node and of all nodes below it, for ever; at the beginning only the node itself. Without nodes below it that
 * the client may not read.
 */
export async function* watchTree(
  tree: TreeClient,
  path: string,
  seen: SeenNodes,
): AsyncGenerator<TreeChange> {
  const changed = new Set<string>();
  const note = (event: TreeEvent): void => void changed.add(event.path);
  let event = nextEvent(tree.connection, note);
  await tree.watchBelow(path);
  const root = await unless(missing, tree.data(path));
  if (!seen.has(path)) {
    seen.clear();
    for await (const [found, stat] of statsBelow(tree, path)) {
      if (found !== path) seen.set(found, stateOf(stat));
    }
    // Last, because it says that all others are there.
    const state = root === undefined ? '' : stateOf(root.stat);
    seen.set(path, state);
    yield changeOf(path, root, undefined, state);
  } else {
    const lost = new Set(seen.keys());
    for await (const [found, stat] of statsBelow(tree, path)) {
      lost.delete(found);
      if (seen.get(found) !== stateOf(stat)) changed.add(found);
    }
    for (const one of lost) changed.add(one);
  }
  for (;;) {
    for (const one of changed) {
      changed.delete(one);
      const node = await unless(hidden, tree.data(one));
      const before = seen.get(one) ?? '';
      const state = node === undefined ? '' : stateOf(node.stat);
      if (node === undefined && one !== path) seen.delete(one);
      else seen.set(one, state);
      if (state !== before) yield changeOf(one, node, before, state);
    }
    await event;
    event = nextEvent(tree.connection, note);
  }
}

/**
 * Settles with the next event, or with the end of the connection. To be called before the state is read, so that no change
 * is missed in between.
 */
function nextEvent(connection: TreeConnection, onEvent: (event: TreeEvent) => void): Promise<void> {
  const event = new Promise<void>((resolve, reject) => {
    connection.onEvent = (item) => {
      onEvent(item);
      resolve();
    };
    connection.onEnd = reject;
  });
  // Also if the connection ends while a change is being reported.
  event.catch(() => {});
  return event;
}

/** Changes with the data, and when the node is deleted and created again. */
function stateOf({ czxid, mzxid }: TreeStat): string {
  return `${czxid} ${mzxid}`;
}

function changeOf(
  path: string,
  node: { readonly data: Buffer | undefined; readonly stat: TreeStat } | undefined,
  before: string | undefined,
  now: string,
): TreeChange {
  return { path, kind: kindOf(before, now), data: node?.data, version: node?.stat.version };
}

function kindOf(before: string | undefined, now: string): TreeChange['kind'] {
  if (before === undefined) return now === '' ? 'missing' : 'present';
  if (now === '') return 'deleted';
  const [oldCreated, oldChanged] = before.split(' ');
  const [created, changed] = now.split(' ');
  if (oldCreated !== created) return 'created';
  return oldChanged === changed ? 'children' : 'changed';
}
