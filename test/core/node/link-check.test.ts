import { beforeEach, describe, expect, it } from 'vitest';
import type { HeartView, PeerView } from '../../../src/core/membership/heart-protocol.ts';
import { linkTrouble } from '../../../src/core/node/requests/planned-command.ts';
import { type ClusterConfig, defaultNode } from '../../../src/model/config.ts';
import { linkId, type NodeId } from '../../../src/model/ids.ts';
import type { MemberAddress } from '../../../src/model/status.ts';
import { alpha, beta, configOf, gamma } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

const nodes = [alpha, beta, gamma];

function at(path: number, host: string): MemberAddress {
  return { link: linkId(`net${path}`), host, port: 7400 };
}

/** Hears all on the paths that work. */
class Leader extends FakeContext {
  working: readonly string[] = ['net0', 'net1'];

  override get view(): HeartView {
    const peers = [beta, gamma].map((node) => {
      const links = ['net0', 'net1'].map((link) => ({ link, up: this.working.includes(link) }));
      return { node, heard: true, links } as unknown as PeerView;
    });
    return { leaseMs: undefined, peers };
  }
}

let fake: Leader;
beforeEach(() => {
  fake = new Leader();
  for (const [index, node] of nodes.entries()) {
    const addresses = [at(0, `10.0.0.${index + 1}`), at(1, `10.0.1.${index + 1}`)];
    fake.world.apply({ kind: 'add-node', node, addresses, tokenId: undefined });
    const how = { selfStopMs: 500, version: '1' };
    fake.world.apply({ kind: 'join', node, previous: 0, addresses, ...how });
  }
});

function withLinks(...changes: readonly (readonly [NodeId, ...MemberAddress[]])[]): ClusterConfig {
  const entries = changes.map(([node, ...links]) => [node, { ...defaultNode, links }]);
  return { ...configOf(), nodes: Object.fromEntries(entries) };
}

function refusal(config: ClusterConfig): unknown {
  const next = linkTrouble(config, fake.context);
  return next?.kind === 'answer' ? next.response : next;
}

describe('new addresses', () => {
  it('are taken as long as a path that works stays', () => {
    expect(refusal(withLinks([beta, at(0, '10.9.0.2'), at(1, '10.0.1.2')]))).toBeUndefined();
    expect(refusal(configOf())).toBeUndefined();
  });

  it.each([
    ['another node', beta],
    ['the leader itself', alpha],
  ])('are refused where %s would keep none', (_, node) => {
    const place = nodes.indexOf(node) + 1;
    fake.working = ['net0'];
    expect(refusal(withLinks([node, at(0, '10.9.0.2'), at(1, `10.0.1.${place}`)]))).toMatchObject({
      code: 'unsafe',
      message: `${node} would keep no path that works now`,
    });
  });

  it('are refused where two nodes would keep different paths', () => {
    const config = withLinks([alpha, at(0, '10.0.0.1')], [beta, at(1, '10.0.1.2')]);
    expect(refusal(config)).toMatchObject({ code: 'unsafe' });
  });

  it('are refused where another node has them', () => {
    expect(refusal(withLinks([beta, at(0, '10.0.0.3'), at(1, '10.0.1.2')]))).toMatchObject({
      code: 'exists',
      message: '10.0.0.3 is the address of beta and of gamma',
    });
  });
});
