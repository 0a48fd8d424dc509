import { describe, expect, it } from 'vitest';
import { PeerBook } from '../../../src/core/node/members/peer-book.ts';
import { linkId, type NodeId, nodeId } from '../../../src/model/ids.ts';
import { MESH_NODES_MAX } from '../../../src/model/quorum/cluster-size.ts';
import type { MemberAddress } from '../../../src/model/status.ts';
import { alpha, beta, gamma } from '../store/store-world.ts';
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

describe('in a large cluster', () => {
  const others = Array.from({ length: MESH_NODES_MAX }, (_, at) => nodeId(`worker${at}`));

  /** The peers of alpha's heart while the log has a newer voter set than the heart. */
  function watched(ofHeart: readonly NodeId[], ofLog: readonly NodeId[]): readonly NodeId[] {
    const fake = new FakeContext();
    const nodes = [alpha, beta, gamma, ...others];
    fake.world.join(...nodes);
    for (const node of nodes) fake.world.apply({ kind: 'program', node, version: '1', level: 12 });
    fake.world.apply({ kind: 'raise-level', level: 12, by: 'test' });
    fake.voters = ofLog;
    fake.newest = { configuration: 0, voters: ofHeart };
    const book = new PeerBook(start);
    book.advance(true, fake.context);
    return book.sharedPaths([], alpha).map(({ node }) => node);
  }

  it('a voter answers the workers until its heart knows that it has lost its vote', () => {
    expect(watched([alpha, beta], [beta])).toEqual(expect.arrayContaining(others));
    expect(watched([beta], [beta])).toEqual([beta]);
  });

  it('a worker asks a voter for grants as long as its heart counts them', () => {
    expect(watched([beta, gamma], [beta])).toEqual([beta, gamma]);
  });
});
