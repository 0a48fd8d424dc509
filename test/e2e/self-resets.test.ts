import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { happeningText } from '../../src/model/event-text.ts';
import { holdProcess } from '../lab/hanging-mount.ts';
import type { Host } from '../lab/host.ts';
import { follow } from '../remedies/follow.ts';
import { agentUnit, holdfast, TestCluster } from './cluster.ts';
import { DiskCluster } from './disk-cluster.ts';

const soon = { timeout: 60_000, interval: 50 };

/** The texts of the resets in the history, once the host is back and has reported its former boots. */
async function resetsAfterBoot(cluster: TestCluster, host: Host, since: number): Promise<string[]> {
  await host.waitUntilOff(soon.timeout);
  await cluster.lab.heal();
  await host.powerOn();
  await cluster.untilCalm();
  const notes = async (): Promise<string> =>
    (await host.exec(['ls', '/var/lib/holdfast/resets'])).stdout;
  await expect.poll(notes, soon).toMatch(/^\S+\n$/);
  const events = await cluster.events(host, since);
  return events.flatMap(({ what }) => (what.kind === 'node-reset' ? happeningText(what) : []));
}

function cutOff(cluster: TestCluster, host: Host): Promise<void> {
  const others = cluster.hosts.filter((item) => item !== host).map(({ name }) => name);
  return cluster.lab.partition([[host.name], others]);
}

describe('a node with a process that cannot be killed', () => {
  const config = `cluster: lab
options: { self-stop: 6s, loss-limit: 0 }
resources:
  writer:
    agent: process
    with: { command: "/bin/sh -c 'until [ -e /run/go ]; do sleep 0.2; done; rm /run/go; exec stat /run/share/file'" }
rules:
  - only: { resource: writer, nodes: [alpha] }
`;
  let cluster: TestCluster;
  let alpha: Host;
  let release: (() => Promise<void>) | undefined;
  const kernelLog = (): string => readFileSync(alpha.diskPath('/etc/kmsg'), 'utf8');

  beforeAll(async () => {
    const unit = await agentUnit();
    cluster = await TestCluster.up({
      name: `reset-${process.pid % 100_000}`,
      config,
      unit: async () => ({ ...unit, env: { ...unit.env, HOLDFAST_KERNEL_LOG: '/etc/kmsg' } }),
    });
    alpha = cluster.host('alpha');
  });
  afterAll(async () => {
    await release?.();
    await cluster?.down();
  });
  beforeEach(async () => {
    await cluster.activeHost('writer');
    await alpha.execOrThrow(['sh', '-c', ': > /etc/kmsg; mkdir /run/share']);
    release = await holdProcess(alpha, '/run/share', () => alpha.execOrThrow(['touch', '/run/go']));
  });

  it('reports no reset if the process ends just in time, and the power fails later', async () => {
    const since = await cluster.lastEvent();
    await cutOff(cluster, alpha);
    await expect.poll(kernelLog, soon).toContain('this host is about to be reset');
    await release?.();
    await expect.poll(kernelLog, soon).toContain('this host is not reset after all');
    const note = ['sh', '-c', 'cat /var/lib/holdfast/resets/*'];
    await expect.poll(async () => (await alpha.exec(note)).stdout, soon).not.toContain('reason');
    await alpha.powerOff();
    expect(await resetsAfterBoot(cluster, alpha, since)).toEqual([]);
  });

  it('names the process after its boot, until a cleanup', async () => {
    const since = await cluster.lastEvent();
    const reason = /it had lost its lease, and process \d+ \(stat\) did not stop in time/;
    await cutOff(cluster, alpha);
    await expect.poll(kernelLog, soon).toContain('holdfast: resetting this host');
    expect(kernelLog()).toMatch(reason);
    await release?.().catch(() => {}); // The host is gone before the mount.
    const resets = await resetsAfterBoot(cluster, alpha, since);
    expect(resets).toEqual([expect.stringMatching(`^alpha reset itself: ${reason.source}$`)]);
    const beta = cluster.host('beta');
    expect(await holdfast(beta, ['why', 'alpha'])).toMatch(reason);
    await follow(beta, { code: 'node-reset', proposes: 'holdfast resource cleanup --node alpha' });
  });
});

describe('a node with a watchdog and a fence disk', () => {
  let disk: DiskCluster;
  beforeAll(async () => {
    disk = await DiskCluster.up(`resets-${process.pid % 100_000}`, ['alpha', 'beta', 'gamma']);
  });
  afterAll(() => disk?.down());

  const faults: readonly (readonly [string, (host: Host) => Promise<unknown>, RegExp])[] = [
    [
      'is cut off',
      (host) => cutOff(disk.cluster, host),
      /reset itself: .*has fenced this node with the device san$/,
    ],
    [
      'is cut off from the disk too',
      (host) => {
        disk.setDisk(host, 'missing');
        return cutOff(disk.cluster, host);
      },
      /reset itself: .*no lease, and c(?:an|ould )not read the disks of the fence device san/,
    ],
    [
      'loses its power',
      (host) => host.powerOff(),
      /went down without a shutdown: its watchdog \S+ was armed, and reports no reset/,
    ],
  ];

  it.each(faults)('says so after its boot if it %s', async (_, fault, text) => {
    await disk.untilReady();
    const { cluster } = disk;
    const host = await cluster.activeHost();
    const since = await cluster.lastEvent();
    await fault(host);
    await host.waitUntilOff(soon.timeout);
    disk.setDisk(host, 'works');
    await disk.watchdogs.get(host.name)?.idle();
    expect(await resetsAfterBoot(cluster, host, since)).toEqual([expect.stringMatching(text)]);
  });
});
