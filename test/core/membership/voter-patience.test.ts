import { describe, expect, it } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { VoterPatience } from '../../../src/core/membership/voter-patience.ts';
import { nodeId } from '../../../src/model/ids.ts';

/** From when on a voter of seven promises, after it has heard so many others at these times. */
function promisesFrom(...steps: readonly (readonly [atMs: number, heard: number])[]): number {
  const patience = new VoterPatience();
  for (const [atMs, heard] of steps) patience.hears(heard, 6, instant(atMs));
  return patience.until(nodeId('alpha'));
}

describe('a voter after a cut between all nodes', () => {
  it('waits for the others from the first voter that it hears again', () => {
    expect(promisesFrom([0, 0], [8000, 1])).toBe(9500);
  });

  it('waits again when it hears a majority', () => {
    expect(promisesFrom([0, 0], [8000, 1], [9000, 3])).toBe(10_500);
  });

  it('waits only for twice the length of a short cut, however long it has heard a minority', () => {
    expect(promisesFrom([0, 1], [8000, 0], [8100, 1], [8200, 1])).toBe(8300);
  });
});
