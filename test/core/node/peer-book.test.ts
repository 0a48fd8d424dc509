import { expect, it } from 'vitest';
import { PeerBook } from '../../../src/core/node/peer-book.ts';
import { linkId } from '../../../src/model/ids.ts';
import type { MemberAddress } from '../../../src/model/status.ts';
import { alpha, beta } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

function at(link: string, host: string): MemberAddress {
  return { link: linkId(link), host, port: 7400 };
}

const seed = { node: beta, number: 2, addresses: [at('net0', '10.0.0.2'), at('net1', '10.1.0.2')] };
const start = { seeds: [seed], secrets: { datagramKeys: [] } };

it('a node goes by what came with its admission until the log tells of it, and says each thing once', () => {
  const fake = new FakeContext();
  fake.world.join(alpha, beta);
  const book = new PeerBook(start);
  book.advance(false, fake.context);
  book.advance(false, fake.context);
  expect(fake.effects).toMatchObject([{ kind: 'peers', peers: [seed] }]);
  book.advance(true, fake.context);
  expect(fake.effects[1]).toMatchObject({ peers: [{ node: alpha }, { node: beta }] });
});

it('a path that this node does not have leads to nobody', () => {
  const book = new PeerBook(start);
  book.advance(false, new FakeContext().context);
  const [peer] = book.sharedPaths([at('net1', '10.1.0.1')]);
  expect(peer?.addresses).toEqual([at('net1', '10.1.0.2')]);
});

it('a cluster has no shared key from feature level 11 on, also for nodes that it admits', () => {
  const fake = new FakeContext();
  fake.world.join(alpha);
  const book = new PeerBook(start);
  const keysAt = (level: number): unknown => {
    fake.world.apply({ kind: 'program', node: alpha, version: '1', level });
    fake.world.apply({ kind: 'raise-level', level, by: 'test' });
    book.advance(true, fake.context);
    return fake.effects.findLast((effect) => effect.kind === 'peers')?.secrets.datagramKeys;
  };
  expect(keysAt(10)).toHaveLength(1);
  expect(keysAt(11)).toEqual([]);
});
