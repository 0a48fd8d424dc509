import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../lab/host.ts';
import { nodePath } from '../lab/project.ts';
import { follow } from '../remedies/follow.ts';
import { holdfast, TestCluster } from './cluster.ts';
import { builtPrograms } from './programs.ts';

const first = 'Tr0ub4dor&3 höret';
const second = 'correct-horse-battery';
const file = '/etc/holdfast/secrets/db';
const patience = { timeout: 60_000 };

/** Writes the password that it gets into a file, and fails with it in its message while /run/chatty exists. */
const agent = `#!/bin/sh
if [ "$1" = start ]; then printf %s "$OCF_RESKEY_fake" > /run/password; fi
if [ "$1" = monitor ] && [ -e /run/chatty ]; then
  rm /run/chatty; echo "ocf-exit-reason:login with $OCF_RESKEY_fake failed" >&2; exit 1
fi
exec /usr/lib/ocf/resource.d/heartbeat/Dummy "$@"
`;
const config = `cluster: lab
resources:
  db: { agent: "ocf:lab:Login", with: { fake: "secret://db" }, monitor: { every: 1s } }
`;

async function prepare(host: Host): Promise<void> {
  const directory = '/usr/lib/ocf/resource.d/lab';
  await host.execOrThrow(['mkdir', '-p', directory]);
  await host.writeFile(`${directory}/Login`, agent);
  await host.execOrThrow(['chmod', '755', `${directory}/Login`]);
}

