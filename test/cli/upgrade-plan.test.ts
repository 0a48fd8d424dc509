import { describe, expect, it } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import { upgradeObstacle, upgradeOrder } from '../../src/cli/upgrade/upgrade-plan.ts';
import { nodeId } from '../../src/model/ids.ts';
import type { MemberStatus } from '../../src/model/status.ts';
import { calm } from './support/status-fixture.ts';

const names = ['alpha', 'bravo', 'charlie', 'delta'].map(nodeId);

/** Four nodes of version 1; alpha leads, bravo is asked, delta learns. */
function status(change: Partial<Record<string, Partial<MemberStatus>>> = {}): StatusReport {
  const base = calm();
  const members = names.map((node, at) => ({
    node,
    number: at + 1,
    addresses: [],
    incarnation: at + 1,
    presence: 'joined' as const,
    selfStopMs: 500,
    sinceMs: 0,
    version: '1.0.0',
    ...change[node],
  }));
  const [alpha, bravo, charlie, delta] = names as [never, never, never, never];
  const peer = { heard: true, forMs: 0, agent: true, hears: names, grantMs: 500 };
  return {
    ...base,
    self: bravo,
    facts: { ...base.facts, members },
    raft: {
      ...base.raft,
      leader: alpha,
      quorate: true,
      voters: [alpha, bravo, charlie],
      learners: [delta],
    },
    peers: [alpha, charlie, delta].map((node) => ({ ...peer, node })),
  };
}

describe('the order of an upgrade', () => {
  it('is learners, other voters, this node, and the leader last', () => {
    expect(upgradeOrder(status(), '2.0.0')).toEqual(['delta', 'charlie', 'bravo', 'alpha']);
  });

  it('leaves out what runs that version already, and who is away', () => {
    const report = status({ delta: { version: '2.0.0' }, charlie: { presence: 'left' } });
    expect(upgradeOrder(report, '2.0.0')).toEqual(['bravo', 'alpha']);
  });
});

describe('the next step of an upgrade', () => {
  const charlie = nodeId('charlie');

  it('is taken where nothing speaks against it', () => {
    expect(upgradeObstacle(status(), [], charlie)).toBeUndefined();
  });

  it('waits for a node that is lost', () => {
    const report = status({ delta: { presence: 'lost' } });
    expect(upgradeObstacle(report, [], charlie)).toContain('delta is lost');
  });

  it('is not taken without a quorum, or where one voter more would cost it', () => {
    const report = status();
    const inquorate = { ...report, raft: { ...report.raft, quorate: false } };
    expect(upgradeObstacle(inquorate, [], charlie)).toBe('no quorum');
    const [alpha, ...others] = report.peers;
    const silent = { ...report, peers: alpha ? [{ ...alpha, heard: false }, ...others] : [] };
    expect(upgradeObstacle(silent, [], charlie)).toContain('1 of 3 voters would be left');
    expect(upgradeObstacle(silent, [], nodeId('delta'))).toBeUndefined();
  });

  it('waits for a fault to be mended, in the words of status', () => {
    const text = 'web is not running';
    const fault = {
      severity: 'critical',
      code: 'resource-not-running',
      about: 'web',
      text,
      next: undefined,
    } as const;
    expect(upgradeObstacle(status(), [fault], charlie)).toBe(text);
    expect(upgradeObstacle(status(), [{ ...fault, severity: 'note' }], charlie)).toBeUndefined();
  });
});
