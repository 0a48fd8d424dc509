import { setTimeout as pause } from 'node:timers/promises';
import { floatingIp, TestCluster } from '../e2e/cluster.ts';
import { StateDisk } from '../e2e/state-disk.ts';
import type { Host } from '../lab/host.ts';
import { measurement } from './measurement.ts';
import { type BenchOptions, eachAge } from './options.ts';

/** By then the kernel has written back the files of the start. */
const settleSeconds = 70;
const hoursPerYear = 8760;
const config = `cluster: lab
options: { detect: { min: 4s, max: 8s } }
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: process, with: { command: "nginx -g 'daemon off;'" }, health: http }
groups:
  site: { members: [ip, web], overlap: allowed, warm-standby: true }
`;

/** What the idle pair of README writes to its block devices and access logs. The disk of beta has `lazytime`. */
export async function idleWrites(options: BenchOptions): Promise<void> {
  const disks: (readonly [Host, StateDisk])[] = [];
  const prepare = async (host: Host): Promise<void> => {
    disks.push([host, await StateDisk.mountOn(host)]);
    if (host.name !== 'beta') return;
    await host.execOrThrow(['mount', '-o', 'remount,lazytime', '/var/lib/holdfast']);
  };
  const cluster = await TestCluster.up({
    name: `idle-${process.pid % 100_000}`,
    hosts: 2,
    config,
    prepare,
  });
  try {
    const owner = await cluster.activeHost('ip');
    await eachAge(options, settleSeconds, async (age) => {
      const report = (metric: string, unit: string, count: number): void => {
        const title = { name: 'idle-writes', metric: `${metric} (${age})`, unit };
        options.report(measurement(title, [(count * 3600) / options.seconds]));
      };
      const measured = disks.map(async ([host, disk]) => {
        const lines = await logLines(host);
        const bytes = disk.writtenBytes();
        await pause(options.seconds * 1000);
        const gigabytes = (disk.writtenBytes() - bytes) / 1e9;
        const mount = host.name === 'beta' ? 'ext4 with lazytime' : 'ext4';
        report(mount, 'GB a year', gigabytes * hoursPerYear);
        const role = host.name === owner.name ? 'owner' : 'standby';
        report(`access log of the ${role}`, 'lines an hour', (await logLines(host)) - lines);
      });
      await Promise.all(measured);
    });
  } finally {
    await cluster.down();
  }
}

async function logLines(host: Host): Promise<number> {
  return (await host.readFile('/var/log/nginx/access.log')).split('\n').length;
}
