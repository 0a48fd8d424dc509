import { readTogether, type TreeStep } from '../../../coordination/client/transaction.ts';
import type { TreeClient } from '../../../coordination/client/tree-client.ts';
import { deletionsPath, foldersAbove, keyName, place, valuePath } from '../../model/key-path.ts';
import { type StoredValue, storedValue, type ValueHead, valueData } from './stored-value.ts';

/** All that a change of a key depends on, of one moment. */
export interface KeyState {
  readonly key: string;
  /** Undefined: the key does not exist. */
  readonly value: StoredValue | undefined;
  /** Deletions that this key or another one with the same counter has had. */
  readonly deletions: number;
  /** Folders that a new value needs, from the top. */
  readonly missingFolders: readonly string[];
  /** A session that ended in disorder had the lock a moment ago. */
  readonly isDelayed: boolean;
  /** About the session that the caller has named. */
  readonly session: SessionState | undefined;
}

export interface SessionState {
  readonly id: string;
  /** The session has not ended. */
  readonly isAlive: boolean;
  /** The key is on its list. */
  readonly isListed: boolean;
}

/** `session`: the one that matters for the change. */
export async function readKeyState(
  tree: TreeClient,
  key: string,
  session?: string,
): Promise<KeyState> {
  const folders = foldersAbove(key);
  const ofSession = session === undefined ? [] : [alivePath(session), lockPath(session, key)];
  const own = [valuePath(key), deletionsPath(key), delayPath(key)];
  const nodes = await readTogether(tree, [...own, ...ofSession, ...folders]);
  const [value, deletions, delay] = nodes;
  const [alive, lock] = nodes.slice(own.length);
  const found = nodes.slice(own.length + ofSession.length);
  return {
    key,
    value: value && storedValue(key, value),
    deletions: deletions?.stat.version ?? 0,
    missingFolders: folders.filter((_, at) => found[at] === undefined).reverse(),
    isDelayed: delay !== undefined,
    session: session === undefined ? undefined : sessionState(session, alive, lock),
  };
}

function sessionState(id: string, alive: unknown, lock: unknown): SessionState {
  return { id, isAlive: alive !== undefined, isListed: lock !== undefined };
}

/** Fails if the key was changed since its state was read. */
export function writeSteps(
  { key, value: present, deletions, missingFolders }: KeyState,
  head: ValueHead,
  value: Buffer,
): readonly TreeStep[] {
  const path = valuePath(key);
  const data = valueData(head, value);
  const isSame: TreeStep = { kind: 'check', path: deletionsPath(key), version: deletions };
  if (present !== undefined) {
    return [isSame, { kind: 'set', path, data, version: present.version }];
  }
  const folders = missingFolders.map(
    (folder): TreeStep => ({ kind: 'create', path: folder, lifetime: 'container' }),
  );
  return [isSame, ...folders, { kind: 'create', path, data }];
}

/** `isAny`: also if the key was changed or created again since its state was read. */
export function deleteSteps(
  { key, value, deletions }: KeyState,
  isAny: boolean,
): readonly TreeStep[] {
  const version = isAny ? -1 : (value?.version ?? 0);
  return [
    { kind: 'set', path: deletionsPath(key), version: isAny ? -1 : deletions },
    { kind: 'delete', path: valuePath(key), version },
  ];
}

/** Puts the key on the list of the session, or takes it off. */
export function listSteps({ key, session }: KeyState, isLocked: boolean): readonly TreeStep[] {
  if (session === undefined || session.isListed === isLocked) return [];
  const path = lockPath(session.id, key);
  return [isLocked ? { kind: 'create', path } : { kind: 'delete', path, version: -1 }];
}

/** For a while no session can lock the key: the last owner may not have noticed yet that it lost the lock. */
export function delaySteps({ key, isDelayed }: KeyState, delayMs: number): readonly TreeStep[] {
  if (delayMs === 0) return [];
  const path = delayPath(key);
  return [
    ...(isDelayed ? [{ kind: 'delete', path, version: -1 } as const] : []),
    { kind: 'create', path, lifetime: { ttlMs: delayMs } },
  ];
}

export function alivePath(session: string): string {
  return `${place.alive}/${session}`;
}

export function sessionPath(session: string): string {
  return `${place.sessions}/${session}`;
}

function lockPath(session: string, key: string): string {
  return `${sessionPath(session)}/${keyName(key)}`;
}

function delayPath(key: string): string {
  return `${place.delays}/${keyName(key)}`;
}
