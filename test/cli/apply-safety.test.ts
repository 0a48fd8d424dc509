import { chmodSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { apiError } from '../../src/api/api-error.ts';
import { roleNeeded } from '../../src/api/router.ts';
import { plainFile } from '../../src/model/config-file/kept-settings.ts';
import { includesRole } from '../../src/model/security/access.ts';
import { runAtTerminal } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';

const head = 'cluster: simulated\nresources:\n';
const web = '  web: { agent: "systemd:nginx" } # the shop\n';
const db = '  db: { agent: postgresql, with: { address: 192.0.2.150/24 } }\n';
const app = '  app: { agent: process, with: { command: app }, restarts: 3, health: 80 }\n';
const site = `${head}${web}${app}`;

let served: ServedCluster;
afterEach(() => served.stop());

const run = (line: string) => served.run(...line.split(' '));
const shown = async () => (await run('config show')).out;
const resources = async () => plainFile(await shown()).resources;

function written(text: string): string {
  writeFileSync(join(served.directory, 'cluster.yaml'), text);
  return join(served.directory, 'cluster.yaml');
}
const apply = (text: string, ...flags: string[]) => served.run('apply', written(text), ...flags);

async function begin(text: string, ...lines: string[]) {
  served = await ServedCluster.start();
  expect((await apply(text, '--exact', '--yes')).error).toBe('');
  for (const line of lines) expect((await run(line)).error, line).toBe('');
}

async function expectQuestion(argv: readonly string[], words: string) {
  const before = await shown();
  expect(await served.run(...argv)).toMatchObject({
    exitCode: 107,
    error: expect.stringContaining(words),
  });
  expect((await runAtTerminal(served.socket(), 'no', ...argv)).asked).toContain(words);
  expect(await shown()).toBe(before);
  expect((await served.run(...argv, '--yes')).error).toBe('');
  expect(await shown()).not.toBe(before);
}

describe('a setting that a command has made', () => {
  const lines = [
    'resource set web replicate=/srv/web replicate.size=3GB',
    'resource set db with.clients=none with.without-replica=wait',
    'resource set db settings.archive_command=/bin/true settings.seq_page_cost=1.10',
    'resource set app health.timeout=2s start.timeout=90s',
    'node set alpha attributes.rack=r1',
    'defaults operations.timeout=40s',
  ];

  test('outlives the file, whatever its key, and is listed with a command that ends it', async () => {
    await begin(`${site}${db}`, ...lines);
    const before = plainFile(await shown());
    const { out, error } = await apply(`# again\n${site}${db}`);
    expect([error, plainFile(await shown())]).toEqual(['', before]);
    expect(out).toContain('unchanged: web has replicate: /srv/web; to end it');
    expect((await apply(`# again\n${site}${db}`)).out).toMatch(/^unchanged: the cluster has/m);
    const ends = [...out.matchAll(/to end it: holdfast (.*)/g)];
    expect(ends).toHaveLength(10);
    for (const [, end = ''] of ends) expect((await run(end)).error, end).toBe('');
    expect((await apply(`${site}${db}`)).out).not.toContain('to end it');
  });

  test('outlives the files of other parts, and then that of its own part', async () => {
    const shop = `part: shop\nresources:\n${app}`;
    const blog = `part: blog\nresources:\n${web}`;
    await begin('cluster: simulated\n');
    await apply(shop);
    await run('resource set app with.command=other with.user=ann');
    expect((await apply(blog)).error).toBe('');
    await expectQuestion(['apply', written(shop)], '"app has with.command"');
    expect((await resources()).app.with).toEqual({ command: 'app', user: 'ann' });
  });

  test('is no obstacle to a part that takes over its resource, with or without it', async () => {
    await begin(site, 'resource set web restarts=7', 'resource set app priority=2');
    const own = app.replace('restarts', 'priority: 2, restarts');
    expect((await apply(`part: shop\nresources:\n${web}${own}`)).error).toBe('');
    expect(await resources()).toMatchObject({ web: { restarts: 7 }, app: { priority: 2 } });
  });

  test('stays in a map of the file', async () => {
    const nested = db.replace('/24', '/24, settings: { jit: "off" }');
    await begin(`${head}${nested}`, 'resource set db settings.work_mem=8MB');
    await apply(`${head}${nested}${web}`);
    expect((await resources()).db.with.settings).toEqual({ jit: 'off', work_mem: '8MB' });
  });

  test('gets the value of the file only after a confirmation', async () => {
    await begin(site, 'resource set app restarts=5');
    await expectQuestion(['apply', written(site)], 'replaces the setting "app has restarts: 5"');
    expect((await apply(site.replace('restarts: 3', 'restarts: 4'))).error).toBe('');
  });

  test('goes with the agent or the check to which it belongs', async () => {
    await begin(site, 'resource set app with.user=ann health.timeout=2s');
    await apply(`${head}${web}  app: { agent: "systemd:app" }\n`, '--yes');
    expect((await resources()).app).toEqual({ agent: 'systemd:app' });
  });
});

describe('a script needs --yes', () => {
  test.each([
    [
      'an alert',
      `${site}alerts: { ops: { mail: [ops@example.org] } }\n`,
      site,
      'removes alert ops',
    ],
    ['an order', `${site}rules: [order: { first: app, then: web }]\n`, site, 'removes rule'],
    ['a check', site, site.replace(', health: 80', ''), '"app has health"'],
    [
      'a directory of replicate',
      site.replace('health: 80', 'replicate: [/srv/a, /srv/b]'),
      site.replace('health: 80', 'replicate: [/srv/a]'),
      'ends the replication of /srv/b',
    ],
    [
      'a parameter of a database',
      `${head}${db.replace('/24', '/24, without-replica: wait')}`,
      `${head}${db}`,
      '"db has with.without-replica"',
    ],
  ])('to remove %s', async (_, before, after, words) => {
    await begin(before);
    await expectQuestion(['apply', written(after)], words);
  });

  test('to delete a part', async () => {
    await begin(`${head}${web}`);
    await apply(`part: shop\nresources:\n${app}`);
    await expectQuestion(['config', 'delete-part', 'shop'], 'removes app');
  });

  test.each([
    ['node standby bravo', '"bravo is on standby"'],
    ['resource set web replicate=/srv/web', 'ends the replication of /srv/web'],
    ['resource create more process command=more', 'removes more'],
  ])('to roll back `%s`', async (line, words) => {
    await begin(site);
    const { configVersion } = JSON.parse((await run('config show --json')).out);
    await run(line);
    await expectQuestion(['config', 'rollback', String(configVersion)], words);
  });

  test('but not to add, change, stop, or remove an ordinary setting', async () => {
    await begin(`${head}${app}`);
    const changed = site.replace('restarts: 3, health: 80', 'health: 81, stopped: true');
    expect(await apply(changed)).toMatchObject({ exitCode: 0, error: '' });
  });
});

test('replicate is refused if a host cannot be checked', async () => {
  await begin(site);
  served.volumeCheck = () => apiError('denied', 'this needs the role admin');
  expect(await run('resource set web replicate=/srv/web')).toMatchObject({
    exitCode: 77,
    error: expect.stringContaining('could not be checked: this needs the role admin'),
  });
  expect(await shown()).toBe(site);
});

describe('after a conflict in config edit', () => {
  /** The editor waits until the colleague has finished. */
  async function editedMeanwhile(script: string, ...lines: string[]) {
    await begin(site);
    const [editor, opened, done] = ['editor', 'opened', 'done'].map((it) =>
      join(served.directory, it),
    );
    writeFileSync(
      editor,
      `#!/bin/sh\necho >${opened}\nuntil [ -e ${done} ]; do sleep 0.02; done\nsed -i '${script}' "$1"\n`,
    );
    chmodSync(editor, 0o700);
    vi.stubEnv('VISUAL', editor);
    onTestFinished(() => void vi.unstubAllEnvs());
    const edit = run('config edit');
    await vi.waitFor(() => readFileSync(opened), { timeout: 20_000 });
    for (const line of lines) await run(line);
    writeFileSync(done, '');
    const { error, exitCode } = await edit;
    expect(exitCode).toBe(75);
    const hint = /holdfast (apply -f (\S+).*)/.exec(error) ?? [];
    onTestFinished(() => rmSync(dirname(hint[2]), { recursive: true }));
    return { error, hint: hint[1] };
  }

  test('the error says what has changed, and its hint keeps the work of both', async () => {
    const lines = ['resource set app priority=2', 'node standby bravo'];
    const { error, hint } = await editedMeanwhile(
      's/restarts: 3/restarts: 4/;$ a # mine',
      ...lines,
    );
    for (const line of lines) expect(error).toContain(line);
    expect((await run(hint)).error).toBe('');
    expect(await shown()).toContain('# mine');
    expect(plainFile(await shown())).toMatchObject({
      resources: { app: { restarts: 4, priority: 2 } },
      nodes: { bravo: { standby: true } },
    });
  });

  test('a key that both have changed is named, and a later change stops the hint', async () => {
    const { error, hint } = await editedMeanwhile(
      's/restarts: 3/restarts: 4/',
      'resource set app restarts=9',
    );
    expect(error).toContain('You have also changed resources.app.restarts');
    await run('node standby bravo');
    expect((await run(hint)).exitCode).toBe(75);
    expect((await resources()).app.restarts).toBe(9);
  });
});

test('the role that may change the configuration may ask all that checks a change', async () => {
  await begin(site);
  for (const route of [
    'POST /v1/nodes/alpha/volume-check',
    'GET /v1/nodes/alpha/database-check',
    'POST /v1/nodes/alpha/lacks',
    'POST /v1/health-check',
    'POST /v1/agents/process/check',
  ]) {
    const [method, path] = route.split(' ');
    const needed = roleNeeded(method, path);
    expect(needed && includesRole('configure', needed), route).toBe(true);
  }
});

describe('an older file', () => {
  test('asks before it brings back what a command has removed', async () => {
    const text = `${head}${app.replace('restarts: 3', 'data: disposable')}`;
    await begin(text, 'resource set app data=', 'resource set app restarts=1');
    await expectQuestion(['apply', written(text)], 'brings back "app has data: disposable"');
  });

  test('asks before it lets a service leave its data', async () => {
    await begin(site.replace('restarts: 3', 'data: local'));
    await expectQuestion(['apply', written(site)], 'undoes the setting "app has data: local"');
  });
});

test('resource create gives a unit the setting that is typed in the place of a parameter', async () => {
  const line = 'resource create queue systemd:queue data=local';
  await begin(site, line, line);
  expect((await resources()).queue).toEqual({ agent: 'systemd:queue', data: 'local' });
});

test('a unit gets no first start while a member does not say what data it has', async () => {
  await begin(site);
  served.dataCheck = (node) => apiError('timeout', `${node} does not answer`);
  expect((await run('resource create queue systemd:queue')).error).toContain('does not answer');
  expect(await resources()).not.toHaveProperty('queue');
});

test('a move or restart says that a mount waits for a confirmation', async () => {
  const mount = 'device: /dev/sdb, directory: /srv, fstype: ext4';
  await begin(`${head}  disk: { agent: "ocf:heartbeat:Filesystem", with: { ${mount} } }\n`);
  await run('resource move disk bravo --wait');
  served.cluster.host(1).powerOff();
  const advice = 'holdfast fence confirm bravo';
  await expect.poll(async () => (await run('status')).out, { timeout: 30_000 }).toContain(advice);
  for (const line of ['move disk alpha', 'restart disk'])
    expect((await run(`resource ${line}`)).out).toContain(`once bravo is off: ${advice}`);
});
