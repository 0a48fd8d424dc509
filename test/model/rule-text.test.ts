import { describe, expect, test } from 'vitest';
import { readConfig } from '../../src/model/config-file/read-config.ts';
import { ruleSentence } from '../../src/model/rules/rule-text.ts';

const head = `cluster: demo
resources: { a: { agent: "systemd:a" }, b: { agent: "systemd:b" }, c: { agent: "systemd:c" } }
rules:
`;

function sentence(rule: string): string {
  const read = readConfig(`${head}  - ${rule}\n`);
  if (read.kind === 'invalid') throw new Error(read.problems.map((it) => it.message).join('\n'));
  return read.config.rules.map(ruleSentence).join('\n');
}

const sentences: readonly (readonly [rule: string, sentence: string])[] = [
  ['prefer: { resource: a, node: alpha }', 'a prefers to run on alpha (score 100)'],
  ['prefer: { resource: a, node: alpha, score: infinity }', 'a strongly prefers to run on alpha'],
  [
    'avoid: { resource: promoted a, when: rack = r1, score: 7 }',
    'the promoted a prefers not to run where rack = r1 (score -7)',
  ],
  [
    'never: { resource: a, node: alpha, until: 2026-11-20T14:00:00Z }',
    'a never runs on alpha until 2026-11-20T14:00:00Z',
  ],
  [
    'prefer: { resource: a, when: defined speed, score: { attribute: speed } }',
    'a prefers nodes where defined speed, with the score in their attribute speed',
  ],
  ['only: { resource: a, nodes: [alpha, bravo] }', 'a runs only on alpha or bravo'],
  ['together: { dependent: a, with: promoted b }', 'a must run where the promoted b runs'],
  [
    'apart: { dependent: a, with: b, by: rack, score: 5 }',
    'a should not run on a node with the same rack as where b runs (score -5)',
  ],
  ['order: { first: a, then: b }', 'a starts before b; b stops before a'],
  [
    'order: { first: promote a, then: start b, symmetrical: false }',
    'a is promoted before b starts',
  ],
  [
    'order: { first: a, then: b, optional: true }',
    'a starts before b; b stops before a, if both do so at the same time',
  ],
  ['order: { first: a, then: b, serialize: true }', 'a and b never start at the same time'],
  [
    'order: { sets: [[a, b], { resources: [c], action: promote }] }',
    'these start one after the other: a and b; then promote c; they stop in reverse order',
  ],
  [
    'together: { sets: [{ resources: [a, b], sequential: false }, [c]] }',
    'a and b (in any order); with these c must run on the same node',
  ],
  [
    'ticket: { name: north, resource: [promoted a, b], on-loss: fence }',
    'the promoted a and b only with the ticket north; without it: fence',
  ],
];

describe('a rule in a sentence', () => {
  test.each(sentences)('%s', (rule, expected) => {
    expect(sentence(rule)).toBe(expected);
  });
});
