import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { levelOfVersion } from '../../src/model/former-levels.ts';
import { KEPT_EVENTS_LEVEL } from '../../src/model/levels.ts';
import { FEATURE_LEVEL } from '../../src/model/version.ts';
import type { Host } from '../lab/host.ts';
import { lastRelease, levelOf } from './former-release.ts';
import { keepLogsOfFailure } from './kept-logs.ts';
import {
  config,
  floatingIp,
  holdfast,
  MachineCluster,
  TestPackages,
  until,
} from './machine-cluster.ts';

const farmIp = '10.77.0.120';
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

const pair = config
  .replace('[ip, web]', '[ip, web], overlap: allowed, warm-standby: true')
  .replace('"systemd:nginx"', '"systemd:nginx", health: http');
const three = `${config}coordination: {}
discovery: {}
tasks: { nightly: { run: /bin/true, schedule: "0 3 * * *" } }
farms: { shop: { on: [alpha, beta], listen: [${farmIp}/24:8080], to: [${floatingIp}:80] } }
`;

async function services({ lab }: MachineCluster): Promise<readonly string[]> {
  const script = 'pgrep -x nginx; pgrep -x -f "sleep 54321"; pgrep -x --oldest haproxy';
  return Promise.all(lab.hosts.map(async (host) => (await host.exec(['sh', '-c', script])).stdout));
}

const upgrade = (host: Host, ...words: readonly string[]) =>
  host.exec(['holdfast', 'cluster', 'upgrade', ...words, '--yes'], { timeoutMs: 600_000 });

async function succeeds(host: Host, ...words: readonly string[]): Promise<void> {
  const { exitCode, stdout, stderr } = await upgrade(host, ...words);
  expect(exitCode, stdout + stderr).toBe(0);
}

async function toCurrent(host: Host): Promise<void> {
  await succeeds(host, '--package', '/srv/current.deb', '--keep-level');
  await succeeds(host, '--finish');
}

describe.each([
  ['f8e31fba', 3, three],
  ['f8e31fba', 2, pair],
  [lastRelease, 3, three],
])('a cluster of release %s with %i nodes', { timeout: 900_000 }, (release, hosts, text) => {
  test('is upgraded, finished and taken back while its clients notice nothing', async () => {
    const former = await packages.former(release);
    const level = await levelOf(release);
    const site = await MachineCluster.up(
      'test-back',
      former,
      { hosts, packages: ['haproxy'] },
      text,
    );
    cluster = site;
    const host = site.running;
    const facts = async () => JSON.parse(await holdfast(host, 'status', '--json')).status.facts;
    const [{ version }] = (await facts()).members;
    expect(levelOfVersion(version)).toBe(level);
    await host.copyIn(former, '/srv/former.deb');
    await host.copyIn(current, '/srv/current.deb');
    await toCurrent(host);
    await site.settled();
    expect((await facts()).level).toBe(FEATURE_LEVEL);

    // The new release leaves its traces: a restart, a move, a secret, and a service that fails.
    const other = site.lab.hosts.find((it) => it.name !== host.name) as Host;
    await holdfast(host, 'resource', 'restart', 'job', '--wait');
    await holdfast(host, 'resource', 'move', 'site', other.name, '--wait');
    await holdfast(host, 'resource', 'move', 'site', host.name, '--wait');
    await host.execOrThrow(['sh', '-c', 'printf swordfish | holdfast secret set word']);
    if (hosts === 3) await holdfast(host, 'tree', 'create', '/hello', 'world');
    await holdfast(host, 'resource', 'create', 'broken', 'process', 'command=/bin/false');
    const ran = await services(site);
    const written = await holdfast(host, 'config', 'show');

    const { report } = await site.observed(async () => {
      const refused = await upgrade(host, '--package', '/srv/former.deb');
      expect(refused.exitCode).toBe(107);
      expect(refused.stderr).toContain(`first: holdfast cluster upgrade --level ${level}`);
      const apt = 'apt-get install -y -oDPkg::Lock::Timeout=120 --allow-downgrades /srv/former.deb';
      const byApt = await host.exec(apt.split(' '));
      expect(byApt.exitCode).not.toBe(0);
      expect(byApt.stderr).toContain(`which has feature level ${FEATURE_LEVEL}`);

      if (level < 20) {
        await holdfast(host, 'resource', 'set', 'site', 'drain=5s');
        const { stderr } = await upgrade(host, '--level', String(level));
        expect(stderr).toContain('lacks these settings: groups.site.drain (line');
        await host.writeFile('/srv/written.yaml', written);
        await holdfast(host, 'apply', '-f', '/srv/written.yaml', '--exact', '--yes');
      }
      await succeeds(host, '--level', String(level), '--dry-run');
      expect((await facts()).level).toBe(FEATURE_LEVEL);
      await succeeds(host, '--level', String(level));
      await succeeds(host, '--package', '/srv/former.deb');
    });
    expect(report.failures).toEqual({});
    expect(await services(site)).toEqual(ran);
    expect(await facts()).toMatchObject({ level, members: Array(hosts).fill({ version }) });
    expect(await holdfast(host, 'config', 'show')).toBe(written);
    for (const each of site.lab.hosts)
      expect(
        await each.execOrThrow(['grep', '-rl', 'swordfish', '/etc/holdfast/secrets']),
      ).not.toBe('');
    expect(await holdfast(host, 'secret', 'list')).toContain('word');
    if (hosts === 3) expect(await holdfast(host, 'tree', 'get', '/hello')).toBe('world');

    const hasPast = (await holdfast(other, 'events', '--json', '--lines=1000')).includes(
      'level-raised',
    );
    expect(hasPast).toBe(level >= KEPT_EVENTS_LEVEL);

    // The former release shows its screens, fails over, and is upgraded again.
    await holdfast(host, 'resource', 'delete', 'broken', '--yes');
    await site.settled();
    for (const words of ['events', 'why web', 'timeline web', 'status --all', 'config history'])
      await holdfast(other, ...words.split(' '));
    await site.observed(() => host.powerOff(), { notFrom: host.name });
    await host.powerOn();
    await until('it is back', async () => (await holdfast(host, 'wait')) !== '');
    await site.settled();
    await toCurrent(host);
    await site.settled();
    expect((await facts()).level).toBe(FEATURE_LEVEL);
  });
});
