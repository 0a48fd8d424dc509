/**
 * README's commands with the real package. A client outside judges each step. The time limits only bound what
 * hangs; the benchmarks measure.
 */

import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { FEATURE_LEVEL } from '../../src/model/version.ts';
import { runOrThrow } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';
import { startKeepalived } from './former-managers.ts';
import { lastRelease } from './former-release.ts';
import { holdfast, TestPackages } from './machine-cluster.ts';
import { ReadmeReader, type ReadmeSystem } from './readme-reader.ts';
import { headings } from './readme-section.ts';

const soon = { timeout: 90_000, interval: 500 };
/** An address that is no longer renewed ends within two seconds. */
const aftermathMs = 3000;
/** Longer than the interval of a monitor. */
const idleSeconds = 15;

const packages = new TestPackages();
/** The package of these sources, from the first test on. */
export let deb: string;
let reader: ReadmeReader;

beforeAll(async () => {
  deb = (await packages.current()).deb;
});
afterAll(() => packages.remove());

/** During the work and after it, the same processes of one server answer each request. */
async function expectUnnoticed(work: () => Promise<unknown>): Promise<void> {
  const owners = await reader.owners();
  const processes = await reader.onServers('pgrep -x nginx');
  const { answers, failures, overlaps } = await reader.watching(async (client) => {
    await work();
    const endMs = performance.now() + aftermathMs;
    while (performance.now() < endMs) await client.waitForAnswer();
  });
  expect({ failures, overlaps }).toEqual({ failures: {}, overlaps: [] });
  expect(Object.keys(answers)).toEqual(owners);
  expect(await reader.onServers('pgrep -x nginx')).toEqual(processes);
}

/** After a fault of the server that answers, the other one does. Returns the first. */
async function expectTakeover(fault: (host: Host) => Promise<unknown>): Promise<Host> {
  const owners = await reader.owners();
  expect(owners).toHaveLength(1);
  const host = reader.lab.host(String(owners));
  await reader.watching(async (client) => {
    await client.waitForAnswer({ from: host.name });
    await fault(host);
    await client.waitForAnswer({ notFrom: host.name, timeoutMs: 30_000 });
  });
  return host;
}

export function describeAdoption(system?: ReadmeSystem): void {
  describe(headings.adoption, () => {
    const readFiles = () =>
      reader.onServers('find /etc/keepalived -type f | sort | xargs sha256sum');
    const keepalivedRuns = () => reader.onServers('pgrep -x keepalived >/dev/null && echo runs');
    const untilOn = (name: string) =>
      vi.waitFor(async () => {
        expect(await reader.owners()).toEqual([name]);
        const { instances, orders } = (await reader.status(reader.lab.host('alpha'))).status.facts;
        const started = instances.filter(
          (it) => it.instance === 'VI_1-ip' && it.role === 'started',
        );
        expect(started.map(({ node }) => node)).toEqual([name]);
        expect(orders).toEqual([]);
      }, soon);
    let files: readonly string[];

    /** The check script `wanted` of keepalived.conf fails for a while, and the acting manager follows it. */
    async function expectFailoverAndFailback(): Promise<void> {
      const host = await expectTakeover((it) => it.writeFile('/run/unwanted', ''));
      await untilOn('bravo');
      await expectTakeover(() => host.execOrThrow(['rm', '/run/unwanted']));
      await untilOn('alpha');
    }

    beforeAll(async () => {
      reader = await ReadmeReader.up(headings.adoption, 'workstation', deb, system);
      await startKeepalived(reader.servers);
      await reader.type('apt-get install ./holdfast_*.deb');
      await vi.waitFor(async () => expect(await reader.owners()).toEqual(['alpha']), soon);
      files = await readFiles();
    });
    afterAll(() => reader?.lab.down());

    test('adopt installs, imports and only watches', async () => {
      await expectUnnoticed(() => reader.next('holdfast adopt keepalived'));
      expect(await keepalivedRuns()).toEqual(['runs', 'runs']);
      await untilOn('alpha');
    });

    test('adopt status shows a failover of keepalived', async () => {
      await expectFailoverAndFailback();
      expect(await reader.next('holdfast adopt status')).toMatch(/ran on bravo/);
    });

    test('finish takes over addresses and processes as they are, and then holdfast acts', async () => {
      await reader.type('holdfast adopt finish --dry-run');
      expect(await keepalivedRuns()).toEqual(['runs', 'runs']);
      await expectUnnoticed(() => reader.next('holdfast adopt finish'));
      expect(await keepalivedRuns()).toEqual(['', '']);
      await expectFailoverAndFailback();
    });

    test('undo gives them back with unchanged files, and then keepalived acts', async () => {
      await reader.type('holdfast adopt undo --dry-run');
      expect(await keepalivedRuns()).toEqual(['', '']);
      await expectUnnoticed(() => reader.next('holdfast adopt undo'));
      expect(await keepalivedRuns()).toEqual(['runs', 'runs']);
      expect(await readFiles()).toEqual(files);
      await expectTakeover((host) => host.execOrThrow(['systemctl', 'stop', 'keepalived']));
    });

    test('the section has no other command', () => expect(reader.left).toEqual([]));
  });
}

