import { expect, test } from 'vitest';
import { distancesFrom, nearestFirst } from '../../../../src/features/services/process/nearness.ts';
import { timesOf } from '../../../../src/features/services/process/round-trips.ts';
import { linkId, nodeId } from '../../../../src/model/ids.ts';
import { catalogOf, instance, node } from './support/catalog.ts';

const site = (name: string): { readonly attributes: { readonly site: string } } => ({
  attributes: { site: name },
});
const nodes = [
  node('far', 1, site('west')),
  node('near', 2, site('south')),
  node('same', 3, site('north')),
  node('own', 4, site('north')),
  node('unknown', 5),
];
const times = new Map([
  ['near', 8],
  ['far', 90],
  ['same', 200],
]);

test('the own node comes first, then its site, then the others by their round trip', () => {
  const catalog = catalogOf(
    nodes,
    [undefined, ...nodes].map((one) => instance('web', one)),
  );
  const distance = distancesFrom(nodeId('own'), catalog, (_, to) => times.get(to));
  const sorted = nearestFirst(catalog.instances, distance).map((one) => one.node);
  expect(sorted).toEqual(['own', 'same', 'near', 'far', undefined, 'unknown']);
});

test('nodes without sites in one network are equally near', () => {
  const local = [node('a', 1), node('b', 2), node('c', 3)];
  const distance = distancesFrom(nodeId('a'), catalogOf(local, []), (_, to) =>
    to === 'b' ? 0.1 : 1.5,
  );
  expect(distance(nodeId('b'))).toBe(distance(nodeId('c')));
});

test('the round trip is that of the fastest path that works', () => {
  const link = (up: boolean, rttMs: number | undefined) => ({
    peer: nodeId('b'),
    link: linkId('net0'),
    up,
    forMs: 0,
    rttMs,
    lossPercent: 0,
  });
  const found = timesOf([
    {
      node: nodeId('a'),
      links: [link(true, 9), link(true, 7), link(false, 1), link(true, undefined)],
    },
  ]);
  expect([...found]).toEqual([['a b', 7]]);
});
