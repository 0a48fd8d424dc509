import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import {
  config,
  holdfast,
  install,
  MachineCluster,
  newerVersion,
  TestPackages,
  until,
} from './machine-cluster.ts';

/** Less than the time of an operation: nothing may wait for the other's end. */
const unitStopMs = 50_000;
/** `WatchdogSec` of packaging/holdfast.service. */
const unitWatchdogMs = 10_000;

describe('a cluster of three machines, set up from the package by the documented commands', () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;
  let newer: string;

  beforeAll(async () => {
    const { deb } = await packages.current();
    newer = await packages.newer(deb);
    cluster = await MachineCluster.up('test-cluster', deb);
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });
  beforeEach(() => cluster.settled());
  // One that failed in the middle must not fail those after it.
  afterEach(async () => {
    for (const host of cluster.lab.hosts) if (host.state === 'off') await host.powerOn();
  });

  /** The processes that must not notice what happens to the agent. */
  async function services(host: Host): Promise<string> {
    return (await host.exec(['pgrep', '-f', 'nginx: |sleep 54321'])).stdout;
  }

  async function mainPid(host: Host): Promise<string> {
    return host.execOrThrow(['systemctl', 'show', '--value', '-p', 'MainPID', 'holdfast']);
  }

  /** What came to pass that was no plan's wish. */
  async function losses(after: number): Promise<readonly string[]> {
    const kinds = (await cluster.events(after)).map(({ what }) => what.kind as string);
    return kinds.filter((kind) => /lost|down|failed|fence|refused/.test(kind));
  }

  test('systemd does not watch the files that the heart replaces before each start and stop', async () => {
    const host = await cluster.activeHost();
    const [inode, major, minor] = (
      await host.execOrThrow(['stat', '-c', '%i %Hd %Ld', '/run/holdfast'])
    )
      .split(' ')
      .map(Number);
    // proc(5) has the format, with the kernel's own number of the device.
    const device = (Number(major) << 20) | Number(minor);
    const watch = new RegExp(
      `ino:${inode?.toString(16)} sdev:${device.toString(16)} mask:(\\w+)`,
      'g',
    );
    const { stdout } = await host.exec(['sh', '-c', 'cat /proc/1/fdinfo/*']);
    const inCreate = 0x100;
    const masks = [...stdout.matchAll(watch)].map(([, mask]) => Number(`0x${mask}`) & inCreate);
    // One watch for each path unit of the package.
    expect(masks).toEqual([0, 0]);
  });

  test('an upgrade of every node touches no service', async () => {
    const before = await cluster.lastEvent();
    for (const host of cluster.lab.hosts) {
      const ran = await services(host);
      const heart = await mainPid(host);
      const { report } = await cluster.observed(async () => {
        await install(host, newer);
      });
      expect(await mainPid(host)).not.toBe(heart);
      expect(await services(host)).toBe(ran);
      expect(report.failures).toEqual({});
      await cluster.settled();
    }
    const version = await cluster.running.execOrThrow(['dpkg-query', '-W', 'holdfast']);
    expect(version).toContain(newerVersion);
    expect(await losses(before)).toEqual([]);
  });

  test('a backup brings back what a wrong apply has taken away, on the cluster that lives', async () => {
    const host = cluster.running;
    const before = await cluster.lastEvent();
    await holdfast(host, 'backup', 'create', '/srv/machines.backup');
    await host.writeFile('/srv/wrong.yaml', 'cluster: machines\n');
    await holdfast(host, 'apply', '--yes', '-f', '/srv/wrong.yaml', '--wait');
    expect(await cluster.active()).toBeUndefined();
    const argv = ['backup', 'restore', '/srv/machines.backup'];
    expect(await holdfast(host, ...argv, '--dry-run')).toContain('would change');
    expect(await cluster.active()).toBeUndefined();
    await holdfast(host, ...argv, '--yes', '--wait');
    await cluster.settled();
    expect(await holdfast(host, ...argv, '--yes')).toMatch(/^unchanged/);
    expect(await losses(before)).toEqual([]);
  });

  test('a new name for the resources of a unit and an address is one restart, and no failure', async () => {
    const host = cluster.running;
    const before = await cluster.lastEvent();
    const renamed = config.replaceAll('web', 'server').replace(/\bip(?=: \{|,)/g, 'entry');
    for (const text of [renamed, config]) {
      await host.writeFile('/srv/renamed.yaml', text);
      const { report } = await cluster.observed(async () => {
        await holdfast(host, 'apply', '-f', '/srv/renamed.yaml', '--yes', '--wait');
      });
      expect(report.overlaps).toEqual([]);
    }
    const stops = (await cluster.events(before)).flatMap(({ what }) =>
      what.kind === 'ordered' && what.action === 'stop' ? what.instance : [],
    );
    expect(stops).toEqual(['web', 'ip', 'server', 'entry']);
    expect(await losses(before)).toEqual([]);
  });

  test('a unit that is restarted again and again touches no service', async () => {
    const before = await cluster.lastEvent();
    const host = await cluster.activeHost();
    const ran = await services(host);
    const { report } = await cluster.observed(async () => {
      for (let i = 0; i < 5; i += 1) {
        await host.execOrThrow(['systemctl', 'restart', 'holdfast']);
        await cluster.settled();
      }
    });
    expect(report.failures).toEqual({});
    expect(await services(host)).toBe(ran);
    expect(await losses(before)).toEqual([]);
  });

  test('a reboot of the active host is a clean leave, and it comes back', async () => {
    const before = await cluster.lastEvent();
    const host = await cluster.activeHost();
    const { report } = await cluster.observed(
      async () => {
        await host.execOrThrow(['systemctl', 'reboot']);
      },
      { notFrom: host.name },
    );
    expect(report.overlaps).toEqual([]);
    await until('it is on again', async () => host.state === 'on');
    await cluster.settled();
    expect(await losses(before)).toEqual([]);
    const journal = await host.execOrThrow([
      'journalctl',
      '-b',
      '-1',
      '-u',
      'holdfast',
      '-o',
      'cat',
    ]);
    expect(journal).toContain('this node has left the cluster');
    expect(journal).toContain('Deactivated successfully');
  });

  test('a poweroff of the active host is a clean leave', async () => {
    const before = await cluster.lastEvent();
    const host = await cluster.activeHost();
    const { report } = await cluster.observed(
      async () => {
        await host.execOrThrow(['systemctl', 'poweroff']);
      },
      { notFrom: host.name },
    );
    expect(report.overlaps).toEqual([]);
    await host.waitUntilOff(180_000);
    expect(await losses(before)).toEqual([]);
    await host.powerOn();
  });

  test('a host that is put into rescue mode leaves, and joins when it is back', async () => {
    const before = await cluster.lastEvent();
    const host = await cluster.activeHost();
    await cluster.observed(
      async () => {
        await host.execOrThrow(['systemctl', 'isolate', 'rescue.target']);
      },
      { notFrom: host.name },
    );
    await until('the unit is stopped', async () => {
      const { stdout } = await host.exec(['systemctl', 'is-active', 'holdfast', 'nginx']);
      return stdout === 'inactive\ninactive\n';
    });
    await host.execOrThrow(['systemctl', 'isolate', 'multi-user.target']);
    await cluster.settled();
    expect(await losses(before)).toEqual([]);
  });

  test('nodes that are stopped one after the other leave immediately, and stay stopped', async () => {
    const before = await cluster.lastEvent();
    const [first] = cluster.lab.hosts;
    if (first === undefined) throw new Error('no host');
    const others = cluster.lab.hosts.slice(1);
    // Each of them had the site or may have it, whose unit systemd orders around ours.
    for (const host of cluster.lab.hosts) {
      await host.execOrThrow(['systemctl', 'stop', 'holdfast'], { timeoutMs: unitStopMs });
    }
    // Longer than the watchdog of the unit, which has started it again.
    await pause(unitWatchdogMs + 3000);
    for (const host of cluster.lab.hosts) {
      expect((await host.exec(['systemctl', 'is-active', 'holdfast'])).stdout.trim()).toBe(
        'inactive',
      );
      expect(await services(host)).toBe('');
    }
    for (const host of [...others, first]) {
      await host.execOrThrow(['systemctl', 'start', 'holdfast']);
    }
    await cluster.settled();
    expect(await losses(before)).toEqual([]);
  });

  test('a host that loses its power is taken over, and comes back with what it has written', async () => {
    const host = await cluster.activeHost();
    const { report } = await cluster.observed(() => host.powerOff(), { notFrom: host.name });
    expect(report.overlaps).toEqual([]);
    await host.powerOn();
    await cluster.settled();
    expect(await cluster.activeHost()).not.toBe(host);
  });
});
