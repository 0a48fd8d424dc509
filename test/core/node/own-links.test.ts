import { beforeEach, describe, expect, it } from 'vitest';
import { MovedPeers } from '../../../src/core/node/members/moved-peers.ts';
import { OwnLinks } from '../../../src/core/node/members/own-links.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { linkId } from '../../../src/model/ids.ts';
import type { MemberAddress } from '../../../src/model/status.ts';
import { alpha, beta, configOf } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

function at(host: string): MemberAddress {
  return { link: linkId('net0'), host, port: 7400 };
}

let fake: FakeContext;
beforeEach(() => {
  fake = new FakeContext();
  fake.world.join(alpha, beta);
  fake.world.apply({
    kind: 'configure',
    config: { ...configOf(), nodes: { alpha: { ...defaultNode, links: [at('10.9.0.1')] } } },
    ifVersion: fake.state.configVersion,
    source: undefined,
    by: 'ann',
    what: 'test',
  });
});

describe('where this node listens', () => {
  it('follows the log, once', () => {
    const links = new OwnLinks([at('10.0.0.1')], 0);
    links.advance(fake.context);
    links.advance(fake.context);
    const since = fake.state.index;
    expect(fake.effects).toEqual([{ kind: 'links', links: [at('10.9.0.1')], since }]);
    expect(links.addresses).toEqual([at('10.9.0.1')]);
  });

  it('stays as a person said on this machine after that entry', () => {
    const links = new OwnLinks([at('10.0.0.7')], fake.state.index);
    links.advance(fake.context);
    expect(fake.effects).toEqual([]);
    expect(links.addresses).toEqual([at('10.0.0.7')]);
  });
});

it('what a person said of another node counts until the log tells of its return', () => {
  const moved = new MovedPeers([{ node: beta, addresses: [at('10.0.0.9')] }]);
  const member = { node: beta, addresses: [at('10.0.0.2')], incarnation: 4 };
  expect(moved.addressesOf(member)).toEqual([at('10.0.0.9')]);
  const back = { ...member, addresses: [at('10.0.0.8')], incarnation: 7 };
  expect(moved.addressesOf(back)).toEqual([at('10.0.0.8')]);
  expect(moved.addressesOf({ ...member, node: alpha })).toEqual([at('10.0.0.2')]);
});
