import { describe, expect, it } from 'vitest';
import type { PeerReport, StatusReport } from '../../src/api/requests.ts';
import { nodeViews, runsText } from '../../src/api/view/node-view.ts';
import { resourceViews } from '../../src/api/view/resource-view.ts';
import { sightsOf } from '../../src/api/view/seen-status.ts';
import { nodeId } from '../../src/model/ids.ts';
import { calm, peer, running } from '../cli/support/status-fixture.ts';

const bravo = nodeId('bravo');
const outdated = { ...calm().raft, outdated: true } as const;

function stated(ageMs: number | undefined, ageLimitMs = 2000): StatusReport {
  return calm({ progress: [{ node: bravo, ageMs, ageLimitMs }] });
}

describe('a member that states its progress', () => {
  it.each([
    [2000, 2000, 'haproxy ip web'],
    [12_000, 2000, 'unknown for 12 s'],
    [undefined, 2000, 'unknown'],
    [5000, 7000, 'haproxy ip web (5 s ago)'],
  ])('with an age of %s ms and a limit of %i ms runs "%s"', (ageMs, limitMs, text) => {
    const view = nodeViews(stated(ageMs, limitMs)).find(({ node }) => node === bravo);
    expect(view && runsText(view, ' ', '-')).toBe(text);
  });

  it('is judged by that age alone', () => {
    const peers = [peer('bravo', { heard: false, forMs: 900 }), peer('charlie')];
    expect(sightsOf({ ...stated(1500), peers, raft: outdated }).get(bravo)).toBe('known');
    expect(sightsOf(stated(2001)).get(bravo)).toBe('unknown');
  });
});

describe('a member of an older version', () => {
  it.each<[string, Partial<PeerReport>, string]>([
    ['is heard', {}, 'known'],
    ['is silent', { heard: false }, 'unknown'],
    ['has sent no heartbeat yet', { hears: [] }, 'unknown'],
    ['says that its reports are late', { reportsLate: true }, 'unknown'],
  ])('that %s', (_, report, sight) => {
    const peers = [peer('bravo', report), peer('charlie')];
    expect(sightsOf(calm({ peers })).get(bravo)).toBe(sight);
  });

  it('is unknown while the log is outdated', () => {
    expect(sightsOf(calm({ raft: outdated })).get(bravo)).toBe('unknown');
  });
});

it('a node that was removed from the cluster shows the copy that still runs on it', () => {
  const { facts, self } = calm();
  const isOther = ({ node }) => node !== self;
  const status = calm({
    raft: outdated,
    facts: {
      ...facts,
      members: facts.members.filter(isOther),
      instances: facts.instances.filter(isOther),
    },
    own: { instances: [running('haproxy:0', self, 1000)], orders: [] },
  });
  expect(resourceViews(status).find(({ name }) => name === 'haproxy')).toMatchObject({
    state: 'running',
    runningOn: [self],
  });
});
