import { assert } from '../../base/assert.ts';
import type { Entry, RaftConfiguration } from '../../core/raft/entry.ts';
import type {
  AppendMessage,
  HeartbeatReply,
  RaftMessage,
  SnapshotMessage,
} from '../../core/raft/messages.ts';
import { ByteReader, ByteWriter } from '../bytes.ts';
import { readEntry, writeEntry } from '../entry-bytes.ts';

/**
 * The first byte of each message. Other versions know these numbers: one is never used for another kind. Numbers from 128
 * on are for other messages on the same stream.
 */
const KINDS = [
  'pre-vote',
  'pre-vote-reply',
  'vote',
  'vote-reply',
  'append',
  'append-accepted',
  'append-rejected',
  'commit',
  'heartbeat',
  'heartbeat-reply',
  'snapshot',
  'snapshot-reply',
  'commit-request',
  'commit-reply',
  'timeout-now',
] as const satisfies readonly RaftMessage['kind'][];

/** These fields follow the others as one JSON object, unless all are absent. Older versions do not read that far. */
const EXTRAS = [
  'acknowledged',
  'acknowledgements',
  'isPair',
  'repair',
  'compareAfter',
  'history',
  'previousHash',
  'outvoted',
  'restMs',
];

/** Most messages are smaller. */
const BYTES = 128;

/** A message of Raft in bytes, for groups with binary commands and snapshots in files. */
export function encodeRaftMessage(message: RaftMessage): Buffer {
  const writer = new ByteWriter(message.kind === 'append' ? sizeOf(message) : BYTES);
  writer.byte(KINDS.indexOf(message.kind));
  writer.integer(message.term);
  switch (message.kind) {
    case 'pre-vote':
    case 'vote':
      writer.integer(message.lastIndex);
      writer.integer(message.lastTerm);
      if (message.kind === 'vote') writer.byte(message.transfer ? 1 : 0);
      break;
    case 'pre-vote-reply':
    case 'vote-reply':
      writer.byte(message.granted ? 1 : 0);
      break;
    case 'append':
      writer.integer(message.previousIndex);
      writer.integer(message.previousTerm);
      writer.integer(message.commit);
      writer.uint32(message.entries.length);
      for (const entry of message.entries) writeEntry(writer, entry);
      break;
    case 'append-accepted':
      writer.integer(message.match);
      break;
    case 'append-rejected':
      writer.integer(message.previousIndex);
      writer.integer(message.hintIndex);
      writer.integer(message.hintTerm);
      break;
    case 'commit':
      writer.integer(message.commit);
      break;
    case 'heartbeat':
      writer.integer(message.commit);
      writer.integer(message.round);
      break;
    case 'heartbeat-reply':
      writeHeartbeatReply(writer, message);
      break;
    case 'snapshot':
      writeSnapshot(writer, message);
      break;
    case 'snapshot-reply':
      writer.integer(message.index);
      writer.integer(message.offset);
      writer.integer(message.next);
      break;
    case 'commit-request':
      writer.integer(message.round);
      break;
    case 'commit-reply':
      writer.integer(message.round);
      writer.integer(message.commit);
      break;
    case 'timeout-now':
      break;
  }
  const extras = extrasOf(message);
  if (extras !== undefined) writer.text(JSON.stringify(extras));
  return writer.finish();
}

/** Undefined if these bytes are no message of Raft. Commands and pieces are views of them. */
export function decodeRaftMessage(bytes: Uint8Array): RaftMessage | undefined {
  try {
    const reader = new ByteReader(bytes);
    const message = readMessage(reader);
    if (message === undefined || reader.isAtEnd) return message;
    return { ...message, ...extrasOf(JSON.parse(reader.text()) ?? {}) };
  } catch (error) {
    if (error instanceof RangeError || error instanceof SyntaxError) return undefined;
    throw error;
  }
}

function extrasOf(message: object): object | undefined {
  const fields = message as Readonly<Record<string, unknown>>;
  const names = EXTRAS.filter((name) => fields[name] !== undefined);
  return names.length === 0
    ? undefined
    : Object.fromEntries(names.map((name) => [name, fields[name]]));
}

