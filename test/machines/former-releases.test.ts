import { basename } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { buildVersion } from '../../build/version.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { CRON_LEVEL } from '../../src/model/levels.ts';
import { acceptedKinds } from '../../src/model/security/legacy-http.ts';
import { FEATURE_LEVEL } from '../../src/model/version.ts';
import type { Host } from '../lab/host.ts';
import { FormerClients } from './former-clients.ts';
import { firstRelease, formerReleases, lastRelease, levelOf } from './former-release.ts';
import { keepLogsOfFailure } from './kept-logs.ts';
import { lengthenLease } from './longer-lease.ts';
import {
  config,
  floatingIp,
  holdfast,
  install,
  MachineCluster,
  TestPackages,
  until,
} from './machine-cluster.ts';

const labName = `former-${process.pid % 100_000}`;
const farmAddress = '10.77.0.120';
/** The feature levels that brought each. */
const since = {
  overlap: 5,
  coordination: 6,
  farms: 7,
  discovery: 7,
  tasks: 7,
  farmPorts: 23,
} as const;

const packages = new TestPackages();
let current: string;
let cluster: MachineCluster | undefined;

beforeAll(async () => {
  current = (await packages.current()).deb;
});
afterEach(async ({ task }) => {
  await keepLogsOfFailure({ task }, cluster?.lab.hosts);
  await cluster?.down();
  cluster = undefined;
});
afterAll(() => packages.remove());

/** The configuration with all that a release has. Two nodes have README's first example. */
function configOf(level: number, nodes: number): string {
  const mayOverlap = nodes === 2 && level >= since.overlap;
  const farm = `farms: { shop: { on: [alpha, beta], listen: [${farmAddress}/24:8080], to: [${floatingIp}:80] } }\n`;
  return [
    mayOverlap ? config.replace('[ip, web]', '[ip, web], overlap: allowed') : config,
    level >= since.coordination ? 'coordination: { admin-port: 8081 }\n' : '',
    level >= since.discovery ? 'discovery: {}\n' : '',
    level >= since.tasks ? 'tasks: { odd: { run: /bin/true, schedule: "0 3 */2 * 1" } }\n' : '',
    level >= since.farms ? farm : '',
  ].join('');
}

async function statusOf(host: Host): Promise<StatusReport> {
  return JSON.parse(await holdfast(host, 'status', '--json')).status;
}

/** The processes of the services. HAProxy's main process stays while it replaces its workers. */
async function services({ lab }: MachineCluster): Promise<readonly string[]> {
  const script = 'pgrep -x nginx; pgrep -x -f "sleep 54321"; pgrep -x --oldest haproxy';
  return Promise.all(lab.hosts.map(async (host) => (await host.exec(['sh', '-c', script])).stdout));
}

async function farmAnswers({ lab }: MachineCluster): Promise<boolean> {
  const argv = ['curl', '--fail', '-s', '-m', '5', `http://${farmAddress}:8080/`];
  return (await lab.execOutside(argv)).exitCode === 0;
}

