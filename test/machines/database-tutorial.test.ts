/** docs/start/database.md, typed on three machines. Each test continues where the former one has ended. */

import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { exampleHosts } from '../e2e/services/example.ts';
import { Lab } from '../lab/lab.ts';
import { install, TestPackages } from './machine-cluster.ts';
import { eventually, PageReader } from './page-reader.ts';

let lab: Lab;
let page: PageReader;
let writer: Promise<string>;

beforeAll(async () => {
  const { deb } = await new TestPackages().current();
  const name = `db-${process.pid % 100_000}`;
  lab = await Lab.up({
    name,
    hosts: exampleHosts,
    machines: true,
    owned: true,
    packages: ['postgresql'],
  });
  page = new PageReader(lab, 'database.md');
  await Promise.all([page.prepare(deb), ...lab.hosts.map((host) => install(host, deb))]);
  await page.type('alpha', `holdfast cluster create database --nodes ${exampleHosts.join(',')}`);
});
afterAll(() => lab?.down());

/** Waits for a commit that the writer of the page begins after this call. */
async function untilCommit(): Promise<void> {
  const count = async () => Number(await page.type('client', 'wc -l < confirmed'));
  const before = await count();
  await vi.waitFor(async () => expect(await count()).toBeGreaterThan(before + 1), eventually);
}

test('one command gives a primary and two replicas', async () => {
  await page.next('resource create', { shown: /is created/ });
  await page.untilCalm(({ databases }) => {
    const primary = databases?.[0]?.primary ?? expect.fail();
    const players = [primary, ...exampleHosts.filter((name) => name !== primary)];
    page.cast = new Map(exampleHosts.map((role, index) => [role, players[index] ?? role]));
  });
  await page.next('holdfast status', { shown: /^db +\w+ +primary/ });
  await page.next('createuser', { input: 'SECRET\nSECRET' });
  for (const words of ['createdb', 'export PGHOST', 'create table']) await page.next(words);
  writer = page.next('>confirmed');
  await page.until('client', 'ls', 'confirmed');
  await untilCommit();
});

test('a hiccup ends no process', async () => {
  const processes = () =>
    Promise.all(
      exampleHosts.map((name) => page.type(name, "pgrep -f '^postgres: .*(checkpointer|wal)'")),
    );
  const before = await processes();
  await page.next('cut.sh');
  await page.until('alpha', 'holdfast events', /alpha rode out.*kept running$/m);
  await page.next('holdfast events', { shown: /alpha rode out/ });
  await untilCommit();
  expect(await processes()).toEqual(before);
  expect(await page.type('client', 'cat errors')).toBe('');
});

test('a move is a switchover', async () => {
  await page.next('resource move', { shown: /^(?!db:)\w/ });
  await page.untilCalm(({ databases }) =>
    expect(databases?.[0]?.primary).toBe(page.host('bravo').name),
  );
});

test('a power-off of the primary loses no confirmed commit', async () => {
  await untilCommit();
  await page.host('bravo').powerOff();
  await untilCommit();
  await page.next('touch stop');
  await writer;
  expect(await page.next('table orders')).toBe('0\n');
});

test('the previous primary returns as a replica', async () => {
  await page.host('bravo').powerOn();
  await page.untilCalm(({ databases }) =>
    expect(databases?.[0]?.copies.filter((it) => it.state === 'streaming')).toHaveLength(2),
  );
  await page.next('pg_stat_wal_receiver');
  const count = "psql -At shop -c 'select count(*) from orders'";
  await page.until('bravo', `runuser -u postgres -- ${count}`, await page.type('client', count));
});

test('the page has no other command', () => expect(page.left).toEqual([]));