function readMessage(reader: ByteReader): RaftMessage | undefined {
  const kind = KINDS[reader.byte()];
  const term = reader.integer();
  switch (kind) {
    case 'pre-vote':
      return { kind, term, lastIndex: reader.integer(), lastTerm: reader.integer() };
    case 'vote': {
      const last = { lastIndex: reader.integer(), lastTerm: reader.integer() };
      return { kind, term, ...last, transfer: reader.byte() === 1 };
    }
    case 'pre-vote-reply':
    case 'vote-reply':
      return { kind, term, granted: reader.byte() === 1 };
    case 'append':
      return readAppend(reader, term);
    case 'append-accepted':
      return { kind, term, match: reader.integer() };
    case 'append-rejected': {
      const previousIndex = reader.integer();
      return { kind, term, previousIndex, hintIndex: reader.integer(), hintTerm: reader.integer() };
    }
    case 'commit':
      return { kind, term, commit: reader.integer() };
    case 'heartbeat':
      return { kind, term, commit: reader.integer(), round: reader.integer() };
    case 'heartbeat-reply':
      return readHeartbeatReply(reader, term);
    case 'snapshot':
      return readSnapshot(reader, term);
    case 'snapshot-reply': {
      const index = reader.integer();
      return { kind, term, index, offset: reader.integer(), next: reader.integer() };
    }
    case 'commit-request':
      return { kind, term, round: reader.integer() };
    case 'commit-reply':
      return { kind, term, round: reader.integer(), commit: reader.integer() };
    case 'timeout-now':
      return { kind, term };
    case undefined:
      return undefined;
  }
}

/** The size is computed so that the memory need not grow while the message is written. */
function sizeOf({ entries }: AppendMessage): number {
  let bytes = BYTES;
  for (const entry of entries) {
    bytes += 32 + (entry.kind === 'command' ? (entry.command as Uint8Array).length : BYTES);
  }
  return bytes;
}

function readAppend(reader: ByteReader, term: number): AppendMessage {
  const previousIndex = reader.integer();
  const previousTerm = reader.integer();
  const commit = reader.integer();
  const entries: Entry[] = [];
  for (let count = reader.uint32(); count > 0; count -= 1) entries.push(readEntry(reader));
  return { kind: 'append', term, previousIndex, previousTerm, entries, commit };
}

/** Without `received`, which may be 0, there is 0 in its place; otherwise it is greater by one. */
function writeHeartbeatReply(
  writer: ByteWriter,
  { round, received, patienceMs }: HeartbeatReply,
): void {
  writer.integer(round);
  writer.integer(received === undefined ? 0 : received + 1);
  writer.integer(patienceMs ?? 0);
}

function readHeartbeatReply(reader: ByteReader, term: number): HeartbeatReply {
  const round = reader.integer();
  const received = reader.integer();
  const patienceMs = reader.integer();
  return {
    kind: 'heartbeat-reply',
    term,
    round,
    ...(received === 0 ? {} : { received: received - 1 }),
    ...(patienceMs === 0 ? {} : { patienceMs }),
  };
}

function writeSnapshot(writer: ByteWriter, message: SnapshotMessage): void {
  assert(message.bytes !== undefined, 'a piece of a snapshot without its bytes');
  writer.integer(message.index);
  writer.integer(message.snapshotTerm);
  writer.text(JSON.stringify(message.configuration));
  writer.integer(message.configurationIndex);
  writer.integer(message.offset);
  writer.byte(message.last ? 1 : 0);
  writer.bytes(message.bytes);
}

function readSnapshot(reader: ByteReader, term: number): SnapshotMessage {
  return {
    kind: 'snapshot',
    term,
    index: reader.integer(),
    snapshotTerm: reader.integer(),
    configuration: JSON.parse(reader.text()) as RaftConfiguration,
    configurationIndex: reader.integer(),
    offset: reader.integer(),
    text: '',
    last: reader.byte() === 1,
    bytes: reader.bytes(),
  };
}
