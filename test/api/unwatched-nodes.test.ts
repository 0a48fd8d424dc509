import { describe, expect, test } from 'vitest';
import { linkProblems } from '../../src/api/link-problems.ts';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { nodeViews } from '../../src/api/view/node-view.ts';
import { nodesInReach } from '../../src/api/view/seen-status.ts';
import { linkLines } from '../../src/cli/commands/link-commands.ts';
import { linkId, nodeId } from '../../src/model/ids.ts';
import { plainPaint } from '../../src/screen/paint.ts';
import { calm, member, peer } from '../cli/support/status-fixture.ts';

const voters = ['alpha', 'bravo', 'charlie'];
const workers = Array.from({ length: 20 }, (_, at) => `w${at + 10}`);
const screen = { width: 100, paint: plainPaint };

/** The status of a node in a cluster of 23, with the links that its heart has. */
function statusOn(self: string, isUp: (link: string) => boolean = () => true): StatusReport {
  const base = calm();
  const all = [...voters, ...workers];
  const watched = voters.includes(self) ? all.filter((name) => name !== self) : voters;
  const heard = isUp('net0') || isUp('net1');
  const figures = { forMs: 60_000, rttMs: 1, lossPercent: 0 };
  return calm({
    self: nodeId(self),
    raft: { ...base.raft, learners: workers.map(nodeId), quorate: heard },
    facts: { ...base.facts, level: 12, members: all.map((name) => member(name)) },
    peers: watched.map((name) => peer(name, { heard })),
    links: watched.flatMap((name) =>
      ['net0', 'net1'].map((link) => ({
        peer: nodeId(name),
        link: linkId(link),
        up: isUp(link),
        ...figures,
      })),
    ),
  });
}

describe('screens of a large cluster', () => {
  test('on a worker take the other workers from the log, and show no links to them', () => {
    const status = statusOn('w10');
    expect(nodesInReach(status)).toHaveLength(23);
    const view = nodeViews(status).find(({ node }) => node === 'w11');
    expect(view).toMatchObject({ state: 'online', links: undefined });
    expect(linkLines(status, screen).at(-1)).toContain('only with the voters');
  });

  test('on a worker that is cut off do not call the other workers online', () => {
    const status = statusOn('w10', () => false);
    expect(nodesInReach(status).map(({ node }) => node)).toEqual(['w10']);
    expect(nodeViews(status).filter(({ state }) => state === 'online')).toHaveLength(1);
  });

  test('on a voter count the links to workers that work', () => {
    const lines = linkLines(statusOn('alpha'), screen);
    expect(lines).toHaveLength(2 + 4 + 1);
    expect(lines.at(-1)).toContain('up without loss: 40');
  });

  test('claim no working link to a node that is only heard', () => {
    const status = { ...statusOn('w10', () => false), peers: [peer('alpha', { heard: true })] };
    const [first] = linkProblems(status);
    expect(first?.text).toMatch(/^link net0 to alpha .*; no other link to it works$/);
  });

  test('report a switch that is off as one problem', () => {
    const problems = problemsOf(statusOn('alpha', (link) => link === 'net0'));
    expect(problems.filter(({ code }) => code === 'link-down').map(({ text }) => text)).toEqual([
      expect.stringMatching(/^link net1 to 22 nodes has been down for .*other links to them work$/),
    ]);
  });
});
