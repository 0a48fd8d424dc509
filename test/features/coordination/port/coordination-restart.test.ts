import { describe, expect, it } from 'vitest';
import type { CoordinationState } from '../../../../src/features/coordination/model/coordination-status.ts';
import { isRestartTurn } from '../../../../src/features/coordination/port/restart-turn.ts';
import { alpha, beta, gamma } from '../../../core/store/store-world.ts';

/** The seconds of one minute in which alpha, beta and gamma may restart. */
function turns(ofGamma: CoordinationState, level: number): readonly (readonly number[])[] {
  const servers = [alpha, beta, gamma].map((node) => {
    const state: CoordinationState = node === gamma ? ofGamma : 'follows';
    return { node, votes: true, server: { state } };
  });
  const seconds = Array.from({ length: 60 }, (_, second) => second);
  return servers.map(({ node }) =>
    seconds.filter((second) => isRestartTurn(node, servers, level, second * 1000)),
  );
}

describe('the restart of a coordination process that an upgrade has left running', () => {
  it('comes at a different time on each server', () => {
    expect(turns('leads', 10)).toEqual([
      [0, 1, 2, 3, 4],
      [20, 21, 22, 23, 24],
      [40, 41, 42, 43, 44],
    ]);
  });

  it('waits for a server that does not serve, until the old process may be the reason', () => {
    expect(turns('silent', 10).slice(0, 2)).toEqual([[], []]);
    expect(turns('waits', 11)).toEqual(turns('leads', 10));
  });
});
