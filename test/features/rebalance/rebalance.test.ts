import { describe, expect, it } from 'vitest';
import type { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { DryRun } from '../../../src/forecast/dry-run.ts';
import { askAll, noQuestion } from '../../../src/forecast/question.ts';
import { rebalanceMoves } from '../../../src/forecast/rebalance.ts';
import { configOf, runningState, savedFrom, untilRest, wallMs } from '../../forecast/sample.ts';

const nodes = ['alpha', 'bravo', 'charlie'];

/** Resources named by letters, which began while the nodes in `away` were on standby. */
function cluster(letters: string, away: readonly string[], more = '', own = ''): ClusterState {
  const resources = [...letters].map((id) => `  ${id}: { agent: "systemd:${id}"${own} }\n`);
  const text = `cluster: demo\nresources:\n${resources.join('')}${more}\n`;
  const standby = `nodes: { ${away.map((node) => `${node}: { standby: true }`).join(', ')} }\n`;
  const state = runningState(`${text}${standby}`, nodes);
  askAll({ ...noQuestion, config: configOf(text) }, new DryRun(state, wallMs));
  return untilRest(state);
}

const movesOf = (state: ClusterState): readonly string[] =>
  rebalanceMoves(savedFrom(state)).map(({ resource, from, to }) => `${resource}: ${from} ${to}`);
const ways = (state: ClusterState): readonly string[] =>
  movesOf(state)
    .map((move) => move.slice(3))
    .toSorted();

describe('rebalance', () => {
  it('spreads five resources of one node with three moves', () => {
    const moves = ways(cluster('abcde', ['bravo', 'charlie']));
    expect(moves).toHaveLength(3);
    expect(new Set(moves)).toEqual(new Set(['alpha bravo', 'alpha charlie']));
  });

  it('gives a node that returns its share, and exchanges nothing between the others', () => {
    expect(ways(cluster('abcdef', ['alpha']))).toEqual(['bravo alpha', 'charlie alpha']);
  });

  it('moves nothing if that would not make the nodes more equal', () => {
    expect(movesOf(cluster('ab', ['alpha']))).toEqual([]);
  });

  it('moves a resource back to the node that a weak rule prefers', () => {
    const rule = 'rules: [{ prefer: { resource: a, node: alpha, score: 10 } }]';
    const moves = movesOf(cluster('a', ['alpha'], `options: { stickiness: 100 }\n${rule}`));
    expect(moves).toEqual(['a: bravo alpha']);
  });

  it('keeps together what must be together', () => {
    const rules = 'rules: [{ together: { dependent: b, with: a } }]';
    expect(movesOf(cluster('ab', ['bravo', 'charlie'], rules))).toEqual([]);
  });

  it('leaves resources with a stickiness of their own', () => {
    expect(movesOf(cluster('abc', ['bravo', 'charlie'], '', ', stickiness: 5'))).toEqual([]);
  });
});
