import type { Entry, RaftSnapshot, SnapshotData, SnapshotFile } from '../../core/raft/entry.ts';
import type { LogWrite, StoredState } from './log-contract.ts';
import type { HardState, RecordWrite, StoredRecords } from './record-log-contract.ts';
import { wholeSnapshot } from './snapshot-files.ts';

/**
 * A write of a node in the form of a `RecordLog`: entries are JSON in bytes, and the text of a snapshot is a file. It shares
 * no object with the write, because it is serialized later. `hardState` is that of the write before it.
 */
export function recordWrite({ raft, ...facts }: LogWrite, hardState: HardState): RecordWrite {
  const { snapshot, append, ...rest }: NonNullable<LogWrite['raft']> = raft ?? hardState;
  return {
    ...rest,
    ...(append === undefined ? {} : { append: append.map(binaryEntry) }),
    ...(snapshot === undefined ? {} : snapshotWrite(snapshot)),
    // The copy has no undefined value, which would replace a stored one.
    ...(Object.keys(facts).length === 0 ? {} : { facts: JSON.parse(JSON.stringify(facts)) }),
  };
}

/** The content of a log in the form of a node. Rejects with a `DiskError` if the snapshot is damaged. */
export async function readState(
  stored: StoredRecords,
  readSnapshot: (file: SnapshotFile) => AsyncIterable<Uint8Array>,
): Promise<StoredState> {
  const entries = stored.entries.map(nodeEntry);
  if (stored.snapshot === undefined) return storedState(stored, undefined, entries);
  const pieces = await Array.fromAsync(readSnapshot(stored.snapshot.data));
  const data = Buffer.concat(pieces).toString();
  return storedState(stored, { ...stored.snapshot, data }, entries);
}

/** Joins the parts of a log, with the values of a node that has never written them. */
export function storedState(
  { term, votedFor, commit, facts, condition }: StoredRecords<SnapshotData>,
  snapshot: RaftSnapshot | undefined,
  entries: readonly Entry[],
): StoredState {
  const unwritten = { promises: [], floor: 0, detectMaxMs: 0 };
  const health = condition === undefined ? {} : { condition };
  return { ...unwritten, ...facts, ...health, term, votedFor, commit, snapshot, entries };
}

/** The writes that fill an empty log with this state. The entries come first, because they may begin before the snapshot. */
export function writesOf(state: StoredState): readonly LogWrite[] {
  const { term, votedFor, commit, snapshot, entries, ...facts } = state;
  const hardState = { term, commit, ...(votedFor === undefined ? {} : { votedFor }) };
  const discardBefore = entries[0]?.index ?? 0;
  return [
    { raft: { ...hardState, discardBefore, append: entries }, ...facts },
    { raft: { ...hardState, ...(snapshot === undefined ? {} : { snapshot }) } },
  ];
}

function snapshotWrite(snapshot: RaftSnapshot): Pick<RecordWrite, 'piece' | 'snapshot'> {
  const { piece, file } = wholeSnapshot(Buffer.from(snapshot.data));
  return { piece, snapshot: { ...snapshot, data: file } };
}

function binaryEntry({ index, term, ...content }: Entry): Entry {
  return { index, term, kind: 'command', command: Buffer.from(JSON.stringify(content)) };
}

function nodeEntry(entry: Entry): Entry {
  const { index, term, command } = entry as Extract<Entry, { readonly kind: 'command' }>;
  return { index, term, ...JSON.parse(String(command)) };
}
