import type { TreeStep } from '../../../coordination/client/transaction.ts';
import { ownRoots } from '../../../coordination/model/access.ts';
import { EtcdError } from './etcd-error.ts';
import { CHANGES_KEPT, type Change, type Entry } from './keyspace.ts';
import { fromBase64, Message, toBase64 } from './message.ts';

/** Everything of etcd's interface is below this node of the coordination service. */
export const root: string = ownRoots.etcd;

/**
 * `revision`: the number of the last change. `keys`: a node for each key. `changes`: the last changes, in nodes that are used in
 * turn. `leases`: nodes that go by themselves when a lease is not renewed.
 */
export const place: Readonly<Record<'revision' | 'keys' | 'changes' | 'leases', string>> = {
  revision: `${root}/revision`,
  keys: `${root}/keys`,
  changes: `${root}/changes`,
  leases: `${root}/leases`,
};

export function changePath(revision: number): string {
  return `${place.changes}/${revision % CHANGES_KEPT}`;
}

export const changePaths: readonly string[] = Array.from({ length: CHANGES_KEPT }, (_, at) =>
  changePath(at),
);

export function leasePath(id: bigint): string {
  return `${place.leases}/${id}`;
}

function keyPath(key: string): string {
  const escaped = (byte: string): string => `%${Buffer.from(byte, 'latin1').toString('hex')}`;
  return `${place.keys}/${key.replaceAll(/[^\w-]/g, escaped)}`;
}

/** An empty store, which has the revision 1 as in etcd. */
export function firstSteps(): readonly TreeStep[] {
  const empty = [root, place.keys, place.changes, place.leases, ...changePaths];
  return [
    ...empty.map((path): TreeStep => ({ kind: 'create', path })),
    { kind: 'create', path: place.revision, data: dataOf({ revision: 1 }) },
  ];
}

/**
 * Stores a change if the node of the revision still has this version, and the leases of its keys exist. Keys come first: what
 * a deletion frees is more than its record needs, so it also works in a full tree.
 */
export function changeSteps({ revision, events }: Change, version: number): readonly TreeStep[] {
  const keySteps = events.flatMap(({ key, entry, before }): readonly TreeStep[] => {
    const path = keyPath(key);
    if (entry === undefined) return [{ kind: 'delete', path, version: -1 }];
    const data = dataOf(entryRecord(entry));
    const write: TreeStep =
      before === undefined
        ? { kind: 'create', path, data }
        : { kind: 'set', path, data, version: -1 };
    if (entry.lease === 0n) return [write];
    return [{ kind: 'check', path: leasePath(entry.lease), version: -1 }, write];
  });
  const records = events.map(({ key, entry }) =>
    entry === undefined ? { key: toBase64(key) } : entryRecord(entry),
  );
  const record = dataOf({ revision, events: records });
  return [
    ...keySteps,
    { kind: 'set', path: changePath(revision), data: record, version: -1 },
    { kind: 'set', path: place.revision, data: dataOf({ revision }), version },
  ];
}

export function dataOf(record: object): Buffer {
  return Buffer.from(JSON.stringify(record));
}

function entryRecord({ key, value, lease, ...numbers }: Entry): object {
  return { key: toBase64(key), value: toBase64(value), ...numbers, lease: String(lease) };
}

/** Reads a node that this interface has written. Throws an `EtcdError` if another client of the tree has overwritten it. */
export function readStored<T>(
  path: string,
  data: Buffer | undefined,
  read: (record: Message) => T,
): T {
  try {
    return read(Message.parse(data ?? Buffer.alloc(0)));
  } catch (error) {
    throw error instanceof EtcdError ? damaged(path) : error;
  }
}

export function damaged(path: string): EtcdError {
  const text = `${path} in the coordination service was changed by another client. Restore a backup, or begin without keys: holdfast tree delete ${root} --recursive`;
  return new EtcdError('internal', text);
}

export function revisionIn(record: Message): number {
  return Number(record.integer('revision'));
}

export function entryIn(record: Message): Entry {
  return {
    key: fromBase64(record.text('key')),
    value: fromBase64(record.text('value')),
    createdAt: Number(record.integer('createdAt')),
    changedAt: Number(record.integer('changedAt')),
    version: Number(record.integer('version')),
    lease: record.integer('lease'),
  };
}

/** A node that was never used has the revision 0. */
export function changeIn(record: Message): Change {
  const events = record.messages('events').map(entryIn);
  return {
    revision: revisionIn(record),
    events: events.map((entry) => ({
      key: entry.key,
      entry: entry.version === 0 ? undefined : entry,
    })),
  };
}
