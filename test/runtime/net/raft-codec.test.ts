import { describe, expect, test } from 'vitest';
import type { RaftMessage } from '../../../src/core/raft/messages.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { decodeRaftMessage, encodeRaftMessage } from '../../../src/runtime/net/raft-codec.ts';

const configuration = { voters: [nodeId('alpha'), nodeId('beta')], learners: [nodeId('gamma')] };
const term = 2 ** 40 + 7;
const last = { lastIndex: 2 ** 33, lastTerm: 6 };

const messages: readonly RaftMessage[] = [
  { kind: 'pre-vote', term, ...last },
  { kind: 'pre-vote-reply', term, granted: true },
  { kind: 'vote', term, ...last, transfer: true },
  { kind: 'vote-reply', term, granted: false },
  {
    kind: 'append',
    term,
    previousIndex: 7,
    previousTerm: 5,
    entries: [
      { kind: 'no-op', index: 8, term },
      { kind: 'configuration', index: 9, term, configuration },
      { kind: 'command', index: 10, term, command: Buffer.alloc(5000, 3) },
      { kind: 'command', index: 11, term, command: Buffer.alloc(0) },
    ],
    commit: 6,
  },
  { kind: 'append', term, previousIndex: 7, previousTerm: 5, entries: [], commit: 6 },
  { kind: 'append-accepted', term, match: 11 },
  { kind: 'append-rejected', term, previousIndex: 7, hintIndex: 4, hintTerm: 3 },
  { kind: 'commit', term, commit: 11 },
  { kind: 'heartbeat', term, commit: 11, round: 2 ** 32 + 5 },
  { kind: 'heartbeat-reply', term, round: 3 },
  { kind: 'heartbeat-reply', term, round: 3, received: 0, patienceMs: 500 },
  {
    kind: 'snapshot',
    term,
    index: 9,
    snapshotTerm: 4,
    configuration,
    configurationIndex: 2,
    offset: 1 << 20,
    text: '',
    last: true,
    bytes: Buffer.from('piece'),
  },
  { kind: 'snapshot-reply', term, index: 9, offset: 0, next: 1 << 20 },
  { kind: 'commit-request', term, round: 2 ** 32 },
  { kind: 'commit-reply', term, round: 2 ** 32, commit: 12 },
  { kind: 'timeout-now', term },
];

describe('a message of Raft in bytes', () => {
  test('has the fields of repairs and comparisons after all that older versions read', () => {
    const hash = { after: 3, to: 9, outline: 'a', content: 'b' };
    const acknowledged = { index: 7, term: 5 };
    const acknowledgements = [{ voter: nodeId('beta'), ...acknowledged }];
    const added: Partial<Record<RaftMessage['kind'], object>> = {
      vote: { acknowledged, isPair: true },
      append: { acknowledged, previousHash: hash },
      heartbeat: {
        acknowledgements,
        repair: { request: 1, index: 2 },
        compareAfter: 0,
        outvoted: hash,
      },
      'heartbeat-reply': { repair: 0, history: hash },
    };
    for (const message of messages) {
      const longer = { ...message, ...added[message.kind] };
      const old = encodeRaftMessage(message);
      const bytes = encodeRaftMessage(longer);
      expect(decodeRaftMessage(bytes)).toEqual(longer);
      expect(bytes.subarray(0, old.length).equals(old)).toBe(true);
    }
  });

  test('comes back as it was, whatever its kind', () => {
    for (const message of messages) {
      expect(decodeRaftMessage(encodeRaftMessage(message))).toEqual(message);
    }
  });

  test('is no message if it is cut, or of an unknown kind', () => {
    for (const message of messages) {
      const bytes = encodeRaftMessage(message);
      for (let length = 0; length < bytes.length; length += 1) {
        expect(decodeRaftMessage(bytes.subarray(0, length))).toBeUndefined();
      }
    }
    expect(decodeRaftMessage(Buffer.alloc(50, 99))).toBeUndefined();
  });
});
