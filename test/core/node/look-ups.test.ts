import { expect, test } from 'vitest';
import { apiError } from '../../../src/api/api-error.ts';
import type { ApiResponse } from '../../../src/api/requests.ts';
import { SectionController } from '../../../src/core/node/leader/section-controller.ts';
import { LookUps } from '../../../src/core/node/requests/look-ups.ts';
import { Requests } from '../../../src/core/node/requests/requests.ts';
import { alpha, beta } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

const missing = apiError('not-found', 'not kept');
const packed: ApiResponse = { kind: 'decision', packed: 'H4s' };
const one = { kind: 'decision', decision: 7 } as const;

function setUp(): { readonly fake: FakeContext; readonly lookUps: LookUps } {
  const fake = new FakeContext();
  return { fake, lookUps: new LookUps(new Requests(1, new SectionController(1))) };
}

function asked(fake: FakeContext): readonly number[] {
  return fake.effects.flatMap((effect) => (effect.kind === 'look-up' ? [effect.id] : []));
}

test('the leader answers from what it has kept itself', () => {
  const { fake, lookUps } = setUp();
  lookUps.fromClient(5, { kind: 'decisions', here: false }, fake.context);
  const answer: ApiResponse = { kind: 'decisions', node: alpha, decisions: [] };
  lookUps.found(asked(fake)[0] ?? 0, answer, fake.context);
  expect(fake.answers).toEqual([answer]);
  lookUps.fromClient(6, one, fake.context);
  lookUps.found(asked(fake)[1] ?? 0, missing, fake.context);
  expect(fake.answers[1]).toEqual(missing);
  expect(fake.sent).toEqual([]);
});

test('another node passes the question for the list on to the leader', () => {
  const { fake, lookUps } = setUp();
  fake.leader = beta;
  lookUps.fromClient(5, { kind: 'decisions', here: false }, fake.context);
  expect(fake.sent).toMatchObject([{ to: beta, message: { kind: 'request' } }]);
  lookUps.fromClient(6, { kind: 'decisions', here: true }, fake.context);
  expect(asked(fake)).toHaveLength(1);
});

test('another node looks for a decision here first, then asks the leader', () => {
  const { fake, lookUps } = setUp();
  fake.leader = beta;
  lookUps.fromClient(5, one, fake.context);
  lookUps.found(asked(fake)[0] ?? 0, packed, fake.context);
  expect(fake.answers).toEqual([packed]);
  lookUps.fromClient(6, one, fake.context);
  lookUps.found(asked(fake)[1] ?? 0, missing, fake.context);
  expect(fake.sent).toMatchObject([{ to: beta, message: { kind: 'request', request: one } }]);
});

test('a peer gets its answer from here, and nobody is asked for it', () => {
  const { fake, lookUps } = setUp();
  fake.leader = beta;
  lookUps.fromPeer(beta, 9, one, fake.context);
  lookUps.found(asked(fake)[0] ?? 0, missing, fake.context);
  expect(fake.sent).toEqual([
    { to: beta, message: { kind: 'response', id: 9, response: missing } },
  ]);
});

test('without a leader it answers from here', () => {
  const { fake, lookUps } = setUp();
  fake.leader = undefined;
  lookUps.fromClient(5, { kind: 'decisions', here: false }, fake.context);
  expect(asked(fake)).toHaveLength(1);
});