describe.each(formerReleases())('a cluster of release %s', (release) => {
  test.each([3, 2])(
    'with %i nodes is upgraded by one command, and loses nothing',
    async (hosts) => {
      const level = await levelOf(release);
      const text = configOf(level, hosts);
      const system = { hosts, packages: ['haproxy'] };
      const old = await MachineCluster.up(labName, await packages.former(release), system, text);
      cluster = old;
      const host = old.running;
      if (release === firstRelease) await lengthenLease(old);
      if (level >= since.coordination) {
        const create = ['holdfast', 'tree', 'create', '/hello', 'world'];
        await until('a client can write', async () => (await host.exec(create)).exitCode === 0);
      }
      if (level >= since.farms) await until('the farm answers', () => farmAnswers(old));
      const hasPorts = level >= since.discovery;
      const clients = hasPorts
        ? await FormerClients.start(host, acceptedKinds(level).includes('host'))
        : undefined;
      const ran = await services(old);
      const history = await old.events(0);

      const file = `/srv/${basename(current)}`;
      await host.copyIn(current, file);
      const { report } = await old.observed(async () => {
        const upgrade = ['holdfast', 'cluster', 'upgrade', '--yes'];
        await host.execOrThrow([...upgrade, '--package', file, '--keep-level'], {
          timeoutMs: 600_000,
        });
        await clients?.beforeFinish();
        await until(
          'the level is raised',
          async () => (await host.exec([...upgrade, '--finish'])).exitCode === 0,
        );
      });
      await old.settled();
      expect(report.failures).toEqual({});
      expect(await services(old)).toEqual(ran);
      const { facts } = await statusOf(host);
      const version = await buildVersion();
      expect(facts.members.map((member) => member.version)).toEqual(Array(hosts).fill(version));
      expect(facts.level).toBe(FEATURE_LEVEL);
      expect((await old.events(0)).slice(0, history.length)).toMatchObject(history);
      if (level >= since.farms) expect(await farmAnswers(old)).toBe(true);
      await clients?.checkAfterUpgrade();
      const { stdout: findings } = await host.exec(['holdfast', 'doctor', '--json']);
      const hasChanged = level >= since.tasks && level < CRON_LEVEL;
      expect(findings.includes('task odd is due on fewer days'), findings).toBe(hasChanged);
      expect(findings.includes('ask the ports of a farm'), findings).toBe(
        level >= since.farms && level < since.farmPorts,
      );
      if (level >= since.coordination) {
        const get = ['holdfast', 'tree', 'get', '/hello'];
        await until('the data is there', async () => (await host.execOrThrow(get)) === 'world');
        const keyLine = (
          await host.execOrThrow(['sed', '-n', '3p', '/etc/holdfast/node.key'])
        ).trim();
        const search = ['grep', '-rqF', keyLine, '/run/holdfast/coordination'];
        await until(
          'it has a key of its own',
          async () => (await host.exec(search)).exitCode === 1,
        );
        await host.execOrThrow(['systemctl', 'restart', 'holdfast-coordination']);
        const set = ['holdfast', 'tree', 'set', '/hello', 'again'];
        await until(
          'the other servers accept it',
          async () => (await host.exec(set)).exitCode === 0,
        );
      }

      // The file from which it was made changes nothing, and the cluster survives what it survived before.
      await holdfast(host, 'apply', '-f', '/srv/cluster.yaml', '--yes', '--wait');
      expect(await services(old)).toEqual(ran);
      await clients?.checkClosed();
      if (hosts === 2 && level < since.overlap) return;
      const active = await old.activeHost();
      await old.observed(() => active.powerOff(), { notFrom: active.name });
      // The address of a farm is exclusive: one of two nodes cannot continue alone with it.
      if (hosts === 3 && level >= since.farms)
        await until('the farm answers again', () => farmAnswers(old));
    },
  );
});

test('a pair with a shared witness of the last release is upgraded, and still fails over', async () => {
  const deb = await packages.former(lastRelease);
  const text = `${config}nodes: { gamma: { role: witness } }\n`;
  const old = await MachineCluster.up(labName, deb, {}, text, 'gamma');
  cluster = old;
  const [host, , witness] = old.lab.hosts as [Host, Host, Host];
  const ran = await services(old);
  const file = `/srv/${basename(current)}`;
  await host.copyIn(current, file);
  const { report } = await old.observed(async () => {
    await holdfast(host, 'cluster', 'upgrade', '--package', file, '--yes', '--keep-level');
    await old.settled();
    await install(witness, current);
    const finish = ['holdfast', 'cluster', 'upgrade', '--finish', '--yes'];
    await until('the level is raised', async () => (await host.exec(finish)).exitCode === 0);
    await old.settled();
  });
  expect(report.failures).toEqual({});
  expect(await services(old)).toEqual(ran);
  expect((await statusOf(host)).facts.level).toBe(FEATURE_LEVEL);

  await holdfast(
    host,
    'resource',
    'create',
    'late',
    'process',
    'command=/bin/sleep 98765',
    '--wait',
  );
  const search = await witness.exec(['grep', '-Rqs', 'sleep 98765', '/var/lib/holdfast-witness/']);
  expect(search.exitCode).toBe(1);
  const active = await old.activeHost();
  await old.observed(() => active.powerOff(), { notFrom: active.name });
});
