import { describe, expect, test } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import { redundancyOf } from '../../src/api/redundancy.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { nodeViews } from '../../src/api/view/node-view.ts';
import { quorumLines, quorumView } from '../../src/cli/screen/quorum-view.ts';
import { nodeId } from '../../src/model/ids.ts';
import type { MemberStatus } from '../../src/model/status.ts';
import { plainPaint } from '../../src/screen/paint.ts';
import { checkedCluster } from '../../src/screen/plugin-result.ts';
import { headLine } from '../../src/screen/status-screen.ts';
import { calm, member, peer, wallMs } from '../cli/support/status-fixture.ts';

const screen = { width: 120, paint: plainPaint };
const dayMs = 86_400_000;

/** Seen by the first of these nodes; those that are away are not heard. */
function clusterOf(
  voters: readonly string[],
  away: Readonly<Record<string, MemberStatus['presence']>>,
  over: Partial<StatusReport> = {},
): StatusReport {
  const base = calm();
  const names = [...new Set([...voters, ...Object.keys(away)])].toSorted();
  const members = names.map((name) => {
    const presence = away[name] ?? 'joined';
    return member(name, presence === 'joined' ? {} : { presence, sinceMs: wallMs - 3 * dayMs });
  });
  return {
    ...base,
    raft: { ...base.raft, leader: nodeId('alpha'), voters: voters.map(nodeId) },
    peers: names
      .filter((name) => name !== 'alpha')
      .map((name) => peer(name, { heard: away[name] === undefined })),
    facts: { ...base.facts, members, instances: [] },
    assignments: [],
    ...over,
  };
}

const three = ['alpha', 'bravo', 'charlie'];
const five = [...three, 'delta', 'echo'];
const codesOf = (status: StatusReport): readonly string[] =>
  problemsOf(status)
    .filter(({ severity }) => severity !== 'note')
    .map(({ code }) => code);
const survivalOf = (status: StatusReport): string | undefined =>
  quorumLines(status, quorumView(status), screen).find((line) => /surviv|loss|needs/.test(line));

describe('a node that was shut down in order', () => {
  test('is told by status, check and quorum status while the next loss would end the quorum', () => {
    const status = clusterOf(three, { bravo: 'left' });
    expect(headLine(status, codesOf(status).length, screen)).toMatch(
      /^demo: 1 problem \(2 of 3 nodes/,
    );
    const text =
      'bravo was shut down 3 d ago; if one more of alpha and charlie fails, there is no quorum and all resources stop';
    expect(problemsOf(status)[0]).toMatchObject({ severity: 'warning', about: 'bravo', text });
    expect(checkedCluster(status)).toMatchObject({ state: 'WARNING', exitCode: 1, summary: text });
    expect(survivalOf(status)).toBe('the loss of any voter means no quorum');
    expect(quorumLines(status, quorumView(status), screen)).toContain(
      'bravo    voter   off for 3 d',
    );
  });

  test('is a note where the others bear one more loss', () => {
    const status = clusterOf(five, { bravo: 'left' });
    expect(codesOf(status)).toEqual([]);
    expect(headLine(status, 0, screen)).toMatch(/^demo: 1 node is missing \(4 of 5 nodes/);
    expect(problemsOf(status)).toContainEqual(
      expect.objectContaining({ code: 'node-left', text: 'bravo was shut down 3 d ago' }),
    );
    expect(checkedCluster(status)).toMatchObject({ state: 'OK' });
    expect(checkedCluster(status).summary).toMatch(/^4 of 5 nodes/);
    expect(survivalOf(status)).toBe('survives the loss of 1 voter');
  });

  test('is told where a single node is left, whether or not the others still have a vote', () => {
    const text =
      /only alpha can still vote: if it fails, there is no quorum and all resources stop$/;
    const voteless = clusterOf(['alpha'], { bravo: 'left', charlie: 'left' });
    const pair = clusterOf(['alpha'], { bravo: 'left' });
    for (const status of [voteless, pair]) {
      expect(problemsOf(status)[0]).toMatchObject({
        severity: 'warning',
        text: expect.stringMatching(text),
      });
    }
  });
});

test('a node on its way out is leaving, counts as missing, and its vote as lost', () => {
  const status = clusterOf(three, {}, { leaving: [nodeId('bravo')] });
  expect(nodeViews(status).map(({ state }) => state)).toEqual(['online', 'leaving', 'online']);
  expect(headLine(status, 0, screen)).toMatch(/2 of 3 nodes/);
  expect(redundancyOf(status)).toMatchObject({ survives: 0 });
  expect(codesOf(status)).toEqual(['quorum-at-risk']);
});

test('the vote of a node that is behind counts as lost', () => {
  const status = clusterOf(three, {});
  const behind = { cause: 'stream', sinceMs: wallMs } as const;
  const members = status.facts.members.map((it) => (it.node === 'bravo' ? { ...it, behind } : it));
  expect(redundancyOf({ ...status, facts: { ...status.facts, members } }).survives).toBe(0);
});

test('lost nodes cost redundancy as well, and without a quorum nothing survives anything', () => {
  expect(codesOf(clusterOf(three, { bravo: 'down' }))).toEqual(['node-lost']);
  expect(problemsOf(clusterOf(three, { bravo: 'down' }))).toContainEqual(
    expect.objectContaining({ severity: 'note', code: 'quorum-at-risk' }),
  );
  const raft = { ...clusterOf(three, {}).raft, leader: undefined, quorate: false };
  const status = clusterOf(three, { bravo: 'left', charlie: 'lost' }, { raft });
  expect(survivalOf(status)).toBe('needs 1 more voter to continue');
  expect(codesOf(status)).not.toContain('quorum-at-risk');
});

test('a whole cluster has nothing to report, however few nodes it has', () => {
  for (const voters of [three, five, ['alpha']]) {
    expect(codesOf(clusterOf(voters, {})), voters.join()).toEqual([]);
  }
  expect(survivalOf(clusterOf(five, {}))).toBe('survives the loss of 2 voters');
});
