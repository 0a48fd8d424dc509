import { afterAll, expect, it } from 'vitest';
import { GrayDrills } from './drills.ts';
import { grayFaults } from './faults.ts';

const drills = new GrayDrills(`graya-${process.pid % 100_000}`);
afterAll(() => drills.down());

const faults = grayFaults.filter(({ effect }) => effect !== 'network');

it.each(faults)('$name on all nodes stops and moves nothing', async (fault) => {
  expect(await drills.onAllNodes(fault)).toEqual([]);
});
