import { afterAll, beforeAll, expect, test } from 'vitest';
import { DatabaseMachines } from './database-machines.ts';

let database: DatabaseMachines;
beforeAll(async () => {
  database = await DatabaseMachines.up('pgpower');
});
afterAll(() => database?.down());

test.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])(
  'power-off %i of the primary loses no commit, and three copies return',
  async () => {
    console.log(await database.powerCycle());
  },
);

test('each node keeps at most one former data directory', async () => {
  const lists = database.cluster.lab.hosts.map((host) =>
    host.execOrThrow(['ls', '/var/lib/postgresql']),
  );
  const names = (await Promise.all(lists)).join('').match(/^shop\..*/gm);
  expect([...new Set(names)]).toEqual(['shop.before-reinit']);
});
