import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { plainFile } from '../../src/model/config-file/kept-settings.ts';
import { ServedCluster } from './support/served-cluster.ts';

const site = `cluster: simulated
resources:
  web: { agent: "systemd:nginx" } # the site
`;
const shop = `part: shop
resources:
  # the database
  db: { agent: process, with: { command: db } }
  app: { agent: process, with: { command: app } }
groups:
  shop: { members: [db, app] }
rules:
  - prefer: { resource: shop, node: alpha, score: 100 }
  - order: { first: web, then: shop }
`;
const blog = `part: blog
resources:
  blog: { agent: process, with: { command: blog } }
`;

let served: ServedCluster;
const shown = async (...flags: string[]) => (await served.run('config', 'show', ...flags)).out;
const file = async () => plainFile(await shown());
const resources = async () => Object.keys((await file()).resources ?? {});

function written(text: string, name = 'file.yaml') {
  writeFileSync(join(served.directory, name), text);
  return join(served.directory, name);
}
const apply = (text: string, ...flags: string[]) => served.run('apply', written(text), ...flags);

async function expectRefusal(text: string, exitCode: number, error: RegExp, ...flags: string[]) {
  const before = await shown();
  expect(await apply(text, ...flags)).toMatchObject({
    exitCode,
    error: expect.stringMatching(error),
  });
  expect(await shown()).toBe(before);
}

beforeEach(async () => {
  served = await ServedCluster.start({ seed: 1, nodes: 3 });
  for (const [text, ...flags] of [[site, '--exact', '--yes'], [shop], [blog]] as const) {
    expect(await apply(text, ...flags)).toMatchObject({ exitCode: 0, error: '' });
  }
});
afterEach(() => served.stop());