describe('secrets', { timeout: 180_000 }, () => {
  let cluster: TestCluster;
  const on = (name: string, ...argv: readonly string[]): Promise<string> =>
    holdfast(cluster.host(name), argv);
  const read = async (name: string, path: string = file): Promise<string> =>
    (await cluster.host(name).exec(['cat', path])).stdout;
  const set = (name: string, value: string): Promise<string> =>
    holdfast(cluster.host(name), ['secret', 'set', 'db'], { input: `${value}\r\n` });

  beforeAll(async () => {
    cluster = await TestCluster.up({ name: 'secrets', config: 'cluster: lab\n', prepare });
  }, 180_000);
  afterAll(async () => cluster?.down());

  it('are named by `status` while they are missing, and then are on all nodes', async () => {
    await cluster.configure(config.replace('monitor:', 'stopped: true, monitor:'));
    const text = /the secret db is not set, and is needed by db\n +holdfast secret set db/;
    expect(await on('alpha', 'status', '--all')).toMatch(text);
    await follow(cluster.host('beta'), {
      code: 'secret-missing',
      proposes: 'holdfast secret set db',
      answer: first,
    });
    expect(await read('beta')).toBe(first);
    expect(await set('beta', first)).toBe('the secret db is on all nodes\n');
    for (const { name } of cluster.running) expect(await read(name)).toBe(`${first}\r\n`);
    expect(await cluster.host('gamma').execOrThrow(['stat', '-c', '%a', file])).toBe('600\n');
    expect(await on('alpha', 'status', '--all')).not.toContain('secret');
    expect(await on('gamma', 'secret', 'list')).toMatch(/db +\d{4}-\d\d-\d\d +- +db/);
  });

  it('reach the agent, and are not in log, backup, audit, journal, report or events', async () => {
    await on('alpha', 'resource', 'start', 'db', '--wait');
    const host = await cluster.activeHost('db');
    expect(await read(host.name, '/run/password')).toBe(first);
    await host.writeFile('/run/chatty', '');
    await expect.poll(() => on('alpha', 'events'), patience).toContain('login with *** failed');
    await on(host.name, 'backup', 'create', '/var/tmp/backup');
    await on(host.name, 'report', '--out=/tmp/report.tar.gz');
    await host.execOrThrow(['tar', '-xzf', '/tmp/report.tar.gz', '-C', '/var/tmp']);
    const traced = ['resource', 'debug', 'db', 'monitor', '--trace'];
    const shown = [await on(host.name, 'audit'), await on(host.name, ...traced)];
    expect(shown[0]).toContain('set the secret db');
    for (const text of shown) expect(text).not.toContain(first);
    for (const each of cluster.running) {
      const places = ['/var/lib/holdfast', '/run/holdfast', '/var/tmp', '/etc/holdfast'];
      const found = await each.execOrThrow(['grep', '-rlaF', '-D', 'skip', first, ...places]);
      expect(found.replaceAll(/^\/etc\/holdfast\/secrets\/.*\n/gm, '')).toBe('');
      expect(each.unitLog('holdfast')).not.toContain(first);
    }
  });

  it('keep their bytes, and a binary one is no password', async () => {
    const alpha = cluster.host('alpha');
    await alpha.execOrThrow(['sh', '-c', 'head -c 32768 /dev/urandom > /run/store']);
    const cli = [nodePath, join(await builtPrograms(), 'cli.js')];
    await alpha.execOrThrow(['sh', '-c', '"$@" secret set store < /run/store', 'sh', ...cli]);
    const sumOf = async (host: Host, path: string): Promise<string> =>
      (await host.execOrThrow(['sha256sum', path])).slice(0, 64);
    for (const host of cluster.running) {
      expect(await sumOf(host, `${dirname(file)}/store`)).toBe(await sumOf(alpha, '/run/store'));
    }
    await on('alpha', 'resource', 'set', 'db', 'with.fake=secret://store');
    await expect.poll(() => on('alpha', 'events'), patience).toContain('store is not text');
    await on('alpha', 'resource', 'set', 'db', 'with.fake=secret://db');
    await on('alpha', 'resource', 'cleanup', 'db', '--wait');
    await on('alpha', 'secret', 'remove', 'store');
  });

  it('are stored by the import of Compose, which replaces none', async () => {
    const alpha = cluster.host('alpha');
    const compose = (password: string): string => `name: shop
services: { app: { image: "a:1", environment: [DBPASS=${password}], secrets: [key] } }
secrets: { key: { file: /run/key } }
`;
    await alpha.writeFile('/run/key', 'one\ntwo\n');
    for (const password of [first, second]) {
      const words = ['import', 'compose', '-', '--store-secrets', '--json'];
      const printed = await holdfast(alpha, words, { input: compose(password.slice(0, 9)) });
      expect(printed).not.toMatch(/Tr0ub4dor|correct|secret set/);
    }
    const stored = ['shop-dbpass', 'shop-key'].map((name) =>
      read('gamma', join(dirname(file), name)),
    );
    expect(await Promise.all(stored)).toEqual(['Tr0ub4dor', 'one\ntwo\n']);
    for (const name of ['shop-dbpass', 'shop-key']) await on('alpha', 'secret', 'remove', name);
  });

  it('cannot be removed while they are used', async () => {
    await expect(on('alpha', 'secret', 'remove', 'db')).rejects.toThrow('is used by db');
  });

  it('reach a node that was off, and one that joins', async () => {
    const gamma = cluster.host('gamma');
    await gamma.powerOff();
    await cluster.until('gamma is down', ({ facts }) => facts.members[2]?.presence === 'down');
    expect(await set('alpha', second)).toContain('gamma will get it later');
    await gamma.powerOn();
    await expect.poll(() => read('gamma'), patience).toBe(`${second}\r\n`);
    await expect.poll(() => gamma.execOrThrow(['ls', '-A', dirname(file)])).toMatch(/^\S+\ndb\n$/);
    await on('gamma', 'leave', '--wait');
    await gamma.stopUnit('holdfast');
    await on('alpha', 'node', 'remove', 'gamma', '--yes');
    await gamma.execOrThrow([
      'sh',
      '-c',
      'rm -rf /etc/holdfast/* /var/lib/holdfast/* /run/holdfast/*',
    ]);
    await cluster.join(gamma, cluster.host('alpha'));
    await expect.poll(() => read('gamma'), patience).toBe(`${second}\r\n`);
  });

  it('leave all nodes when they are removed, and a restore names them', async () => {
    await on('alpha', 'backup', 'create', '/tmp/backup');
    await on('alpha', 'resource', 'delete', 'db', '--yes', '--wait');
    await on('alpha', 'secret', 'remove', 'db');
    for (const host of cluster.running) {
      await expect.poll(() => host.execOrThrow(['ls', '-A', dirname(file)]), patience).toBe('');
    }
    const restore = [nodePath, join(await builtPrograms(), 'cli.js'), 'backup', 'restore'];
    const { stderr } = await cluster.host('alpha').exec([...restore, '/tmp/backup', '--yes']);
    expect(stderr).toContain(
      'the secret db is not set, and is needed by db: holdfast secret set db',
    );
  });
});
