import { expect, test } from 'vitest';
import { groupsOf, StopPlan, targetsOf } from '../../../src/core/membership/stop-plan.ts';

const db = { instance: 'db', controlGroups: ['/right'], commandPermits: ['db'] };

test.each([
  ['an agent that has no answer of systemd yet', { isIncomplete: true }, false, ['/right', '/new']],
  ['a change during a pause', {}, true, ['/right', '/new']],
  ['any other change', {}, false, ['/new']],
])('the cgroups of a unit after %s', (_, more, isHeld, groups) => {
  const plan = new StopPlan([db]);
  const entries = [{ instance: 'db', controlGroups: ['/new'], ...more }];
  for (const version of [1, 2])
    plan.replace({ kind: 'guard', version, entries, index: 9 }, 1, () => isHeld);
  expect(groupsOf(plan.all)).toEqual(groups);
});

test('the stop commands of a unit may run until the kill, and none of a paused one', () => {
  const dns = { instance: 'dns', controlGroups: [], commandPermits: ['dns'], stops: true };
  const entries = [db, dns].map((entry) => ({ ...entry, cleansUp: true }));
  const permits = (signal, pause) => targetsOf(entries, { signal, pause }, undefined).permits;
  expect(permits('term', { kills: false })).toEqual({
    paused: ['db'],
    ended: [],
    awaited: ['dns'],
  });
  expect(permits('kill', { kills: true })).toEqual({ paused: ['db'], ended: ['dns'], awaited: [] });
  expect(permits('kill', undefined)).toEqual({ paused: [], ended: ['db', 'dns'], awaited: [] });
});
