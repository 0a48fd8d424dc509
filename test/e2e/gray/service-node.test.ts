import { afterAll, expect, it } from 'vitest';
import { GrayDrills, RECOVERY_MAX_MS } from './drills.ts';
import { grayFaults } from './faults.ts';

const drills = new GrayDrills(`grays-${process.pid % 100_000}`);
afterAll(() => drills.down());

it.each(grayFaults)('$name on its node does not keep a dead service down', async (fault) => {
  expect(await drills.onServiceNode(fault, 'alpha')).toBeLessThan(RECOVERY_MAX_MS);
});
