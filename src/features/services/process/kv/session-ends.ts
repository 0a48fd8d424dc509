import { type TreeStep, transact } from '../../../coordination/client/transaction.ts';
import type { TreeClient } from '../../../coordination/client/tree-client.ts';
import { missing, unless } from '../../../coordination/client/tree-copy.ts';
import { keyOfName, place } from '../../model/key-path.ts';
import {
  alivePath,
  delaySteps,
  deleteSteps,
  type KeyState,
  listSteps,
  readKeyState,
  sessionPath,
  writeSteps,
} from './key-state.ts';
import { readSession, type SessionInfo } from './session-info.ts';

/** A shorter delay is over before another client can have heard of the end. */
const delayMsMin = 10;

/**
 * Releases the locks of sessions that have ended. A session ends when its node in `alive` goes, which the coordination
 * service does by itself: from then on no transaction counts it as an owner. Any process can do the rest, several can do it
 * at the same time, and one that fails leaves the list of the locks behind for the others.
 */
export async function releaseLocks(tree: TreeClient, session: string): Promise<void> {
  const node = await unless(missing, tree.data(sessionPath(session)));
  if (node === undefined) return;
  const info = readSession(session, node);
  const names = (await unless(missing, tree.children(sessionPath(session)))) ?? [];
  await Promise.all(names.map((name) => releaseKey(tree, keyOfName(name), session, info)));
  // Another process may do the same.
  await unless(['no-node', 'has-children'], tree.delete(sessionPath(session)));
}

/** Call it after a connection was opened, because sessions may have ended while no process looked. */
export async function releaseForgottenLocks(tree: TreeClient): Promise<void> {
  const [sessions, alive] = await Promise.all([
    tree.children(place.sessions),
    tree.children(place.alive),
  ]);
  const living = new Set(alive);
  await Promise.all(sessions.filter((id) => !living.has(id)).map((id) => releaseLocks(tree, id)));
}

/** Ends a session before its time. False: it had ended already. */
export async function endSession(tree: TreeClient, session: string): Promise<boolean> {
  const isFirst = await unless(
    missing,
    tree.delete(alivePath(session)).then(() => true),
  );
  await releaseLocks(tree, session);
  return isFirst === true;
}

async function releaseKey(
  tree: TreeClient,
  key: string,
  session: string,
  info: SessionInfo,
): Promise<void> {
  for (let isReleased = false; !isReleased; ) {
    const state = await readKeyState(tree, key, session);
    if (state.session?.isListed !== true) return;
    isReleased = await transact(tree, stepsToRelease(state, info));
    // The server of this process may be behind the one that has refused.
    if (!isReleased) await tree.sync(place.kv);
  }
}

function stepsToRelease(
  state: KeyState,
  { behavior, lockDelayMs }: SessionInfo,
): readonly TreeStep[] {
  const { value, session } = state;
  const unlisted = listSteps(state, false);
  if (value === undefined || value.session !== session?.id) return unlisted;
  const released =
    behavior === 'delete'
      ? deleteSteps(state, false)
      : writeSteps(state, { ...value, session: undefined }, value.value);
  const delayMs = lockDelayMs < delayMsMin ? 0 : lockDelayMs;
  return [...released, ...unlisted, ...delaySteps(state, delayMs)];
}
