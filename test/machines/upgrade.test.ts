import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { keepLogsOfFailure } from './kept-logs.ts';
import { lengthenLease } from './longer-lease.ts';
import { config, holdfast, MachineCluster, TestPackages, until } from './machine-cluster.ts';

const newVersion = '99.0.0';

interface Upgraded {
  readonly upgraded: readonly string[];
  readonly left: readonly string[];
  readonly version: string;
}

describe('the upgrade of a whole cluster by one command', { timeout: 600_000 }, () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;
  let former: string;
  let newer: string;

  beforeAll(async () => {
    former = await packages.former();
    const { deb: current } = await packages.current();
    newer = await packages.withVersion(current, newVersion);
    cluster = await MachineCluster.up('test-upgrade', former);
    await lengthenLease(cluster);
    for (const host of cluster.lab.hosts) await host.copyIn(newer, '/srv/newer.deb');
    await cluster.lab.hosts[0]?.copyIn(former, '/srv/former.deb');
    await cluster.lab.hosts[0]?.copyIn(current, '/srv/current.deb');
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });
  beforeEach(() => cluster.settled());
  afterEach(({ task }) => keepLogsOfFailure({ task }, cluster.lab.hosts));

  /** The processes that must not notice. */
  async function services(): Promise<readonly string[]> {
    const argv = ['pgrep', '-f', 'nginx: |sleep 54321'];
    return Promise.all(cluster.lab.hosts.map(async (host) => (await host.exec(argv)).stdout));
  }

  /** Complaints of systemd about the unit in which a package is installed. */
  async function complaints(): Promise<readonly string[]> {
    const argv = ['journalctl', '--quiet', '-o', 'cat', '--grep=holdfast-upgrade.*escape'];
    return Promise.all(cluster.lab.hosts.map(async (host) => (await host.exec(argv)).stdout));
  }

  async function versions(): Promise<readonly string[]> {
    const text = await holdfast(cluster.running, 'status', '--json');
    const { status } = JSON.parse(text) as {
      readonly status: { readonly facts: { readonly members: readonly { version: string }[] } };
    };
    return status.facts.members.map(({ version }) => version);
  }

  async function upgrade(host: Host, file: string, ...more: string[]): Promise<Upgraded> {
    const argv = ['cluster', 'upgrade', '--package', file, '--yes', '--json', ...more];
    return JSON.parse(await holdfast(host, ...argv)) as Upgraded;
  }

  test('pauses where that was asked for, goes on, and no service notices any of it', async () => {
    const [host] = cluster.lab.hosts;
    if (host === undefined) throw new Error('no host');
    const leader = JSON.parse(await holdfast(host, 'cluster', 'status', '--json')).leader as string;
    const ran = await services();
    const { report } = await cluster.observed(async () => {
      const first = await upgrade(host, '/srv/newer.deb', '--pause-after', '1', '--keep-level');
      expect(first.upgraded).toHaveLength(1);
      expect((await versions()).filter((version) => version === newVersion)).toHaveLength(1);
      const rest = await upgrade(host, '/srv/newer.deb', '--keep-level');
      expect(rest.upgraded).toHaveLength(2);
      expect(rest.upgraded.at(-1)).toBe(leader);
    });
    expect(report.failures).toEqual({});
    expect(await services()).toEqual(ran);
    expect(await versions()).toEqual([newVersion, newVersion, newVersion]);
    const installed = await Promise.all(
      cluster.lab.hosts.map((each) => each.execOrThrow(['dpkg-query', '-W', 'holdfast'])),
    );
    expect(installed.every((line) => line.includes(newVersion))).toBe(true);
    await holdfast(host, 'set', 'detect.min=', '--wait');
  });

  test('refuses a version that cannot read the log, and so does apt', async () => {
    const [host] = cluster.lab.hosts;
    if (host === undefined) throw new Error('no host');
    for (const argv of [
      ['holdfast', 'cluster', 'upgrade', '--package', '/srv/former.deb', '--yes'],
      [
        'apt-get',
        'install',
        '-y',
        // The apt-get of the upgrade may still run triggers after the node has the new version.
        '-oDPkg::Lock::Timeout=120',
        '--allow-downgrades',
        '--no-install-recommends',
        '/srv/former.deb',
      ],
    ]) {
      const { exitCode, stderr } = await host.exec(argv);
      expect(stderr).toMatch(/0\.1\.0\S* cannot read the log/);
      expect(exitCode).not.toBe(0);
    }
    expect(await host.execOrThrow(['dpkg-query', '-W', 'holdfast'])).toContain(newVersion);
  });

  test('a version that dpkg installs all the same does not start, and the newer one continues', async () => {
    const [host] = cluster.lab.hosts;
    if (host === undefined) throw new Error('no host');
    const { stderr } = await host.exec(['dpkg', '-i', '/srv/former.deb']);
    expect(stderr).toContain('install the newer one again, then: systemctl start holdfast');
    const journal = ['journalctl', '-u', 'holdfast', '--grep=format 2.*install the version'];
    await until('it refuses the log', async () => (await host.exec(journal)).exitCode === 0);
    const failed = ['systemctl', 'is-failed', 'holdfast'];
    await until('it has ended', async () => (await host.exec(failed)).exitCode === 0);
    await host.execOrThrow(['sh', '-c', 'dpkg -i /srv/newer.deb && systemctl start holdfast']);
    await cluster.settled();
    expect(await versions()).toEqual([newVersion, newVersion, newVersion]);
  });

  test('goes back while the feature level was not raised, and changes nothing the second time', async () => {
    const [host] = cluster.lab.hosts;
    if (host === undefined) throw new Error('no host');
    const ran = await services();
    const complained = await complaints();
    const back = await upgrade(host, '/srv/current.deb', '--keep-level');
    expect(back.upgraded).toHaveLength(3);
    expect(await services()).toEqual(ran);
    expect(await complaints()).toEqual(complained);
    const again = await upgrade(host, '/srv/current.deb', '--keep-level');
    expect(again.upgraded).toEqual([]);
  });

  test('does not begin while a voter is lost, and says so', async () => {
    const [host, , other] = cluster.lab.hosts;
    if (host === undefined || other === undefined) throw new Error('no host');
    await other.powerOff();
    await until('it is lost', async () => {
      const text = await holdfast(host, 'status', '--json');
      return /"presence": "(down|lost)"/.test(text);
    });
    const argv = ['holdfast', 'cluster', 'upgrade', '--package', '/srv/newer.deb', '--yes'];
    const { exitCode, stderr } = await host.exec(argv);
    expect(exitCode).toBe(107);
    expect(stderr).toContain(`${other.name} is down`);
    expect(await versions()).not.toContain(newVersion);
    await other.powerOn();
  });

  test('makes the coordination service available, which starts on each node when it is configured', async () => {
    const [host] = cluster.lab.hosts;
    if (host === undefined) throw new Error('no host');
    const ran = await services();
    expect((await upgrade(host, '/srv/newer.deb')).upgraded).toHaveLength(3);
    await host.writeFile('/srv/cluster.yaml', `${config}coordination: {}\n`);
    await holdfast(host, 'apply', '-f', '/srv/cluster.yaml', '--yes', '--wait');
    const create = ['holdfast', 'tree', 'create', '/hello', 'world'];
    await until('a client can write', async () => (await host.exec(create)).exitCode === 0);
    for (const each of cluster.lab.hosts) {
      const get = ['holdfast', 'tree', 'get', '/hello'];
      await until('it has the data', async () => (await each.execOrThrow(get)) === 'world');
    }
    expect(await services()).toEqual(ran);
  });
});
