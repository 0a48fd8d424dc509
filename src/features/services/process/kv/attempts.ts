import type { TreeClient } from '../../../coordination/client/tree-client.ts';
import { root } from './key-path.ts';
import type { TreeLink } from './tree-link.ts';

const giveUpAfterMs = 10_000;

export type Outcome<T> =
  /** `isSure`: a transaction has confirmed it. Otherwise it is only what this server knew, which may be old. */
  | { readonly kind: 'done'; readonly result: T; readonly isSure: boolean }
  /** Another client has changed the same in between. */
  | { readonly kind: 'conflict' };

/** Repeats a change that depends on what was read, until it was made or refused with the newest state. */
export async function untilSettled<T>(
  link: TreeLink,
  attempt: (tree: TreeClient) => Promise<Outcome<T>>,
): Promise<T> {
  const giveUpAt = performance.now() + giveUpAfterMs;
  for (let isFresh = false; ; isFresh = true) {
    const tree = await link.client();
    if (isFresh) await tree.sync(root);
    const outcome = await attempt(tree);
    if (outcome.kind === 'done' && (outcome.isSure || isFresh)) return outcome.result;
    if (performance.now() > giveUpAt) {
      throw new Error('other clients change the same keys all the time: no change could be made');
    }
  }
}
