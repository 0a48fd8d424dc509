import { expect, test } from 'vitest';
import {
  type HostEvidence,
  judge,
  type LedgerLine,
  type Problem,
  type RowEvidence,
} from '../machines/catalogue/judge.ts';

const soundRow: RowEvidence = {
  name: 'mount',
  expectedClass: 'pause',
  ledger: [],
  overlapsMs: [],
  outages: [],
  lapses: [],
  holders: ['beta'],
};

/** The rules that a row breaks beside a sound one. */
function broken(row: Partial<RowEvidence>, ...warnings: readonly Problem[]): readonly unknown[] {
  const rows = [
    { ...soundRow, ...row },
    { ...soundRow, name: 'other' },
  ];
  return judge({ rows, warnings, hosts: [], failedSteps: [] }).map((line) => line.split(': ')[1]);
}

function ledger(text: string): { readonly ledger: readonly LedgerLine[] } {
  const words = text.split(' ').map((word) => word.split(':'));
  return { ledger: words.map(([host = '', writer = 'main']) => ({ host, writer })) };
}

function warning(names: string): Problem {
  const text = `there is no automatic failover for ${names}, because it is a mount`;
  return { severity: 'warning', code: 'unstoppable', about: names.split(', ')[0], text };
}

test('the previous owner may write and clean up only before its successor starts', () => {
  expect(broken(ledger('a a a:cleanup b b'))).toEqual([]);
  expect(broken(ledger('a a:cleanup a'))).toEqual([]);
  expect(broken(ledger('a b a:second b'))).toEqual(['two owners']);
  expect(broken(ledger('a b a:cleanup b'))).toEqual(['late cleanup']);
});

test('no warning excuses two owners', () => {
  const twice = { overlapsMs: [1000], expectedClass: 'unstoppable' } as const;
  expect(broken(twice, warning('disk, mount'))).toEqual(['two owners']);
});

test('the class and the warning must both agree with the row', () => {
  const reportedClass = { kind: 'unstoppable', reason: '' };
  expect(broken({ reportedClass, expectedClass: 'unstoppable' }, warning('mount'))).toEqual([]);
  expect(broken({ reportedClass, expectedClass: 'unstoppable' })).toEqual(['warning']);
  expect(broken({ reportedClass }, warning('mount'))).toEqual(['class', 'warning']);
});

test('neither a note nor the problem of another row explains an outage', () => {
  const outage = (problem: Problem) =>
    broken({ outages: [{ when: 'now', error: 'refused', problems: [problem] }] });
  const failed = { severity: 'critical', code: 'resource-failed', text: '' } as const;
  expect(outage({ ...failed, about: 'mount' })).toEqual(['no answer']);
  expect(outage({ ...failed, about: 'other-base' })).toEqual(['no answer', 'green status']);
  expect(outage(warning('mount'))).toEqual(['no answer', 'green status']);
});

test('status may be green for 10 s of one lapse, and no longer', () => {
  const looks = (...all: readonly (readonly [number, number, boolean])[]) =>
    broken({
      lapses: all.map(([episode, s, isGreen]) => ({
        episode,
        atMs: s * 1000,
        fault: 'dead',
        isGreen,
      })),
    });
  expect(looks([1, 0, true], [1, 10, true], [1, 11, false], [1, 60, false])).toEqual([]);
  expect(looks([1, 0, true], [1, 5, false], [1, 11, true])).toEqual([]);
  expect(looks([1, 0, true], [2, 11, true])).toEqual([]);
  expect(looks([1, 0, false], [1, 5, true], [1, 16, true])).toEqual(['no problems']);
});

test('a service keeps its processes only if it had some', () => {
  expect(broken({ processes: { before: ['7'], after: ['7'] } })).toEqual([]);
  expect(broken({ processes: { before: ['7'], after: ['8'] } })).toEqual(['other processes']);
  expect(broken({ processes: { before: [], after: [] } })).toEqual(['other processes']);
});

test.each([
  ['accepted', 'refused', []],
  ['accepted', 'accepted', ['own address']],
  ['accepted', 'unanswered', ['own address']],
  ['refused', 'refused', ['own address']],
])('a connection that is %s before a cut and %s during it breaks %j', (before, during, rules) => {
  expect(broken({ ownAddress: { before, during } })).toEqual(rules);
});

test('every fault of a host and every failed step is reported', () => {
  const host: HostEvidence = {
    name: 'alpha',
    wasReset: true,
    unansweredMs: [2000, 19_000],
    frozenGroups: ['/apps.slice'],
    missingRoutes: ['default'],
  };
  expect(judge({ rows: [], warnings: [], hosts: [host], failedSteps: ['refused'] })).toEqual([
    'alpha: reset: the host went down by itself',
    'alpha: systemd hangs: no answer from 2.0 to 19.0 s',
    'alpha: left frozen: /apps.slice',
    'alpha: lost route: default',
    'cluster: failed step: refused',
  ]);
});
