import { expect, test } from 'vitest';
import {
  OwnStatement,
  type StatementSources,
} from '../../../src/core/node/members/own-statement.ts';
import type { BehindCause } from '../../../src/model/nodes/progress.ts';
import { FakeContext } from './fake-context.ts';

type Cause = BehindCause | undefined;

/** The causes that the journal gets while the check of the log finds these. Undefined: the node can work. */
function journalOf(causes: readonly Cause[]): readonly Cause[] {
  const node = new FakeContext();
  const sources = {
    waiting: { look: () => ({}) },
    outages: { since: () => undefined },
    source: () => undefined,
    isLogWriting: () => false,
    isGateOpen: () => true,
    isHeartEmbedded: false,
  };
  const statement = new OwnStatement(sources as unknown as StatementSources, node.now);
  for (const cause of causes) {
    statement.feed.cause = () => cause;
    statement.advance(node.context);
  }
  return node.effects.flatMap((it) =>
    it.kind === 'note' && it.note.kind === 'behind' ? [it.note.cause] : [],
  );
}

test('the journal says that a node can work again, even if an election came in between', () => {
  expect(journalOf(['stream', 'no-leader', undefined])).toEqual(['stream', undefined]);
});

test('the journal does not repeat a cause after an election', () => {
  expect(journalOf(['stream', 'no-leader', 'stream', 'log'])).toEqual(['stream', 'log']);
});

test('the journal does not call a node behind that only waits for a leader', () => {
  expect(journalOf(['no-leader', undefined])).toEqual([]);
});
