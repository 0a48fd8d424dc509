import type { Entry, RaftSnapshot, SnapshotFile } from '../../core/raft/entry.ts';
import { nodeId } from '../../model/ids.ts';
import type { ByteReader, ByteWriter } from '../bytes.ts';
import { readEntry, writeEntry } from '../entry-bytes.ts';
import type { Facts, RecordWrite } from './record-log-contract.ts';

/** Which optional fields follow. */
const FLAGS = {
  votedFor: 1,
  snapshot: 2,
  discardBefore: 4,
  truncateFrom: 8,
  append: 16,
  facts: 32,
} as const;

/** Adds a write, without its piece of a snapshot, which has its own file. */
export function writeRecord(writer: ByteWriter, write: RecordWrite): void {
  const { votedFor, snapshot, discardBefore, truncateFrom, append, facts } = write;
  let flags = 0;
  if (votedFor !== undefined) flags |= FLAGS.votedFor;
  if (snapshot !== undefined) flags |= FLAGS.snapshot;
  if (discardBefore !== undefined) flags |= FLAGS.discardBefore;
  if (truncateFrom !== undefined) flags |= FLAGS.truncateFrom;
  if (append !== undefined) flags |= FLAGS.append;
  if (facts !== undefined) flags |= FLAGS.facts;
  writer.byte(flags);
  writer.integer(write.term);
  writer.integer(write.commit);
  if (votedFor !== undefined) writer.text(votedFor);
  if (snapshot !== undefined) writer.text(JSON.stringify(snapshot));
  if (discardBefore !== undefined) writer.integer(discardBefore);
  if (truncateFrom !== undefined) writer.integer(truncateFrom);
  if (facts !== undefined) writer.text(JSON.stringify(facts));
  if (append === undefined) return;
  writer.uint32(append.length);
  for (const entry of append) writeEntry(writer, entry);
}

/** Throws a `RangeError` or a `SyntaxError` if this is not a write. */
export function readRecord(reader: ByteReader): RecordWrite {
  const flags = reader.byte();
  const has = (field: keyof typeof FLAGS): boolean => (flags & FLAGS[field]) !== 0;
  return {
    term: reader.integer(),
    commit: reader.integer(),
    ...(has('votedFor') ? { votedFor: nodeId(reader.text()) } : {}),
    ...(has('snapshot')
      ? { snapshot: JSON.parse(reader.text()) as RaftSnapshot<SnapshotFile> }
      : {}),
    ...(has('discardBefore') ? { discardBefore: reader.integer() } : {}),
    ...(has('truncateFrom') ? { truncateFrom: reader.integer() } : {}),
    ...(has('facts') ? { facts: JSON.parse(reader.text()) as Facts } : {}),
    ...(has('append') ? { append: readEntries(reader) } : {}),
  };
}

function readEntries(reader: ByteReader): readonly Entry[] {
  return Array.from({ length: reader.uint32() }, () => readEntry(reader));
}