test('a part changes and removes only its own things, and can be applied again', async () => {
  expect(await shown()).toMatch(/# the site.*# the database/s);
  expect((await apply(shop)).out).toContain('unchanged');
  expect((await apply(shop.replace('score: 100', 'score: 200'))).out).toContain('1 changed');

  const smaller = 'part: shop\nresources:\n  db: { agent: process, with: { command: db } }\n';
  expect((await apply(smaller, '--yes', '--wait')).out).toContain('removes app, shop, rule');
  expect(await resources()).toEqual(['web', 'db', 'blog']);
  expect(await file()).not.toHaveProperty('rules');
  expect((await served.run('config', 'parts')).out).toMatch(/shop +resources +db\nblog/);

  expect((await served.run('config', 'delete-part', 'shpo')).error).toContain("mean 'shop'");
  await served.run('config', 'delete-part', '--yes', 'shop');
  await served.run('config', 'delete-part', '--yes', 'blog');
  expect(await shown()).toBe(site);
});

test('a name of another part is refused with its line, also with --add and in another section', async () => {
  const twice = `${blog}  db: { agent: process, with: { command: db } }\n`;
  await expectRefusal(twice, 65, /file.yaml:4:.*resource db belongs to part shop/);
  await expectRefusal(twice, 65, /belongs to part shop/, '--add');
  const unnamed = 'resources: { db: { agent: process, with: { command: other } } }';
  await expectRefusal(unnamed, 65, /belongs to part shop/, '--add');
  await expectRefusal(
    `${blog}groups: { app: { members: [blog] } }`,
    65,
    /app belongs to part shop/,
  );
  await expectRefusal(`${shop}clones: { all: { of: blog } }`, 65, /cannot be in clone all/);
  await expectRefusal(`${blog}rules: [order: { first: web, then: shop }]`, 65, /rule \S+ belongs/);
});

test('a part takes over an equal thing, and a different one only with --add', async () => {
  const other = `${blog}  web: { agent: "systemd:apache2" }\n`;
  await expectRefusal(other, 65, /another resource web, which belongs to no part.*--add/s);
  expect((await served.run('wait')).exitCode).toBe(0);
  const same = await apply(other.replace('apache2', 'nginx'), '--dry-run');
  expect(same.out).toContain('blog takes over resource web');
  expect(same.out).toContain('nothing would be started or stopped');
  await apply(other, '--add');
  expect((await file()).parts).toMatchObject({ blog: { resources: ['blog', 'web'] } });
  expect((await apply(other)).out).toContain('unchanged');
});

test('a part cannot remove what a rule of somebody else names, and the advice works', async () => {
  await apply(`${blog}rules: [order: { first: db, then: blog }]`);
  await expectRefusal(
    'part: shop',
    75,
    /would break rule \S+ of part blog.*change the file of blog/s,
  );
  await apply(blog, '--yes');
  await served.run('rule', 'prefer', 'app', 'bravo');
  await served.run('resource', 'ban', 'db', 'charlie');
  const { error } = await apply('part: shop');
  await served.run(...(/holdfast (rule delete \S+)/.exec(error)?.[1] ?? '').split(' '));
  expect((await apply('part: shop', '--yes')).exitCode).toBe(0);
  expect(await resources()).toEqual(['web', 'blog']);
});

test('settings of commands stay, and --exact ends only those of the part', async () => {
  await served.run('node', 'standby', 'charlie');
  await served.run('resource', 'stop', 'db');
  await served.run('resource', 'stop', 'blog');
  expect((await apply(shop)).out).not.toMatch(/applied|charlie|blog/);
  await apply(shop.replace('command: db', 'command: db2'));
  expect(await file()).toMatchObject({ resources: { db: { stopped: true } } });

  await apply(shop, '--exact');
  expect(await file()).not.toHaveProperty('resources.db.stopped');
  await apply(blog, '--yes');
  const others = { nodes: { charlie: { standby: true } }, resources: { blog: { stopped: true } } };
  expect(await file()).toMatchObject(others);
});

test('a part may need a fence device that a command has made', async () => {
  const device = ['fence', 'create', 'pdu', 'fence_dummy', '--nodes=alpha,bravo,charlie'];
  expect((await served.run(...device)).exitCode).toBe(0);
  const kept = blog.replace('} }', '}, on-lease-lost: keep }');
  expect((await apply(kept)).exitCode).toBe(0);
  expect(await file()).toHaveProperty('fencing.devices.pdu');
});

test('a section of the whole cluster belongs to one part, and is replaced as a whole', async () => {
  await apply('part: base\noptions: { self-stop: 2s, agent-grace: 9s }\n');
  await expectRefusal(
    `${blog}options: { self-stop: 1s }`,
    65,
    /section options belongs to part base/,
  );
  await apply('part: base\noptions: { self-stop: 2s }\n');
  expect((await file()).options).toEqual({ 'self-stop': '2s' });
  expect(await resources()).toHaveLength(4);
});

test('a resource that gets the name of a deleted one does not go with the part', async () => {
  await served.run('resource', 'delete', 'blog', '--yes');
  await served.run('resource', 'create', 'blog', 'process', 'command=mine');
  await apply('part: blog', '--yes');
  expect(await resources()).toContain('blog');
});

test('a whole file keeps its meaning: the shown one changes nothing, an old one removes the parts', async () => {
  expect((await apply(await shown())).out).toContain('unchanged');
  expect((await apply(site, '--yes')).out).toMatch(/removes .*part shop, part blog/);
  expect(await shown()).toBe(site);
});

test('show, diff, check and simulate treat a part as apply does', async () => {
  expect(await shown('--part=shop')).toBe(`cluster: simulated\n${shop}`);
  expect((await served.run('config', 'diff', written(shop))).out).toBe('no difference\n');
  const changed = written(shop.replace('command: app', 'command: app2'));
  const diff = await served.run('config', 'diff', changed);
  expect(diff).toMatchObject({ exitCode: 1, out: expect.stringContaining('app2') });
  expect(diff.out).not.toContain('blog');
  expect((await served.run('config', 'check', changed)).out).toContain(
    'valid in cluster simulated',
  );
  const state = join(served.directory, 'state.json');
  await apply(blog, '--wait');
  for (const flag of [`--save=${state}`, `--state=${state}`]) {
    const { out } = await served.run('simulate', '-f', written('part: blog'), flag);
    expect(out).toMatch(/stop +blog/);
    expect(out).not.toMatch(/stop +(web|db)/);
  }
});

test('a wrong part is refused with its own lines', async () => {
  await expectRefusal(shop.replace('first: web', 'first: wbe'), 65, /file.yaml:10:.*mean 'web'/s);
  await expectRefusal(shop.replace('command: db', 'comand: db'), 65, /file.yaml:4:/);
  await expectRefusal(`${shop}  - order: { first: web, then: shop }\n`, 65, /:11:.*twice/);
  await expectRefusal('part: [shop]', 65, /file.yaml:1:.*not a name/);
  await expectRefusal('part:', 65, /file.yaml:1:.*not a name/);
  await expectRefusal('part: shop\nresources: none', 65, /file.yaml:2:/);
  await expectRefusal('part: shop\nresorces: {}', 65, /file.yaml:2:/);
  await expectRefusal('part: shop\nrules: none', 65, /file.yaml:2:/);
  await expectRefusal(`${blog}parts: {}`, 65, /file.yaml:4:.*this file is a part/);
  await expectRefusal(`cluster: other\n${blog}`, 75, /for cluster 'other'/);
  const twice = (await shown()).replace('resources: [blog]', 'resources: [blog, db]');
  await expectRefusal(twice, 65, /resource db is already in part shop/);
});

test('files of different parts that are applied at the same time all take effect', async () => {
  const names = ['one', 'two', 'three', 'four'];
  const ends = await Promise.all(
    names.map((name) =>
      served.run('apply', written(blog.replaceAll('blog', name), `${name}.yaml`)),
    ),
  );
  expect(ends.map(({ exitCode }) => exitCode)).toEqual([0, 0, 0, 0]);
  expect(await resources()).toEqual(expect.arrayContaining(names));
});
