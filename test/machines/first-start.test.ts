/** Servers that had data before the cluster knew them. The rules prefer the node that has none. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { currentPackage } from '../kernels/current-package.ts';
import type { Host } from '../lab/host.ts';
import { holdfast, MachineCluster } from './machine-cluster.ts';

let cluster: MachineCluster;
let real: Host;
let fresh: Host;
const soon = { timeout: 180_000, interval: 1000 };
const sh = (host: Host, script: string): Promise<string> => host.execOrThrow(['sh', '-ec', script]);
const dataOf = (name: string): Promise<string> => holdfast(real, 'resource', 'data', name);

beforeAll(async () => {
  const system = { hosts: 2, packages: ['redis-server', 'vsftpd'] };
  cluster = await MachineCluster.up('test-first', await currentPackage(), system);
  [real, fresh] = cluster.lab.hosts;
  for (const host of [real, fresh]) await sh(host, 'useradd -r shop; systemctl stop vsftpd');
}, 900_000);
afterAll(() => cluster?.down());

async function add(name: string, agent = `systemd:${name}`): Promise<void> {
  const rules = `rules: [{ prefer: { resource: ${name}, node: ${fresh.name} } }]`;
  await real.writeFile(
    '/srv/new.yaml',
    `resources: { ${name}: { agent: "${agent}" } }\n${rules}\n`,
  );
  await holdfast(real, 'apply', '/srv/new.yaml', '--add', '--wait');
}

async function install(name: string, settings: string, words = ''): Promise<void> {
  const unit = `[Service]\nExecStart=sh -c "exec sleep infinity" ${words}\n${settings.replaceAll(' | ', '\n')}\n`;
  for (const host of [real, fresh])
    await host.writeFile(`/etc/systemd/system/${name}.service`, unit);
}

test('the user names the node of a server whose data is in doubt', async () => {
  const fill = 'redis-cli set note $(head -c 30000 /dev/urandom | base64 -w0)';
  await sh(fresh, 'systemctl start redis-server');
  await sh(real, `systemctl start redis-server; ${fill}; systemctl stop redis-server`);

  const create = ['resource', 'create', 'db', 'systemd:redis-server'];
  const doubt = `${fresh.name} runs it with .* and ${real.name} has .*holdfast resource data db --on NODE`;
  await expect(holdfast(real, ...create)).rejects.toThrow(new RegExp(doubt, 's'));
  expect(await sh(fresh, 'redis-cli ping')).toBe('PONG\n');

  await holdfast(real, ...create, '--stopped', '--wait');
  await holdfast(real, 'resource', 'data', 'db', '--on', real.name, '--yes');
  await holdfast(real, 'resource', 'start', 'db', '--wait');
  expect(await sh(real, 'redis-cli strlen note')).toBe('40000\n');
});

test.each([
  ['state', 'User=shop | StateDirectory=state', '', '/var/lib/state', 'binlog.1'],
  ['writable', 'User=shop | ReadWritePaths=-/srv/calendars', '', '/srv/calendars', 'ann.ics'],
  ['sqlite', '', '/srv/notes/notes.db', '/srv/notes', 'notes.db'],
])(
  'a stopped server starts on the node of its old files: %s',
  async (name, settings, words, directory, file) => {
    await install(name, settings, words);
    await sh(
      real,
      `mkdir ${directory}; echo old >${directory}/${file}; chown -R shop ${directory}`,
    );
    await add(name);
    expect(await dataOf(name)).toContain(`${directory} on ${real.name}`);
    await sh(real, `systemctl is-active ${name}; chown -R root ${directory}`);
  },
);

test('the same doubt arises for a server that holdfast does not know', async () => {
  await install('queue', 'StateDirectory=queue');
  await sh(real, 'mkdir /var/lib/queue; head -c 50000 /dev/urandom >/var/lib/queue/jobs');
  await sh(fresh, 'systemctl daemon-reload; systemctl start queue');
  await expect(add('queue')).rejects.toThrow(/right data of queue in \/var\/lib\/queue/);
});

test('a program that belongs to its user is no data', async () => {
  await install('own', 'User=games', '/opt/app/main.py /opt/app');
  await sh(
    real,
    'mkdir /opt/app; touch /opt/app/main.py /opt/app/util.py; chown -R games /opt/app',
  );
  await add('own');
  await sh(fresh, 'systemctl is-active own');
  expect(await dataOf('own')).toContain('knows of no data');
});

test('an upload by FTP into a home directory is found', async () => {
  for (const host of [real, fresh])
    await sh(
      host,
      'useradd -m -s /bin/sh ann; echo ann:word | chpasswd; echo write_enable=YES >>/etc/vsftpd.conf',
    );
  await add('ftp', 'systemd:vsftpd');
  await sh(fresh, 'curl -sS -u ann:word -T /etc/services ftp://127.0.0.1/');
  await expect.poll(() => dataOf('ftp'), soon).toContain(`/home/ann on ${fresh.name}`);
});
