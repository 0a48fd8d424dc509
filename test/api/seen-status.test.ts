import { describe, expect, it } from 'vitest';
import { nodesInReach, type Sight, sightsOf } from '../../src/api/seen-status.ts';
import { type NodeId, nodeId } from '../../src/model/ids.ts';
import { calm, peer } from '../cli/support/status-fixture.ts';

const { detectMinMs, detectMaxMs } = calm().options;

/** alpha has not heard bravo for that time, and charlie says that it does. */
function sightOfBravo(silentMs: number, grantMs: number, forMs = 60_000): Sight | undefined {
  const peers = [
    peer('bravo', { heard: false, forMs: silentMs }),
    peer('charlie', { grantMs, forMs, hears: [nodeId('alpha'), nodeId('bravo')] }),
  ];
  return sightsOf(calm({ peers })).get(nodeId('bravo'));
}

describe('a node that only another one hears', () => {
  it('is unknown while that one may still wait for it, because its heartbeats were late', () => {
    expect(sightOfBravo(detectMaxMs + 1999, detectMinMs)).toBe('unknown');
    expect(sightOfBravo(detectMaxMs + 2000, detectMinMs)).toBe('known');
  });

  it('is unknown while that one may still wait for it after a stall', () => {
    expect(sightOfBravo(4000, detectMinMs + 1000)).toBe('unknown');
    // The stall may have begun just before the end of its first wait.
    expect(sightOfBravo(2 * detectMaxMs, detectMinMs + 1000)).toBe('unknown');
    expect(sightOfBravo(2 * detectMaxMs + 2000, detectMinMs + 1000)).toBe('known');
  });

  it('is unknown until the longest wait has passed since that one was silent itself', () => {
    expect(sightOfBravo(60_000, detectMinMs, detectMaxMs)).toBe('unknown');
    expect(sightOfBravo(60_000, detectMinMs, detectMaxMs + 2000)).toBe('known');
  });
});

describe('a node that no longer hears the leader', () => {
  const sightAfter = (hearsForMs: number): Sight | undefined =>
    sightsOf(calm({ peers: [peer('bravo'), peer('charlie', { hears: [], hearsForMs })] })).get(
      nodeId('charlie'),
    );

  it('is unknown after two seconds, of which it has waited a part itself', () => {
    expect(sightAfter(2000 - detectMinMs - 1)).toBe('known');
    expect(sightAfter(2000 - detectMinMs)).toBe('unknown');
  });
});

describe('a node with slow heartbeats', () => {
  const charlie = nodeId('charlie');
  const { hearsForMs: _, ...slow } = peer('charlie');

  it('is not counted once the leader has missed it, although it is not silent here yet', () => {
    const isCounted = (hears: readonly NodeId[]): boolean =>
      nodesInReach(calm({ peers: [peer('bravo', { hears, hearsForMs: 5000 }), slow] })).some(
        ({ node }) => node === charlie,
      );
    expect(isCounted([nodeId('alpha'), charlie])).toBe(true);
    expect(isCounted([nodeId('alpha')])).toBe(false);
  });

  it('is unknown after a silence until its first heartbeat, because it may have booted', () => {
    const sightWith = (forMs: number): Sight | undefined =>
      sightsOf(calm({ peers: [peer('bravo', { forMs }), { ...slow, hears: [], forMs: 60 }] })).get(
        charlie,
      );
    // This node has just started itself.
    expect(sightWith(100)).toBe('known');
    expect(sightWith(3000)).toBe('unknown');
  });
});