/** Waits until the pair can survive the next fault. */
async function untilWhole(): Promise<void> {
  await vi.waitFor(async () => {
    expect(await reader.onServers('curl -s -m 1 http://127.0.0.1/')).toEqual(['alpha', 'bravo']);
    for (const host of reader.servers) {
      const { status, problems } = await reader.status(host);
      expect(status.facts.members.map(({ presence }) => presence)).toEqual(['joined', 'joined']);
      expect(status.facts.orders).toEqual([]);
      expect(status.checks?.[0]?.passed.toSorted()).toEqual(['others', 'own', 'owner']);
      expect(problems.filter(({ severity }) => severity !== 'note')).toEqual([]);
    }
    expect(await reader.owners()).toHaveLength(1);
  }, soon);
}

async function create(): Promise<void> {
  await reader.next('apt-get install');
  expect(await reader.next('holdfast cluster create')).toContain('either node may fail');
  await untilWhole();
}

async function expectToSurvivePowerOff(): Promise<Host> {
  const host = await expectTakeover((it) => it.powerOff());
  await host.powerOn();
  await untilWhole();
  return host;
}

export function describeWebServer(system?: ReadmeSystem): void {
  describe(headings.webServer, () => {
    /** An incident gets only one move (docs/concepts/health.md), and would last for another minute. */
    async function endIncident(): Promise<void> {
      await untilWhole();
      await holdfast(reader.desk, 'resource', 'cleanup', 'site');
      await untilWhole();
    }

    beforeAll(async () => {
      reader = await ReadmeReader.up(headings.webServer, 'alpha', deb, system);
    });
    afterAll(() => reader?.lab.down());

    test('cluster create starts nginx on both machines, and the address on one', create);

    test('the section has no other command', () => expect(reader.left).toEqual([]));

    // Debian's own package scripts need Perl, so it goes only now. Both machines boot without it below.
    test('status works without Perl, which stays removed', async () => {
      await reader.onServers('rm /usr/bin/perl /usr/bin/perl5*');
      expect(await reader.onServers('command -v perl')).toEqual(['', '']);
      expect(await reader.type('holdfast status')).toContain('2 of 2 nodes');
    });

    test('a network that fails for a second restarts no nginx', async () => {
      const before = await reader.onServers('pgrep -x nginx');
      await reader.watching(async () => {
        await reader.lab.partition([['alpha'], ['bravo'], ['client']]);
        await reader.type('sleep 1');
        await reader.lab.heal();
      });
      await untilWhole();
      expect(await reader.onServers('pgrep -x nginx')).toEqual(before);
    });

    test('the address moves if nginx hangs, and that nginx answers again', async () => {
      await expectTakeover((host) =>
        host.execOrThrow(['systemctl', 'kill', '--signal=STOP', 'nginx']),
      );
      await endIncident();
    });

    test('the address moves if a firewall drops its port', async () => {
      const rule = 'type filter hook input priority 0; iifname != lo tcp dport 80 drop;';
      const table = `table inet fault { chain input { ${rule} }; }`;
      const host = await expectTakeover((it) => it.execOrThrow(['nft', table]));
      await host.execOrThrow(['nft', 'delete table inet fault']);
      await endIncident();
    });

    test('either machine may lose its power, and joins again by itself', async () => {
      const lost = [await expectToSurvivePowerOff(), await expectToSurvivePowerOff()];
      expect(lost.map(({ name }) => name).toSorted()).toEqual(['alpha', 'bravo']);
    });

    test('a machine that reboots hands the address over, and joins again by itself', async () => {
      const host = await expectTakeover(async (it) => {
        await it.writeFile('/run/former-boot', '');
        await it.exec(['systemctl', 'reboot']);
      });
      await vi.waitFor(() => host.execOrThrow(['test', '!', '-e', '/run/former-boot']), soon);
      await untilWhole();
      const journal = await host.execOrThrow(['journalctl', '--boot=-1', '--unit=holdfast']);
      expect(journal).toContain('this node has left the cluster');
    });

    test('an idle node has the heart, the agent and the guard, and starts no process', async () => {
      // The eleventh field counts the page faults of the children that have ended.
      const list = `group=/sys/fs/cgroup$(systemctl show -P ControlGroup holdfast)
        for pid in $(find $group -name cgroup.procs -exec cat {} +); do cut -d ' ' -f 1,2,11 /proc/$pid/stat; done`;
      await vi.waitFor(async () => {
        const before = await reader.onServers(list);
        await reader.type(`sleep ${idleSeconds}`);
        expect(await reader.onServers(list)).toEqual(before);
        expect(before.map((it) => it.split('\n'))).toMatchObject([{ length: 3 }, { length: 3 }]);
        for (const part of ['heart', 'agent']) expect(before[0]).toContain(`(holdfast-${part})`);
      }, soon);
    });
  });
}

