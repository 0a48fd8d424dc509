import { expect, test } from 'vitest';
import { standingOf } from '../../../src/features/pgsql/model/standing.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { nodeId, resourceId } from '../../../src/model/ids.ts';
import { exampleFile } from '../../e2e/services/example.ts';

function standing(
  own: string | undefined,
  other: string,
  more = {},
  text = exampleFile('postgresql-ocf', 'cluster.yaml'),
) {
  const read = readConfig(text);
  if (read.kind === 'invalid') throw new Error(JSON.stringify(read.problems));
  const members = ['alpha', 'bravo'].map((node) => ({ node, presence: 'joined' }));
  const kept = { alpha: { 'postgres-data-status': own }, bravo: { 'postgres-data-status': other } };
  const facts = { members, kept, instances: [], orders: [], ...more };
  return standingOf(read.config, facts as never, resourceId('postgres'), nodeId('alpha'));
}

const isLastPrimary = (...facts: Parameters<typeof standing>) => standing(...facts).isLastPrimary;

test.each([
  ['LATEST', 'STREAMING|SYNC', true],
  ['STREAMING|SYNC', 'DISCONNECT', true],
  ['DISCONNECT', 'STREAMING|SYNC', false],
  ['LATEST', 'LATEST', false],
  [undefined, 'DISCONNECT', false],
])('a locked copy with %s beside one with %s is the last primary: %s', (own, other, expected) => {
  expect(isLastPrimary(own, other)).toBe(expected);
});

test('it is not while another copy is promoted or about to be, or if another site could promote one', () => {
  const copy = { instance: 'postgres:1', node: 'bravo' };
  expect(isLastPrimary('LATEST', '', { orders: [{ ...copy, action: 'promote' }] })).toBe(false);
  expect(isLastPrimary('LATEST', '', { instances: [{ ...copy, role: 'promoted' }] })).toBe(false);
  expect(isLastPrimary('LATEST', '', {}, exampleFile('postgresql-two-sites', 'paris.yaml'))).toBe(
    false,
  );
});

test('it is not beside a copy that a person has promoted', () => {
  const copy = { instance: 'postgres:1', node: 'bravo', role: 'started', failed: { exitCode: 8 } };
  expect(isLastPrimary('LATEST', 'STREAMING|SYNC', { instances: [copy] })).toBe(false);
});

test('a primary that is restored in maintenance does not wait for the promotion of a replica', () => {
  const members = [
    { node: 'bravo', presence: 'joined', attributes: { 'promotion-postgres': '1000' } },
  ];
  const facts = {
    members,
    instances: [{ instance: 'postgres:1', node: 'bravo', role: 'started' }],
  };
  const interrupted = [{ instance: 'postgres:0', node: 'alpha', isPromoted: true }];
  expect(standing('LATEST', 'STREAMING|SYNC', facts).hasSuccessor).toBe(true);
  expect(standing('LATEST', 'STREAMING|SYNC', { ...facts, interrupted }).hasSuccessor).toBe(false);
});

test.each([
  ['DISCONNECT', true],
  ['STARTUP|ASYNC', true],
  ['STREAMING|ASYNC', false],
])('a replica with %s is checked for a divergence: %s', (own, expected) => {
  const instances = [{ instance: 'postgres:1', node: 'bravo', role: 'promoted' }];
  expect(standing(own, 'LATEST', { instances }).isDisconnected).toBe(expected);
});
