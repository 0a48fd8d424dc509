import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { plainFile } from '../../src/model/config-file/kept-settings.ts';
import type { CommandEnd } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';

const site = `cluster: simulated
resources:
  web: { agent: "systemd:nginx" } # the site
rules:
  - prefer: { resource: web, node: alpha }
`;
const shop = `cluster: shop
resources:
  # the database
  db: { agent: process, with: { command: db, user: ann } }
  app: { agent: process, with: { command: app } }
groups:
  shop: { members: [db, app] }
rules:
  - order: { first: web, then: shop }
`;

let served: ServedCluster;
const shown = async (): Promise<string> => (await served.run('config', 'show')).out;

function apply(text: string, ...flags: readonly string[]): Promise<CommandEnd> {
  const file = join(served.directory, 'file.yaml');
  writeFileSync(file, text);
  return served.run('apply', file, ...flags);
}

beforeEach(async () => {
  served = await ServedCluster.start({ seed: 1, nodes: 3 });
  expect((await apply(site, '--exact', '--yes')).error).toBe('');
});
afterEach(() => served.stop());

test('--add keeps the rest with its comments, can be repeated, and replaces things of the same name', async () => {
  expect((await apply(shop, '--add', '--dry-run')).out).toMatch(/holdfast apply -f \S+ --add/);
  expect((await apply(shop, '--add')).out).toContain('4 added');
  expect(await shown()).toMatch(/^cluster: simulated.*# the site.*# the database.*prefer.*order/s);
  expect((await apply(shop, '--add')).out).toContain('unchanged');
  expect((await apply(shop.replace(', user: ann', ''), '--add')).out).toContain('1 changed (db)');
  expect(await shown()).not.toContain('ann');
  expect(plainFile(await shown()).rules).toHaveLength(2);
});

test('--add replaces a rule whose score has changed, and a number that is written differently', async () => {
  const db = (version: string) => shop.replace('user: ann', `user: ${version}`);
  await apply(db('1.1'), '--add');
  expect((await apply(db('1.10'), '--add')).out).toContain('1 changed (db)');
  await apply('rules: [prefer: { resource: web, node: alpha, score: 7 }]', '--add');
  expect(plainFile(await shown()).rules).toMatchObject([{ prefer: { score: 7 } }, { order: {} }]);
});

test('settings of commands stay with --add, and also with the next file', async () => {
  await apply(shop, '--add');
  await served.run('node', 'standby', 'charlie');
  await served.run('resource', 'stop', 'db');
  await apply(shop.replace('command: db', 'command: db2'), '--add');
  const kept = { nodes: { charlie: { standby: true } } };
  expect(plainFile(await shown())).toMatchObject({ ...kept, resources: { db: { stopped: true } } });
  await apply(site);
  expect(plainFile(await shown())).toMatchObject(kept);
});

test('--add refuses a wrong file with its own lines, and changes nothing', async () => {
  const before = await shown();
  const cases: readonly (readonly [string, number, string])[] = [
    [shop.replace('user:', 'usr:'), 65, 'file.yaml:4:'],
    [shop.replace('first: web', 'first: wbe'), 65, 'file.yaml:9:'],
    ['resources: [', 65, 'file.yaml:1:'],
    ['', 65, 'the file is empty'],
    ['resources: none', 65, 'file.yaml:1:'],
    ['groups: { web: { members: [web] } }', 65, 'cannot be added'],
    ['defaults: { resources: { stickiness: 5 } }', 75, 'other defaults'],
  ];
  for (const [text, exitCode, words] of cases) {
    expect(await apply(text, '--add')).toMatchObject({
      exitCode,
      error: expect.stringContaining(words),
    });
  }
  expect((await apply(shop, '--add', '--exact')).exitCode).toBe(64);
  expect(await shown()).toBe(before);
});
