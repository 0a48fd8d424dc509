import { setTimeout as pause } from 'node:timers/promises';
import type { StatusReport } from '../../api/requests.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { checkKnown, nodeNames } from '../known-names.ts';
import { UserError } from '../user-error.ts';

/** The nodes that must have applied everything: all of these, or any of that number. */
export type SyncedWish =
  | { readonly kind: 'nodes'; readonly nodes: readonly string[] }
  | { readonly kind: 'count'; readonly count: number };

export interface Synced {
  /** The entry of the log that this node had committed. */
  readonly index: number;
  readonly nodes: readonly string[];
}

/** One question waits for this time at most, so that the timeout is respected. */
const WAIT_MS = 5000;
const RETRY_MS = 300;

/** Reads `3`, or names of nodes; a node may have a number as its name. */
export function syncedWish(words: readonly string[], status: StatusReport): SyncedWish {
  const known = nodeNames(status);
  const names = words.flatMap((word) => word.split(',')).filter((name) => name !== '');
  const [first = ''] = names;
  if (names.length === 1 && /^\d{1,4}$/.test(first) && !known.includes(first)) {
    const count = Number(first);
    if (count >= 1 && count <= known.length) return { kind: 'count', count };
    const message = `--synced: this cluster has ${known.length} nodes, not ${count}`;
    throw new UserError('bad-request', message, `--synced=${known.length}`);
  }
  if (names.length === 0) {
    throw new UserError('bad-request', '--synced needs a number or nodes', '--synced=2');
  }
  for (const name of names) checkKnown('node', name, known);
  return { kind: 'nodes', nodes: [...new Set(names)] };
}

/** Waits until that many nodes, or these, have applied what this node has committed. Rejects with `timeout` and the rest. */
export async function waitUntilSynced(
  client: Pick<ControlClient, 'ask'>,
  status: StatusReport,
  wish: SyncedWish,
  timeoutMs: number,
): Promise<Synced> {
  const endsAt = performance.now() + timeoutMs;
  const index = status.raft.commitIndex;
  const asked = wish.kind === 'nodes' ? wish.nodes : nodeNames(status);
  const needed = wish.kind === 'nodes' ? asked.length : wish.count;
  const missing = new Map<string, string>();
  const synced: string[] = [];
  const { promise: enough, resolve } = Promise.withResolvers<void>();
  const all = asked.map(async (node) => {
    for (;;) {
      missing.set(node, await behindBecause(client, node, index, endsAt));
      if (missing.get(node) === '') break;
      if (synced.length >= needed || performance.now() >= endsAt) return;
      await pause(RETRY_MS);
    }
    missing.delete(node);
    synced.push(node);
    if (synced.length >= needed) resolve();
  });
  await Promise.race([enough, Promise.all(all)]);
  if (synced.length >= needed) return { index, nodes: synced.toSorted() };
  const rest = [...missing].map(([node, why]) => `${node}: ${why}`);
  const message = `not within ${timeoutMs / 1000} s: ${synced.length} of ${needed} nodes are up to date`;
  throw new UserError('timeout', [message, ...rest].join('\n'), 'holdfast status');
}

/** Why a node is not up to date; empty: it is. */
async function behindBecause(
  client: Pick<ControlClient, 'ask'>,
  node: string,
  index: number,
  endsAt: number,
): Promise<string> {
  const wait = Math.round(Math.min(WAIT_MS, Math.max(0, endsAt - performance.now())));
  try {
    const { answer } = await client.ask('applied', { node, index, wait });
    if (answer.kind !== 'applied') return 'unexpected answer';
    return answer.index >= index ? '' : `${index - answer.index} entries of the log behind`;
  } catch (error) {
    if (error instanceof ClusterError && error.code !== 'denied') return error.message;
    throw error;
  }
}