export function describeUpgrade(): void {
  describe(`the same pair with release ${lastRelease}`, () => {
    const job = '/bin/sleep 54321';
    const jobs = () => reader.onServers(`pgrep -x -f '${job}'`);

    beforeAll(async () => {
      reader = await ReadmeReader.up(
        headings.webServer,
        'alpha',
        await packages.former(lastRelease),
      );
      await create();
      // Unlike the site, this runs under the lease.
      await reader.type(`holdfast resource create job process 'command=${job}' --wait`);
    });
    afterAll(() => reader?.lab.down());

    test('a rolling upgrade restarts no service and loses no request', async () => {
      const before = await jobs();
      expect(before.filter((pid) => pid !== '')).toHaveLength(1);
      await reader.download(deb);
      await expectUnnoticed(async () => {
        await reader.type('holdfast cluster upgrade --package holdfast_*.deb --yes');
        await untilWhole();
      });
      expect(await jobs()).toEqual(before);
      const { facts } = (await reader.status(reader.desk)).status;
      const [version] = (await runOrThrow(['dpkg-deb', '--field', deb, 'Version'])).split('-');
      expect(facts.members.map((member) => member.version)).toEqual([version, version]);
      expect(facts.level).toBe(FEATURE_LEVEL);
    });

    test('the new release stops a service that the former one has started', async () => {
      await expectUnnoticed(() => reader.type('holdfast apply -f site.yaml --yes --wait'));
      expect(await jobs()).toEqual(['', '']);
    });

    test('the upgraded pair survives a power-off', async () => {
      await expectToSurvivePowerOff();
    });
  });
}
