import { expect, test } from 'vitest';
import {
  failoversOf,
  type ServicePast,
} from '../../../../../src/features/services/process/page/failovers.ts';
import { nodeId, resourceId } from '../../../../../src/model/ids.ts';

/** The past of one resource: where it was from each moment on; '' for nowhere. */
function spans(name: string, ...places: readonly (readonly [number, string])[]): ServicePast[] {
  const stretches = places.map(([fromMs, node], i) => ({
    fromMs,
    untilMs: places[i + 1]?.[0],
    node: node === '' ? undefined : nodeId(node),
    why: node === '' ? 'alpha is lost' : undefined,
  }));
  return [{ name: resourceId(name), stretches }];
}

test('services that moved together are one failover, with the longest time away', () => {
  const found = failoversOf([
    ...spans('ip', [0, 'alpha'], [5000, ''], [5400, 'bravo']),
    ...spans('web', [0, 'alpha'], [5000, ''], [5900, 'bravo']),
  ]);
  expect(found).toEqual([
    {
      resources: ['ip', 'web'],
      atMs: 5000,
      from: 'alpha',
      to: 'bravo',
      awayMs: 900,
      why: 'alpha is lost',
    },
  ]);
});

test('the newest comes first; a restart in place, a second one, and one that lasts are listed', () => {
  const found = failoversOf([
    ...spans(
      'db',
      [0, 'alpha'],
      [1000, ''],
      [1100, 'alpha'],
      [2000, ''],
      [2100, 'alpha'],
      [9000, ''],
    ),
  ]);
  expect(found.map(({ atMs, to, awayMs }) => [atMs, to, awayMs])).toEqual([
    [9000, undefined, undefined],
    [2000, 'alpha', 100],
    [1000, 'alpha', 100],
  ]);
});

test('a resource that was never seen running has no failover', () => {
  expect(failoversOf(spans('db', [0, ''], [1000, 'alpha']))).toEqual([]);
});

test('a group is down while any of its members is away', () => {
  const stretches = [
    ...spans('ip', [0, 'alpha'], [5200, ''], [5400, 'bravo']),
    ...spans('web', [0, 'alpha'], [5000, ''], [5300, 'bravo']),
  ].flatMap((part) => part.stretches);
  expect(failoversOf([{ name: resourceId('site'), stretches }])).toMatchObject([
    { resources: ['site'], atMs: 5000, from: 'alpha', to: 'bravo', awayMs: 400 },
  ]);
});
