import { afterAll, expect, it } from 'vitest';
import { GrayDrills, RECOVERY_MAX_MS } from './drills.ts';
import { grayFaults } from './faults.ts';

const drills = new GrayDrills(`grayl-${process.pid % 100_000}`);
afterAll(() => drills.down());

const faults = grayFaults.filter(({ effect }) => effect !== 'hampers');

it.each(faults)('$name on the leader does not keep its dead service down', async (fault) => {
  expect(await drills.onServiceNode(fault, 'beta')).toBeLessThan(RECOVERY_MAX_MS);
});
