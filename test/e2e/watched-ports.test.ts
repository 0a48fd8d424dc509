/** Resources without `health`: the cluster warns when their ports fail, and does nothing else. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { checkedCluster } from '../../src/screen/plugin-result.ts';
import type { Host } from '../lab/host.ts';
import { follow } from '../remedies/follow.ts';
import { floatingIp, TestCluster, webConfig } from './cluster.ts';

/** Notes each connection that it accepts, as a database with `max_connect_errors` would. */
const database = `use IO::Socket::INET;
my @sockets = map { IO::Socket::INET->new(LocalAddr => $_, Listen => 50, ReuseAddr => 1) or die } qw(0.0.0.0:5432 0.0.0.0:9187 127.0.0.1:6000);
while ($sockets[0]->accept) { open my $log, '>>', '/run/accepted'; print $log "one\\n" }`;

const config = webConfig('default')
  .replace('groups:', '  db: { agent: process, with: { command: "perl /etc/db.pl" } }\ngroups:')
  .replace('[ip, web]', '[ip, db, web]');

let cluster: TestCluster;
let holder: Host;

beforeAll(async () => {
  const prepare = async (host: Host): Promise<void> => {
    await host.writeFile('/etc/db.pl', database);
    await host.execOrThrow(['nft', '-f', '-'], { input: guard('meant', 'tcp dport 9187 drop') });
  };
  cluster = await TestCluster.up({ name: `wake-p${process.pid % 100_000}`, config, prepare });
  holder = await cluster.activeHost();
});
afterAll(() => cluster?.down());

function guard(name: string, rule: string): string {
  return `table inet ${name} { chain input { type filter hook input priority 0; iif != lo ${rule}; }; }`;
}

function warnings(status: StatusReport): readonly string[] {
  return problemsOf(status).flatMap(({ code, text }) => (code === 'port-fails' ? text : []));
}

/** Every node shows it, and `check` is not green. */
async function untilWarned(pattern: RegExp): Promise<void> {
  for (const host of cluster.hosts) {
    const holds = (status: StatusReport): boolean => pattern.test(warnings(status).join());
    const status = await cluster.until(`${host.name} warns: ${pattern}`, holds, { host });
    expect(checkedCluster(status).state).toBe('WARNING');
  }
}

async function untilQuiet(): Promise<void> {
  await cluster.until('no warning', (status) => warnings(status).length === 0, { host: holder });
}

function signal(name: string, pattern: string): Promise<string> {
  return holder.execOrThrow(['sh', '-c', `kill -${name} $(pgrep -f '${pattern}')`]);
}

it('learns the ports of the resources, and no others, without a connection to a database', async () => {
  await cluster.until(
    'two ports were reached',
    ({ exposedPorts = [] }) => exposedPorts.filter(({ wasOpen }) => wasOpen).length === 2,
  );
  const status = await cluster.untilCalm();
  const ports = status.exposedPorts?.map(({ server, port, wasOpen }) => [server, port, wasOpen]);
  expect(ports).toEqual([
    ['db', 5432, true],
    ['db', 9187, false],
    ['web', 80, true],
  ]);
  expect((await holder.exec(['cat', '/run/accepted'])).stdout).toBe('');
  expect(warnings(status)).toEqual([]);
});

it('warns of an nginx that hangs and of a port that is dropped, and restarts nothing', async () => {
  const since = await cluster.lastEvent();
  await signal('STOP', '^nginx');
  await untilWarned(new RegExp(`^web on ${holder.name} does not (accept|react)`));
  await signal('CONT', '^nginx');
  await untilQuiet();
  await holder.execOrThrow(['nft', '-f', '-'], { input: guard('wrong', 'tcp dport 80 drop') });
  await untilWarned(
    /^connections from .* to web at 10.77.0.100:80 get no answer: check the firewall/,
  );
  await holder.execOrThrow(['nft', 'delete table inet wrong']);
  await untilQuiet();
  expect(await cluster.events(holder, since)).toEqual([]);
});

it('finds a database that hangs by a client in its queue', async () => {
  await signal('STOP', '^perl /etc/db');
  await cluster.lab.execOutside(['bash', '-c', `echo >/dev/tcp/${floatingIp}/5432`]);
  await untilWarned(/^db on \w+ does not accept the connections that wait at 10.77.0.100:5432/);
  await follow(holder, { code: 'port-fails', proposes: 'holdfast resource restart db' });
});

it('finds a port that the next holder refuses, and stops when that is intended', async () => {
  await cluster.untilCalm();
  holder = cluster.hosts.find((host) => host !== holder) ?? expect.fail('no other host');
  await holder.execOrThrow(['nft', '-f', '-'], { input: guard('wrong', 'tcp dport 5432 reject') });
  await cluster.post('/v1/resources/site/move', { to: holder.name });
  await untilWarned(/refuses connections from .* to db at 10.77.0.100:5432/);
  await follow(holder, { code: 'port-fails', proposes: 'holdfast resource set db health=off' });
  expect((await holder.exec(['cat', '/run/accepted'])).stdout).toBe('');
});

it('ends with the line that doctor proposes', async () => {
  await follow(holder, {
    doctor: /web listens at 10.77.0.100:80 and has no health check/,
    proposes: 'holdfast resource set web health=80',
  });
  const status = await cluster.untilCalm();
  expect(status.exposedPorts).toBeUndefined();
  expect(problemsOf(status).filter(({ severity }) => severity !== 'note')).toEqual([]);
});
