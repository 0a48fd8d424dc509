import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { Host } from '../lab/host.ts';
import { floatingIp, holdfast } from './cluster.ts';
import { DiskCluster, WATCHDOG_MS } from './disk-cluster.ts';

/** On a machine however busy; figures go to the bench. */
const patienceMs = 60_000;

let disk: DiskCluster;

function withHosts(hosts: readonly string[]): void {
  beforeAll(async () => {
    disk = await DiskCluster.up(`disk-${process.pid % 100_000}`, hosts);
  });
  afterAll(() => disk?.down());
  afterEach(({ task }) => {
    if (task.result?.state !== 'fail') return;
    for (const host of disk.cluster.hosts)
      console.log(`--- ${host.name}\n${host.unitLog('holdfast')}`);
  });
}

const otherThan = (host: Host): Host => disk.cluster.hosts.find((item) => item !== host) ?? host;
const resetsOf = (host: Host): number => disk.watchdogs.get(host.name)?.resets ?? 0;

/** The service of the active host runs elsewhere after the fault, and not before that host is off. Returns the host. */
async function failover(fault: (active: Host) => Promise<unknown>): Promise<Host> {
  const { cluster } = disk;
  const active = await cluster.activeHost();
  const observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer({ from: active.name });
  const began = performance.now();
  await fault(active);
  await observer.waitForAnswer({ notFrom: active.name, timeoutMs: patienceMs });
  expect(active.state).toBe('off');
  expect(performance.now() - began).toBeGreaterThan(WATCHDOG_MS);
  expect((await observer.stop()).overlaps).toEqual([]);
  return active;
}

function cutOff(host: Host): Promise<void> {
  const others = disk.cluster.hosts.filter((item) => item !== host).map(({ name }) => name);
  return disk.cluster.lab.partition([[host.name], others]);
}

async function untilReported(host: Host, text: string): Promise<void> {
  await disk.cluster.until(text, ({ fencing }) =>
    (fencing?.status.checks ?? []).some(
      ({ runner, reason }) => runner === host.name && reason.includes(text),
    ),
  );
}

describe('three nodes with a shared disk', () => {
  withHosts(['alpha', 'beta', 'gamma']);

  it('say that the disk must be initialized, and pass the test afterwards', async () => {
    const alpha = disk.cluster.host('alpha');
    await untilReported(alpha, 'it is not initialized');
    await expect(holdfast(alpha, ['fence', 'test'])).rejects.toThrow('holdfast fence init san');
    expect(await holdfast(alpha, ['fence', 'init', 'san'])).toContain(
      'initialized /etc/fence-disk',
    );
    await disk.untilReady();
    expect(await holdfast(alpha, ['fence', 'test'])).toMatch(/san +disk +alpha, beta, gamma/);
  });

  describe('that works', () => {
    beforeEach(() => disk.untilReady());

    it('take over from a node that has lost its power', async () => {
      const active = await failover((host) => host.powerOff());
      const history = await holdfast(otherThan(active), ['fence', 'history']);
      expect(history).toContain('off by san');
    });

    it('reset a node that is cut off by the order in its slot', async () => {
      const active = await failover(cutOff);
      expect(active.unitLog('holdfast')).toMatch(/has fenced this node with the device san/);
    });

    it('leave a frozen node to its watchdog', async () => {
      const before = resetsOf(await disk.cluster.activeHost());
      expect(resetsOf(await failover((host) => host.freeze()))).toBe(before + 1);
    });

    it('keep a node whose disk hangs, also through a restart, until it is cut off too', async () => {
      const { cluster } = disk;
      const active = await cluster.activeHost();
      const since = await cluster.lastEvent();
      disk.setDisk(active, 'hangs');
      await untilReported(active, 'no answer');
      const heart = (await active.unit('holdfast'))?.mainPid;
      await active.execOrThrow(['touch', '/run/holdfast/restart']);
      await active.signalUnit('holdfast', 'SIGTERM');
      await expect
        .poll(async () => (await active.unit('holdfast'))?.mainPid ?? heart, {
          timeout: patienceMs,
        })
        .not.toBe(heart);
      await cluster.untilCalm();
      const kinds = (await cluster.events(active, since)).map(({ what }) => what.kind);
      expect(kinds).not.toContain('node-lost');
      await failover(cutOff);
    });

    it('do not let a node that is cut off escape by stopping holdfast', async () => {
      await failover(async (host) => {
        disk.setDisk(host, 'missing');
        await cutOff(host);
        await host.stopUnit('holdfast').catch(() => {}); // It may be reset meanwhile.
      });
    });

    it('fence a working node on request, also if it cannot read the disk', async () => {
      await failover(async (host) => {
        disk.setDisk(host, 'missing');
        await holdfast(otherThan(host), ['fence', host.name, '--yes']);
      });
    });

    it('keep running without the disk, and then prove nothing', async () => {
      const { cluster } = disk;
      const active = await cluster.activeHost();
      for (const host of cluster.hosts) disk.setDisk(host, 'missing');
      for (const host of cluster.hosts) await untilReported(host, 'No such file or directory');
      expect(await cluster.activeHost()).toBe(active);
      await active.powerOff();
      const { facts } = await cluster.until('the fencing has failed', ({ fencing }) =>
        (fencing?.status.requests ?? []).some(({ phase }) => phase === 'failed'),
      );
      expect(facts.members.find(({ node }) => node === active.name)?.presence).toBe('lost');
      expect(cluster.running).toHaveLength(2);
    });
  });
});

