import { describe, expect, it } from 'vitest';
import { type Sight, sightsOf } from '../../src/api/seen-status.ts';
import { nodeId } from '../../src/model/ids.ts';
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
  it('is known if the heartbeats of that one were punctual', () => {
    expect(sightOfBravo(4000, detectMinMs)).toBe('known');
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
