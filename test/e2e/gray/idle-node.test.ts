import { afterAll, expect, it } from 'vitest';
import { GrayDrills, RECOVERY_MAX_MS } from './drills.ts';
import { grayFaults } from './faults.ts';

const drills = new GrayDrills(`grayi-${process.pid % 100_000}`);
afterAll(() => drills.down());

it.each(grayFaults)('$name on an idle node does not keep a failover from ending', async (fault) => {
  const { named, heir, downMs } = await drills.onIdleNode(fault);
  expect(downMs).toBeLessThan(RECOVERY_MAX_MS);
  // With a fault between two nodes, another one leads soon, and beta works again.
  if (fault.effect !== 'disables' || fault.name.endsWith('to one peer')) return;
  expect(heir).not.toBe('beta');
  // A node whose agent keeps ending is lost some seconds later, which may be before the screens are read.
  const lost = 'beta was lost .*its agent is restarted again';
  expect(named?.status).toMatch(new RegExp(`^- beta is behind: |^! ${lost}`, 'm'));
  expect(named?.check).toMatch(new RegExp(`(WARNING|CRITICAL).*(beta is behind|${lost})`));
});