describe('two nodes with a shared disk', () => {
  withHosts(['alpha', 'beta']);
  beforeEach(() => disk.untilReady());

  it('continue after the loss of either one', async () => {
    const first = await failover((host) => host.powerOff());
    await disk.untilReady();
    expect(await failover((host) => host.powerOff())).not.toBe(first);
  });

  /** beta loses its disk, and then its network until alpha has written the order. */
  async function abandonOrder(beforeRepair: (alpha: Host) => void): Promise<readonly [Host, Host]> {
    const { cluster } = disk;
    const alpha = cluster.host('alpha');
    const beta = cluster.host('beta');
    await holdfast(alpha, ['resource', 'move', 'site', 'alpha', '--wait']);
    disk.setDisk(beta, 'missing');
    await cutOff(beta);
    await expect.poll(() => disk.hasOrder(1), { timeout: patienceMs, interval: 20 }).toBe(true);
    beforeRepair(alpha);
    await cluster.lab.heal();
    return [alpha, beta];
  }

  async function expectNoReset(beta: Host): Promise<void> {
    const before = resetsOf(beta);
    disk.setDisk(beta, 'works');
    await untilReported(beta, 'watched by');
    expect([beta.state, resetsOf(beta)]).toEqual(['on', before]);
  }

  it('remove the order of a fencing that is given up', async () => {
    const [, beta] = await abandonOrder(() => {});
    await expect.poll(() => disk.hasOrder(1), { timeout: patienceMs }).toBe(false);
    await untilReported(beta, 'No such file');
    await expectNoReset(beta);
  });

  it('call an order critical that cannot be removed, until its node has joined again', async () => {
    const { cluster } = disk;
    const [alpha, beta] = await abandonOrder((host) => disk.setDisk(host, 'missing'));
    const problem = async (): Promise<unknown> => {
      const status = await cluster.status(alpha);
      return status && problemsOf(status).filter(({ code }) => code === 'fence-order');
    };
    const next = 'on beta: systemctl stop holdfast && systemctl start holdfast';
    await expect
      .poll(problem, { timeout: patienceMs })
      .toMatchObject([{ severity: 'critical', next }]);
    await disk.stopAndStart(beta);
    await expect.poll(problem, { timeout: patienceMs }).toEqual([]);
    await untilReported(beta, 'No such file');
    await expectNoReset(beta);
  });

  it('keep the one with the service when they are parted', async () => {
    const { cluster } = disk;
    const host = await cluster.activeHost();
    await cutOff(host);
    await cluster.until('it is alone', ({ twoNode }) => twoNode?.why.kind === 'alone', { host });
    expect(cluster.running).toEqual([host]);
    expect(await cluster.activeHost()).toBe(host);
  });
});
