import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { resourceId } from '../../../src/model/ids.ts';
import type { Need } from '../../../src/model/readiness/needs.ts';
import { findLacks, type HostFacts } from '../../../src/runtime/readiness/find-lacks.ts';
import { HostListeners, isConflict } from '../../../src/runtime/readiness/listeners.ts';
import { unitTrouble } from '../../../src/runtime/readiness/unit-trouble.ts';

const units = mkdtempSync(join(tmpdir(), 'readiness-'));
writeFileSync(join(units, 'good@.service'), '[Service]\nExecStart=/bin/sh -c true\n');
symlinkSync('/dev/null', join(units, 'masked.service'));
for (const name of ['left', 'changed'])
  writeFileSync(join(units, `${name}.service`), '[Service]\nExecStart=/usr/sbin/no-such -f\n');
mkdirSync(join(units, 'changed.service.d'));
writeFileSync(
  join(units, 'changed.service.d/own.conf'),
  '[Service]\nExecStart=\nExecStart=/opt/own\n',
);
afterAll(() => rmSync(units, { recursive: true }));

const address = {
  address: '192.0.2.1',
  prefix: 24,
  isSecondary: false,
  isTentative: false,
  scope: 'global',
};
const unset = {
  lifetimeS: undefined,
  preferredS: undefined,
  broadcast: undefined,
  label: undefined,
};

const host: HostFacts = {
  devices: [
    {
      name: 'eth0',
      otherNames: [],
      isLoopback: false,
      isUp: true,
      hasCarrier: false,
      addresses: [{ ...address, ...unset }],
    },
  ],
  listeners: [
    { address: '0.0.0.0:80', holder: 'nginx.service' },
    { address: '[::1]:81', holder: 'app' },
    { address: '127.0.0.53:53', holder: undefined },
  ],
  places: {
    ocfRoot: units,
    lsbDirectory: units,
    unitDirectories: [units],
    pluginDirectories: [units],
  },
};

const resource = resourceId('web');

test.each<readonly [Need['kind'], string, RegExp | undefined]>([
  ['unit', 'good@one.service', undefined],
  ['unit', 'changed.service', undefined],
  ['unit', 'mariadb.service', /^there is no unit mariadb.service: apt-get install mariadb-server$/],
  ['unit', 'masked.service', /is masked: systemctl unmask masked.service$/],
  [
    'unit',
    'left.service',
    /^the program .usr.sbin.no-such does not exist .left.service.: correct that path in left/,
  ],
  ['agent', 'ocf:heartbeat:pgsql', /^there is no agent .*: apt-get install resource-agents$/],
  ['agent', 'check:check_http', /: apt-get install monitoring-plugins$/],
  ['program', 'sh', undefined],
  [
    'program',
    '/usr/lib/postgresql/8/bin/pg_ctl',
    /: apt-get install postgresql-8 && systemctl disable --now postgresql$/,
  ],
  ['program', '/opt/own/nginx', /: install .opt.own.nginx$/],
  ['directory', '/nowhere', /: mkdir -p .nowhere$/],
  ['disk', '/dev/no-such', /^there is no device .dev.no-such/],
  ['device', 'eth0', undefined],
  ['device', 'eth7', /^this host has no device eth7/],
  ['address', '192.0.2.9', undefined],
  ['address', '198.51.100.9', /^no network of this host contains/],
  ['port', '192.0.2.101:80', /^port 80 is in use by nginx.service, which listens at 0.0.0.0:80/],
  ['port', '*:81', /^port 81 is in use by app,/],
  ['port', '0.0.0.0:53', /^port 53 is in use by another program, which listens at 127.0.0.53:53/],
  ['port', '192.0.2.101:53', undefined],
])('the %s %s', async (kind, what, expected) => {
  const lacks = await findLacks([{ resource, kind, what }], host);
  const lines = lacks.map(({ text, fix }) => `${text}: ${fix}`);
  expect(lines).toEqual(expected === undefined ? [] : [expect.stringMatching(expected)]);
});

test('resources that lack the same are named together, each with its first lack only', async () => {
  const needs = ['a', 'b'].flatMap((name): readonly Need[] => [
    { resource: resourceId(name), kind: 'port', what: '*:80', sharedWith: ['nginx.service'] },
    { resource: resourceId(name), kind: 'program', what: 'no-such' },
    { resource: resourceId(name), kind: 'directory', what: '/nowhere' },
  ]);
  expect(await findLacks(needs, host)).toMatchObject([
    { resources: ['a', 'b'], text: 'the program no-such does not exist' },
  ]);
});

test('a program that has vanished is restored also if its package is still installed', async () => {
  const need: Need = {
    resource: resourceId('db'),
    kind: 'program',
    what: '/usr/lib/postgresql/1/bin/postgres',
  };
  expect(await findLacks([need], { ...host, wereMet: true })).toMatchObject([
    { fix: 'apt-get install --reinstall postgresql-1' },
  ]);
});

test('a socket for IPv6 only leaves the port of IPv4 free', () => {
  expect(
    ['[::]:80', '*:80', '0.0.0.0:80'].map((other) => isConflict('192.0.2.1:80', other)),
  ).toEqual([false, true, true]);
});

test('the listeners of this host are found', async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  expect((await new HostListeners().look())?.map((listener) => listener.address)).toContain(
    `127.0.0.1:${port}`,
  );
});

test('a generated unit is not missing while systemd reloads, and systemd is asked once about one that stays missing', async () => {
  let reloads = 0;
  const reload = async () => {
    reloads += 1;
    writeFileSync(join(units, 'generated.service'), '');
  };
  const ask = (unit: string) => unitTrouble(unit, [units], new Map(), reload);
  expect(await ask('generated.service')).toBeUndefined();
  for (const _ of [1, 2]) expect((await ask('gone.service'))?.text).toContain('there is no unit');
  expect(reloads).toBe(2);
});
