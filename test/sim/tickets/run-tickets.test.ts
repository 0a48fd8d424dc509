import { expect, test } from 'vitest';
import { runTickets } from './run-tickets.ts';
import { SimGroup } from './sim-group.ts';
import { huntTicketBug, ticketBugs } from './ticket-bugs.ts';
import { TicketWorld } from './ticket-world.ts';

/** Few, because `npm run soak` runs many. */
test.each([1, 3])('seed %i: never two sites, and one at the end', (seed) => {
  const { failure, takeovers } = runTickets(seed);
  expect(failure).toBeUndefined();
  expect(takeovers).toBeGreaterThan(0);
});

test.each(ticketBugs)('the bug against $rule is found: $name', (bug) => {
  expect(huntTicketBug(bug, 100)).toBeDefined();
});

function running(): SimGroup {
  const group = new SimGroup(new TicketWorld(1), { clusters: 2, arbiters: 1 });
  expect(group.untilActive(['paris'], 10_000)).toBeDefined();
  group.world.run(3000);
  return group;
}

test('a site that changes its leader again and again while it is cut off still stops', () => {
  const group = running();
  group.cutOff('paris');
  for (let count = 0; count < 12; count += 1) {
    group.site('paris').changeLeader(300, 0);
    group.world.run(3000);
  }
  expect([group.world.failure, group.holder?.name]).toEqual([undefined, 'oslo']);
});

test('a revoked ticket stays on no site until it is granted', () => {
  const group = running();
  group.site('paris').wish({ action: 'revoke' });
  group.world.run(120_000);
  expect(group.holder).toBeUndefined();
  group.site('oslo').wish({ action: 'grant' });
  expect(group.untilActive(['oslo'], 3000)).toBeDefined();
});

test('a confirmation replaces a lost majority only until a majority answers again', () => {
  const group = running();
  group.site('paris').powerOff();
  const repair = group.cutOff('third');
  expect(group.untilActive(['oslo'], 120_000)).toBeUndefined();
  group.site('oslo').wish({ action: 'grant', off: ['paris'] });
  expect(group.untilActive(['oslo'], 3000)).toBeDefined();
  group.world.run(120_000);
  repair();
  group.world.run(5000);
  expect(group.holder?.name).toBe('oslo');
  group.cutOff('oslo');
  group.world.run(30_000);
  expect([group.world.failure, group.holder]).toEqual([undefined, undefined]);
});
