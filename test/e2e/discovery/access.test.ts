import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { servingNodes } from '../../../src/features/coordination/problems.ts';
import type { Host } from '../../lab/host.ts';
import { nodePath, projectRoot } from '../../lab/project.ts';
import { agentUnit, holdfast, TestCluster } from '../cluster.ts';
import { builtPrograms } from '../programs.ts';
import { serviceUnit, startService } from '../service-unit.ts';
import { exampleHosts, withLabAddresses } from '../services/example.ts';

const page = withLabAddresses(readFileSync(join(projectRoot, 'docs/applications/etcd.md'), 'utf8'));
const guide = page.slice(0, page.indexOf('## Access'));
const [openssl = '', users = '', patroniFile = '', health = ''] =
  guide.match(/(?<=\n\n)(?: {4}.*\n)+/g) ?? [];
/** The file of the guide. alpha alone has a server, so the other nodes must prove their rights there. */
const config = (/```yaml\n(.*?)```/s.exec(guide)?.[1] ?? '').replace(
  'coordination:\n',
  '$&  nodes: [alpha]\n',
);
const withoutTls = config.replace(/ *tls:.*\n/, '');
const certificate = '/etc/ssl/etcd.pem';
const key = '/etc/holdfast/etcd.key';
const token = 'f3a9c1d27be04856';

let cluster: TestCluster;
let alpha: Host;
let bravo: Host;

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: 'port-access',
    hosts: exampleHosts,
    config: 'cluster: shop\n',
    async prepare(host): Promise<void> {
      await host.execOrThrow([
        'sh',
        '-ec',
        'groupadd -f holdfast-register; useradd guest; useradd -G holdfast-register member',
      ]);
    },
  });
  [alpha, bravo] = [cluster.host('alpha'), cluster.host('bravo')];
  await alpha.execOrThrow(['sh', '-ec', openssl]);
  const agent = await agentUnit();
  const coordination = await serviceUnit('coordination');
  for (const host of cluster.hosts) {
    for (const file of host === alpha ? [] : [certificate, key]) {
      await host.writeFile(file, await alpha.readFile(file));
    }
    await host.execOrThrow([
      'sh',
      '-ec',
      `${users}\numask 077; echo ${token} register > /etc/tokens`,
    ]);
    await startService(host, 'discovery', [agent, coordination]);
    await host.startUnit(coordination);
  }
  await cluster.configure(config);
  await cluster.until('the server serves', (status) => servingNodes(status).length === 1);
}, 300_000);
afterAll(() => cluster?.down());

/** Both outputs of a program, also if it fails. */
async function run(host: Host, user: string, ...argv: readonly string[]): Promise<string> {
  const as = ['setpriv', `--reuid=${user}`, `--regid=${user}`, '--init-groups'];
  const { stdout, stderr } = await host.exec([...as, ...argv], { timeoutMs: 100_000 });
  return `${stdout}${stderr}`.trim();
}

/** The last line, which is the exception if there is one. */
async function python(host: Host, user: string, code: string): Promise<string> {
  return (
    (await run(host, user, '/usr/bin/python3', '-c', `import logging; logging.disable()\n${code}`))
      .split('\n')
      .at(-1) ?? ''
  );
}

const connect = (server: string): string =>
  `from kazoo.client import KazooClient\nzk = KazooClient('${server}'); zk.start()\n`;

function kazoo(host: Host, user: string, expression: string): Promise<string> {
  const server = host === alpha ? '127.0.0.1' : alpha.address(0);
  return python(host, user, `${connect(server)}print(${expression})`);
}

function consul(user: string, expression: string, more = ''): Promise<string> {
  return python(bravo, user, `import consul\nc = consul.Consul(${more})\nprint(${expression})`);
}

function patronictl(...words: readonly string[]): Promise<string> {
  return run(bravo, 'guest', 'patronictl', '-c', '/etc/patroni.yml', ...words);
}

