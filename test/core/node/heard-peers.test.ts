import { expect, it } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import type { HeartView, PeerView } from '../../../src/core/membership/heart-protocol.ts';
import { HeardPeers } from '../../../src/core/node/members/heard-peers.ts';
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

it('knows when an incarnation was last heard, also if its node is heard again without it', () => {
  const peers = new HeardPeers(alpha);
  const report = (atMs: number, peer: Partial<PeerView>): void => {
    const whole = { node: beta, heard: true, hears: [alpha], forMs: 0, grantMs: 500, ...peer };
    peers.changed({ leaseMs: undefined, peers: [whole as PeerView] }, instant(atMs));
  };
  report(1000, { incarnation: 0 });
  expect(peers.lastHeard(beta, 5)).toBe('unknown');
  report(2000, { incarnation: 7 });
  expect(peers.lastHeard(beta, 7)).toBeUndefined();
  report(3000, { incarnation: 7, heard: false, lastAt: instant(2400) });
  report(9000, { incarnation: 0 });
  expect(peers.lastHeard(beta, 7)).toBe(2400);
  report(10_000, { incarnation: 9, lastAt: instant(9900) });
  expect([peers.lastHeard(beta, 9), peers.lastSign(beta, 9, instant(10_100))]).toEqual([
    undefined,
    9900,
  ]);
  report(11_000, { incarnation: 0 });
  expect(peers.lastHeard(beta, 9)).toBe(10_500);
  // This node is stalled, and the peer reboots meanwhile.
  report(12_000, { incarnation: 11, lastAt: instant(11_900) });
  report(20_000, { incarnation: 0, lastAt: instant(12_300), overdueMs: 7700 });
  expect(peers.lastHeard(beta, 11)).toBe(12_300);
});

it('a peer that is deaf to this node counts as silent, and one that is not reported does not', () => {
  const peers = new HeardPeers(alpha);
  peers.changed(view(true, [gamma]), instant(0));
  expect(peers.isSilent(beta)).toBe(true);
  expect(peers.isSilent(gamma)).toBe(false);
});

it('does not date the last sign of a peer with slow heartbeats later than the heart does', () => {
  const peers = new HeardPeers(alpha);
  const slow = { node: beta, heard: true, hears: [alpha], incarnation: 7, grantMs: 2000 };
  const peer = { ...slow, lastAt: instant(1000) } as unknown as PeerView;
  peers.changed({ leaseMs: undefined, peers: [peer] }, instant(4000));
  expect(peers.lastSign(beta, 7, instant(4500))).toBe(1000);
});
