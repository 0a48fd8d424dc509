import { transact } from '../../../coordination/client/transaction.ts';
import type { TreeClient } from '../../../coordination/client/tree-client.ts';
import { root } from '../../model/key-path.ts';
import { readKeys } from './key-reads.ts';
import {
  alivePath,
  deleteSteps,
  type KeyState,
  listSteps,
  readKeyState,
  writeSteps,
} from './key-state.ts';
import { type Condition, decidePut, type PutDecision } from './put-decision.ts';
import { releaseLocks } from './session-ends.ts';
import { isSessionId } from './session-info.ts';
import type { TreeLink } from './tree-link.ts';

const giveUpAfterMs = 10_000;

type Outcome<T> =
  /** `isSure`: a transaction has confirmed it. Otherwise it is only what this server knew, which may be old. */
  | { readonly kind: 'done'; readonly result: T; readonly isSure: boolean }
  /** Another client has changed the same in between. */
  | { readonly kind: 'conflict' };

/** Repeats a change that depends on what was read, until it was made or refused with the newest state. */
async function untilSettled<T>(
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

export interface PutRequest {
  readonly key: string;
  readonly value: Buffer;
  readonly flags: string;
  readonly condition: Condition;
}

/** Deletions that are under way together. */
const batch = 64;

/** The keys as Consul's API changes them: each change depends on the state of its key at that moment. */
export class KeyStore {
  readonly #link: TreeLink;

  constructor(link: TreeLink) {
    this.#link = link;
  }

  /** False: the condition was not met. `no-session`: it names a session that has ended. */
  put(request: PutRequest): Promise<boolean | 'no-session'> {
    const { condition } = request;
    const session = 'session' in condition ? condition.session : undefined;
    if (session !== undefined && !isSessionId(session)) {
      return Promise.resolve(condition.kind === 'acquire' ? 'no-session' : false);
    }
    return untilSettled<boolean | 'no-session'>(this.#link, async (tree) => {
      const state = await readKeyState(tree, request.key, session);
      const decision = decidePut(state, request.flags, condition);
      if (decision.kind === 'no-session') return unsure('no-session');
      if (decision.kind === 'refuse') return unsure(false);
      return decision.kind === 'locked'
        ? await this.#askOwner(tree, request.key, decision.by)
        : await write(tree, state, decision, request);
    });
  }

  /** `index`: deletes only if the key was not changed since then. False: it was. */
  delete(key: string, index: number | undefined): Promise<boolean> {
    return untilSettled(this.#link, async (tree) => {
      let state = await readKeyState(tree, key);
      const owner = state.value?.session;
      if (owner !== undefined) state = await readKeyState(tree, key, owner);
      if (state.value === undefined) return unsure(true);
      if (index !== undefined && state.value.changedAt !== index) return unsure(false);
      const steps = [...deleteSteps(state, index === undefined), ...listSteps(state, false)];
      return sureIf(await transact(tree, steps));
    });
  }

  /** Deletes all keys that begin with a text, one by one. */
  async deleteAll(prefix: string): Promise<void> {
    const tree = await this.#link.client();
    await tree.sync('/');
    const { items } = await readKeys(tree, prefix);
    for (let from = 0; from < items.length; from += batch) {
      const keys = items.slice(from, from + batch);
      await Promise.all(keys.map(({ key }) => this.delete(key, undefined)));
    }
  }

  /** Another session has the lock. If that has ended, its locks may not have been released yet. */
  async #askOwner(tree: TreeClient, key: string, owner: string): Promise<Outcome<false>> {
    const state = await readKeyState(tree, key, owner);
    if (state.session?.isAlive === true) return unsure(false);
    if (state.session?.isListed === true) {
      await releaseLocks(tree, owner);
    } else if (state.value?.session === owner) {
      // The list was lost, as after an import of a part of the data.
      const { value } = state;
      await transact(tree, writeSteps(state, { ...value, session: undefined }, value.value));
    }
    return { kind: 'conflict' };
  }
}

async function write(
  tree: TreeClient,
  state: KeyState,
  { head, lock }: Extract<PutDecision, { readonly kind: 'write' }>,
  { value }: PutRequest,
): Promise<Outcome<true>> {
  const { session, value: present } = state;
  const isSame =
    present?.flags === head.flags &&
    present.session === head.session &&
    present.value.equals(value);
  // Nothing changes, so no watch must wake.
  if (isSame) return unsure(true);
  const steps = [...writeSteps(state, head, value)];
  if (session?.isAlive === true)
    steps.push({ kind: 'check', path: alivePath(session.id), version: -1 });
  if (lock !== undefined) steps.push(...listSteps(state, lock === 'begins'));
  return sureIf(await transact(tree, steps));
}

function unsure<T>(result: T): Outcome<T> {
  return { kind: 'done', result, isSure: false };
}

function sureIf(isDone: boolean): Outcome<true> {
  return isDone ? { kind: 'done', result: true, isSure: true } : { kind: 'conflict' };
}