async function command(host: Host, user: string, line: string): Promise<string> {
  return await run(host, user, nodePath, join(await builtPrograms(), 'cli.js'), ...line.split(' '));
}

describe('the ports for clients', { timeout: 180_000 }, () => {
  it('serve Patroni as in the guide for etcd, and hide its keys from clients of ZooKeeper', async () => {
    const [ask = '', answer] = health.trim().slice(2).split(/\n */);
    await expect.poll(async () => (await bravo.exec(['sh', '-c', ask])).stdout).toBe(answer);
    await bravo.writeFile(
      '/etc/patroni.yml',
      `scope: shop\n${patroniFile.replaceAll(/^ {4}/gm, '')}`,
    );
    const dcs = `import yaml\nfrom patroni.dcs import get_dcs\ndcs = get_dcs({**yaml.safe_load(open('/etc/patroni.yml')), 'name': 'bravo', 'ttl': 30, 'retry_timeout': 10})\n`;
    const write = `${dcs}print(bool(dcs.set_config_value('{"ttl": 77}')))`;
    expect(await python(bravo, 'guest', write)).toBe('True');
    expect(await patronictl('show-config')).toContain('ttl: 77');

    for (const [host, user] of [
      [bravo, 'root'],
      [alpha, 'guest'],
      [alpha, 'member'],
    ] as const) {
      expect(await kazoo(host, user, "zk.get_children('/etcd')")).toContain('NoAuthError');
      expect(await kazoo(host, user, "zk.create('/etcd/mine')")).toContain('NoAuthError');
    }
    expect(await command(bravo, 'root', 'tree ls / --recursive')).toContain('/etcd/');
    expect(await command(bravo, 'member', 'tree ls /etcd')).toContain('only root may');
  });

  it('let only root and the group write on a node, and other machines only read', async () => {
    expect(await kazoo(alpha, 'member', "zk.create('/app', b'a')")).toBe('/app');
    for (const [host, user] of [
      [bravo, 'root'],
      [alpha, 'guest'],
    ] as const) {
      expect(await kazoo(host, user, "zk.get('/app')[0]")).toBe("b'a'");
      expect(await kazoo(host, user, "zk.delete('/app')")).toContain('NoAuthError');
    }
    expect(alpha.unitLog('holdfast-coordination')).toContain('"remote-writes: true"');
    expect(await kazoo(bravo, 'root', "zk.add_auth('digest', 'ann:word')")).toContain('AuthFailed');

    expect(await consul('member', "c.kv.put('shop/colour', 'red')")).toBe('True');
    expect(await consul('guest', "c.kv.get('shop/colour')[1]['Value']")).toBe("b'red'");
    expect(await consul('guest', "c.kv.put('shop/colour', 'blue')")).toContain('usermod');
    expect(await consul('guest', "c.agent.service.register('cart')")).toContain('usermod');
    expect(await command(bravo, 'guest', 'service register cart --port 9000')).toContain('usermod');
    expect(await command(bravo, 'member', 'service register cart --port 9000')).toMatch(
      /is registered/,
    );
    expect(await kazoo(alpha, 'guest', "zk.get_children('/consul/kv')")).toContain('NoAuthError');
    const watches = "zk.command(b'wchp').split()";
    expect(await kazoo(alpha, 'guest', watches)).toBe('[]');
  });

  it('give locks to the group on every node, and to a machine with a copy of the key', async () => {
    const lock = 'lock backup -- echo held';
    for (const host of [alpha, bravo]) expect(await command(host, 'member', lock)).toBe('held');
    expect(await command(alpha, 'guest', lock)).toContain('usermod -aG holdfast-register');
    expect(await kazoo(bravo, 'root', "zk.get_children('/holdfast-locks')")).toContain(
      'NoAuthError',
    );
    await bravo.writeFile(
      '/etc/copy.key',
      await alpha.readFile('/run/holdfast/coordination/register.key'),
    );
    const flags = `--server ${alpha.address(0)} --auth-file /etc/copy.key --`;
    expect(await command(bravo, 'guest', lock.replace('--', flags))).toBe('held');
  });

  it('take tokens and passwords of other machines only with TLS', async () => {
    const more = `  listen: [net0]\n  tokens: /etc/tokens\n  tls: { certificate: ${certificate}, key: ${key} }\n`;
    await cluster.configure(`${withoutTls}${more}`);
    const put = (how: string): Promise<string> =>
      consul('guest', "c.kv.put('a', 'b')", `'${alpha.address(0)}', token='${token}', ${how}`);
    await expect.poll(() => put(`port=8501, scheme='https', verify='${certificate}'`)).toBe('True');
    const anonymous = consul('guest', "c.kv.get('a')", `'${alpha.address(0)}'`);
    expect(await anonymous).toContain('is not open for keys');
    expect(await put('port=8500')).toContain('without TLS');
    const login = ['-d', '{"name":"patroni","password":"PASSWORD"}'];
    const logIn = (address: string): Promise<string> =>
      run(alpha, 'guest', 'curl', '-s', ...login, `http://${address}:2379/v3/auth/authenticate`);
    expect(await logIn(alpha.address(0))).toContain('without TLS');
    expect(await logIn('127.0.0.1')).toContain('"token"');
  });

  it('keep all clients while the feature level rises, after the advice was followed', async () => {
    await cluster.configure(withoutTls);
    await holdfast(alpha, ['cluster', 'upgrade', '--level', '29', '--yes']);
    await expect.poll(() => kazoo(bravo, 'guest', "bool(zk.exists('/etcd'))")).toBe('True');
    const text = (await bravo.readFile('/etc/patroni.yml')).replace(/ *protocol:.*\n/, '');
    await bravo.writeFile('/etc/patroni.yml', text);
    await expect.poll(() => patronictl('show-config')).toContain('ttl: 77');
    const until =
      "import os, time\nopen(f'/tmp/begun-{os.getpid()}', 'w')\nprint('begun')\nwhile not os.path.exists('/run/enough'):";
    const writers = (
      [
        [alpha, `${connect('127.0.0.1')}${until} zk.set('/app', b'x'); time.sleep(0.02)`],
        [bravo, `${connect(alpha.address(0))}${until} zk.set('/app', b'y'); time.sleep(0.02)`],
        [
          bravo,
          `import consul\nc = consul.Consul()\n${until} assert c.kv.put('a', 'c'); time.sleep(0.02)`,
        ],
      ] as const
    ).map(([host, code]) => python(host, 'guest', code));
    await bravo.writeFile(
      '/etc/hold',
      'touch /tmp/begun-lock; until [ -e /run/enough ]; do sleep 0.1; done; echo held',
    );
    const holder = command(bravo, 'member', 'lock long --ttl 10s -- sh /etc/hold');
    const begun = (host: Host): Promise<string> =>
      run(host, 'root', 'sh', '-c', 'ls /tmp/begun-* | wc -l');
    await expect.poll(() => Promise.all([alpha, bravo].map(begun))).toEqual(['1', '3']);

    for (const host of [alpha, bravo]) {
      await host.execOrThrow(['usermod', '-aG', 'holdfast-register', 'guest']);
    }
    await holdfast(bravo, ['set', 'coordination.remote-writes=true']);
    await holdfast(bravo, ['set', 'discovery.clear-text-passwords=true']);
    await holdfast(bravo, ['set', 'discovery.listen-for.keys=["net0","net1"]']);
    await holdfast(alpha, ['cluster', 'upgrade', '--finish', '--yes']);
    await expect.poll(() => kazoo(bravo, 'guest', "zk.exists('/etcd')")).toContain('NoAuthError');
    expect(await patronictl('show-config')).toContain('ttl: 77');
    for (const host of [alpha, bravo]) await host.writeFile('/run/enough', '');
    expect(await Promise.all([...writers, holder])).toEqual(['begun', 'begun', 'begun', 'held']);
  });
});
