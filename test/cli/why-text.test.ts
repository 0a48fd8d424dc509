import { describe, expect, test } from 'vitest';
import { whyLines } from '../../src/cli/commands/why.ts';
import { explainNodes } from '../../src/explain/explain-nodes.ts';
import { INFINITY_SCORE } from '../../src/model/config.ts';
import { instanceId, nodeId, resourceId } from '../../src/model/ids.ts';
import type { Candidate, Placement } from '../../src/model/plan.ts';
import { primitiveConfig } from '../core/scheduler/script.ts';

const web = resourceId('web');
const alpha = nodeId('alpha');
const bravo = nodeId('bravo');
const charlie = nodeId('charlie');

const prefers = { rule: 'location', id: 'home', node: alpha, score: 100 } as const;
const sticky = { rule: 'stickiness', node: alpha, score: 1 } as const;
const standby = { rule: 'node-standby', node: bravo } as const;
const banned = { rule: 'location', id: 'ban', node: bravo, score: -INFINITY_SCORE } as const;
const red = {
  rule: 'node-health',
  node: charlie,
  attribute: '#health-disk',
  value: 'yellow',
  score: -5,
} as const;

const candidates: readonly Candidate[] = [
  {
    node: alpha,
    score: 101,
    reasons: [prefers, sticky],
    terms: [
      { score: 100, reason: prefers },
      { score: 1, reason: sticky },
    ],
  },
  {
    node: charlie,
    score: -5,
    reasons: [red],
    terms: [{ score: -5, reason: red }],
  },
  {
    node: bravo,
    score: -INFINITY_SCORE,
    reasons: [banned, standby],
    terms: [
      { score: -INFINITY_SCORE, reason: banned },
      { score: -INFINITY_SCORE, reason: standby },
    ],
  },
];

const placement: Placement = {
  instance: instanceId('web'),
  resource: web,
  node: alpha,
  candidates,
};

const answer = {
  kind: 'why',
  resource: web,
  explanation: {
    statement: 'rule home prefers alpha, so web runs on alpha',
    sentence: 'rule home prefers alpha, so web runs on alpha',
    state: 'running',
    reason: prefers,
    causes: [],
    command: undefined,
  },
  placements: [placement],
} as const;

const resources = [primitiveConfig('web'), primitiveConfig('ip')];

describe('holdfast why', () => {
  test('says one sentence, and its command on a line of its own', () => {
    const { explanation } = answer;
    const command = 'holdfast node online alpha';
    const statement = 'alpha is on standby, so web does not run';
    const sentence = `${statement}; next: ${command}`;
    const lines = whyLines(
      { ...answer, explanation: { ...explanation, statement, sentence, command } },
      resources,
      { allNodes: false, scores: false },
    );
    expect(lines).toEqual([statement, `  ${command}`]);
  });

  test('--all-nodes says of each node what keeps it from there, in the order of causes, and what ends it', () => {
    expect(whyLines(answer, resources, { allNodes: true, scores: false }).slice(1)).toEqual([
      'web:',
      '  alpha    is chosen: rule home prefers alpha, and it was on alpha before',
      '  charlie  cannot run it: the health of charlie is yellow (#health-disk); next: holdfast status charlie',
      '  bravo    cannot run it: bravo is on standby, and rule ban forbids bravo; next: holdfast node online bravo',
    ]);
  });

  test('what a dependent prefers, or a group keeps together, bars no node', () => {
    const follows = { dependent: resourceId('db'), primary: web, score: INFINITY_SCORE } as const;
    const group = { group: resourceId('site'), member: resourceId('db'), waitsFor: web } as const;
    const reasons = [
      { rule: 'colocation', id: 'near', ...follows },
      { rule: 'group', ...group },
    ] as const;
    const terms = reasons.map((reason) => ({ score: -INFINITY_SCORE, reason }));
    const pulled = { node: bravo, score: -INFINITY_SCORE, reasons, terms };
    const [verdict] = explainNodes({ ...placement, candidates: [pulled] }, resources);
    expect(verdict?.possible).toBe(true);
  });

  test('--scores shows the sum that each score is made of', () => {
    expect(whyLines(answer, resources, { allNodes: false, scores: true }).slice(1)).toEqual([
      'web:',
      '  alpha          101 = 100 (rule home prefers alpha) + 1 (it was on alpha before)',
      '  charlie         -5 = -5 (the health of charlie is yellow (#health-disk))',
      '  bravo    -INFINITY = -INFINITY (rule ban forbids bravo) - INFINITY (bravo is on standby)',
    ]);
  });

  test('parts that are weighed together are told together', () => {
    const other = { ...placement, instance: instanceId('ip'), resource: resourceId('ip') };
    const lines = whyLines({ ...answer, placements: [other, placement] }, resources, {
      allNodes: false,
      scores: true,
    });
    expect(lines.filter((line) => line.endsWith(':'))).toEqual(['ip, web:']);
  });
});
