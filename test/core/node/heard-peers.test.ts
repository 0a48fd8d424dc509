import { expect, it } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import type { HeartView, PeerView } from '../../../src/core/membership/heart-protocol.ts';
import { HeardPeers } from '../../../src/core/node/heard-peers.ts';
import type { NodeId } from '../../../src/model/ids.ts';
import { alpha, beta, gamma } from '../store/store-world.ts';

function view(heard: boolean, hears: readonly NodeId[]): HeartView {
  return { leaseMs: undefined, peers: [{ node: beta, heard, hears } as PeerView] };
}

it('Raft is told of a peer when it turns silent or is heard again, not with each report', () => {
  const peers = new HeardPeers(alpha);
  expect(peers.changed(view(true, [alpha]), instant(0))).toEqual([
    { kind: 'peer-heard', peer: beta },
  ]);
  expect(peers.changed(view(true, [alpha, gamma]), instant(0))).toEqual([]);
  expect(peers.changed(view(false, [alpha]), instant(0))).toEqual([
    { kind: 'peer-silent', peer: beta },
  ]);
});

it('a peer that is deaf to this node counts as silent, and one that is not reported does not', () => {
  const peers = new HeardPeers(alpha);
  peers.changed(view(true, [gamma]), instant(0));
  expect(peers.isSilent(beta)).toBe(true);
  expect(peers.isSilent(gamma)).toBe(false);
});
