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

/** The two highest bits of the flags. They have no field, so versions that do not know them can read the write. */
const CONDITIONS = [undefined, 'whole', 'damaged', 'differs'] as const;
const CONDITION_SHIFT = 6;

/** Adds a write, without its piece of a snapshot, which has its own file. */
export function writeRecord(writer: ByteWriter, write: RecordWrite): void {
  const { votedFor, snapshot, discardBefore, truncateFrom, append, facts } = write;
  let flags = CONDITIONS.indexOf(write.condition) << CONDITION_SHIFT;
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
  const condition = CONDITIONS[flags >> CONDITION_SHIFT];
  return {
    ...(condition === undefined ? {} : { condition }),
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
