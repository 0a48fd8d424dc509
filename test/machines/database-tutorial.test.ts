/** docs/start/database.md, typed on three machines. Each test continues where the former one has ended. */

import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { exampleHosts } from '../e2e/services/example.ts';
import { Lab } from '../lab/lab.ts';
import { install, TestPackages } from './machine-cluster.ts';
import { eventually, PageReader } from './page-reader.ts';

const replicas = 'timeout 20 psql -Atc "$REPLICAS"';
const reason = { shown: /is promoted on/ };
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
  // The image lacks the links that the package makes, and `systemctl disable` fails without them.
  for (const host of exampleHosts)
    await page.type(host, 'update-rc.d -f postgresql remove && update-rc.d postgresql defaults');
  await page.type('alpha', `holdfast cluster create database --nodes ${exampleHosts.join(',')}`);
});
afterAll(() => lab?.down());

/** Waits until both replicas stream, and the cluster knows that it may promote the synchronous one. */
async function untilReplicas(sync: string, other: string): Promise<void> {
  await page.until('client', replicas, new RegExp(`^${sync}\\|sync\n${other}\\|async\n$`));
  await page.untilCalm(({ facts }) => {
    const member = facts.members.find(({ node }) => node === page.host(sync).name);
    expect(member?.attributes?.['promotion-postgres']).toBe('100');
    expect(facts.kept?.['']?.['pgsql-commits-postgres']).toContain(`caught-up=${member?.node} `);
  });
}

/** Waits for a commit that the writer of the page begins after this call. */
async function untilCommit(): Promise<void> {
  const count = async () => Number(await page.type('client', 'wc -l < confirmed'));
  const before = await count();
  await vi.waitFor(async () => expect(await count()).toBeGreaterThan(before + 1), eventually);
}

test('the set-up gives a primary and two replicas', async () => {
  for (const words of ['systemctl disable', 'examples/postgresql-ocf', '.pgpass'])
    await page.next(words);
  await page.next('first-node.sh', { shown: /^server started/ });
  await page.next('create user');
  await page.next('replica.sh');
  await page.next('pg_ctl', { shown: /^server stopped/ });
  await page.host('alpha').execOrThrow(['sed', '-i', 's/192.0.2./10.77.0./', '/srv/cluster.yaml']);
  await page.next('holdfast apply', { shown: /^applied/ });
  await page.next('export PGHOST');
  await page.next('export REPLICAS');
  const rows = await page.until('client', replicas, /^\w+\|sync\n\w+\|async\n$/);
  const followers: readonly string[] = rows.match(/^\w+/gm) ?? [];
  const players = [...exampleHosts.filter((name) => !followers.includes(name)), ...followers];
  page.cast = new Map(exampleHosts.map((role, index) => [role, players[index] ?? role]));
  await untilReplicas('bravo', 'charlie');
  await page.next('$REPLICAS');
  await page.next('create table');
  writer = page.next('>confirmed');
  await page.until('client', 'ls', 'confirmed');
  await untilCommit();
});

test('a hiccup ends no process', async () => {
  const processes = () =>
    Promise.all(
      exampleHosts.map((name) => page.type(name, "pgrep -f '^postgres: (checkpointer|wal)'")),
    );
  const before = await processes();
  await page.next('cut.sh');
  await page.until('alpha', 'holdfast events', 'alpha rode out');
  await page.next('holdfast events', { shown: /alpha rode out/ });
  await untilCommit();
  expect(await processes()).toEqual(before);
  expect(await page.type('client', 'cat errors')).toBe('');
});

test('a standby promotes the synchronous replica, and the former primary keeps its data', async () => {
  await page.next('node standby', { shown: /is on standby/ });
  expect(await page.next('holdfast why', reason)).toContain('promoted on bravo');
  await page.until('client', replicas, 'charlie|sync');
  await page.next('node online');
  await untilReplicas('charlie', 'alpha');
  await page.next('$REPLICAS');
  await page.type('alpha', 'test ! -e /var/lib/postgresql/shop.before-reinit');
});

test('a power-off of the primary loses no confirmed commit', async () => {
  await untilCommit();
  await page.host('bravo').powerOff();
  await untilCommit();
  expect(await page.next('holdfast why', reason)).toContain('promoted on charlie');
  await page.next('touch stop');
  await writer;
  expect(await page.next('table orders')).toBe('0\n');
});

test('the former primary returns as a replica, and keeps its former data', async () => {
  await page.until('client', replicas, 'alpha|sync');
  await page.host('bravo').powerOn();
  await untilReplicas('alpha', 'bravo');
  await page.next('$REPLICAS');
  expect(await page.next('ls -d')).toContain('shop.before-reinit');
  const count = "psql -At shop -c 'select count(*) from orders'";
  await page.until('bravo', `runuser -u postgres -- ${count}`, await page.type('client', count));
});

test('the page has no other command', () => expect(page.left).toEqual([]));
