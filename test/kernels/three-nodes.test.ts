/** A paused machine, a bond, the kernel's NFS server and a fence disk. They share one cluster, because each boot takes long. */

import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import { exampleFile } from '../e2e/services/example.ts';
import type { Host } from '../lab/host.ts';
import { installWeb, webConfiguration } from '../lab/web.ts';
import { KernelCluster, slowOptions } from './kernel-cluster.ts';
import { LockHolder } from './nfs-client.ts';
import { script } from './script.ts';

const floatingIp = '10.77.0.100';
const vlanIp = '10.77.7.100';

/** All times are those of the guests. */
const MISSED_MAX_MS = 1500;
/** The announcements that follow a start or a return have ended after this time. */
const ANNOUNCEMENTS_MS = 7000;

let cluster: KernelCluster;
/** A node on standby, whose kernel is the client. */
let client: Host;

beforeAll(async () => {
  cluster = await KernelCluster.up({
    name: `three-${process.pid % 100_000}`,
    hosts: 3,
    links: 4,
    kernels: {
      watchdog: 'i6300esb',
      afterReset: 'off',
      disks: [
        { name: 'fence', sizeMb: 8, shared: true },
        { name: 'files', sizeMb: 32, shared: true },
      ],
    },
    prepare,
  });
  client = cluster.lab.host('gamma');
  await cluster.holdfast(client, 'node', 'standby', client.name);
});
afterAll(() => cluster?.down());

async function prepare(host: Host): Promise<void> {
  await installWeb(host);
  await host.writeFile(
    '/etc/systemd/system/holdfast.service.d/watchdog.conf',
    "[Service]\nEnvironment='HOLDFAST_WATCHDOG=/dev/watchdog0 3s'\n",
  );
  // The commands of examples/nfs, without the installation. One of them makes systemd read the file above.
  const readme = exampleFile('nfs', 'README.md').split("## The kernel's server")[1] ?? '';
  const commands = readme.match(/^ {4}(?!apt ).+/gm) ?? expect.fail('the example has no commands');
  await script(host, commands.join('\n'));
}

/** Waits until a resource runs on another node than `notOn`. */
async function hostOf(resource: string, notOn?: Host): Promise<Host> {
  let node: string | undefined;
  await cluster.until(`${resource} runs`, async () => {
    const { facts } = await cluster.status(client);
    node = facts.instances.find(
      (it) => it.instance === resource && it.role === 'started' && it.node !== notOn?.name,
    )?.node;
    return node !== undefined;
  });
  return cluster.lab.host(node ?? '');
}

async function happenings(after: number): Promise<readonly string[]> {
  return (await cluster.events(after, client)).map(({ what }) => what.kind);
}

function siteConfig(addresses: string): string {
  return `cluster: kernels
options:
${slowOptions}resources:
  site-ip: { agent: address, with: { ip: ${addresses} } }
  web: { agent: process, with: { command: "nginx -g 'daemon off;' -c ${webConfiguration}" } }
groups:
  site: { members: [web, site-ip] }
`;
}

describe('a paused owner of an address', () => {
  it('takes a client that has asked by ARP meanwhile for at most 1.5 s when it wakes up', async () => {
    const { lab } = cluster;
    const { slow } = lab;
    await cluster.apply(siteConfig(`${floatingIp}/24`));
    const former = await hostOf('site-ip');
    const timeoutMs = 60_000 * slow;
    const observer = await lab.observe({
      address: floatingIp,
      intervalMs: 50 * slow,
      gapFloorMs: 150 * slow,
      connectTimeoutMs: 500 * slow,
      answerTimeoutMs: 1000 * slow,
    });
    await observer.waitForAnswer({ from: former.name, timeoutMs });

    await former.kernel.pause();
    await lab.execOutside(['ip', 'neighbour', 'flush', 'to', floatingIp]);
    const owner = await observer.waitForAnswer({ notFrom: former.name, timeoutMs });
    await pause(ANNOUNCEMENTS_MS * slow);
    const { argv, env } = lab.outsideCommand('client', ['ip', 'monitor', 'neigh'], 'monitor');
    const monitor = spawn(argv[0] ?? '', argv.slice(1), { env });
    const entries = text(monitor.stdout);
    await observer.waitForAnswer({ from: owner.host, timeoutMs });
    const wokenAtMs = await observer.mark('resume');
    await former.kernel.resume();
    await cluster.joined();
    await pause(ANNOUNCEMENTS_MS * slow);
    await observer.waitForAnswer({ from: owner.host, timeoutMs });
    const { gaps } = await observer.stop();
    monitor.kill();

    const missed = gaps.filter(({ startMs, durationMs }) => startMs + durationMs > wokenAtMs);
    const missedMs = missed.reduce((sum, { durationMs }) => sum + durationMs, 0) / slow;
    console.log(`the client has missed ${Math.round(missedMs)} ms`);
    // The control: the woken kernel did take the client.
    expect(await entries).toContain(`${floatingIp} dev net0 lladdr ${former.mac()}`);
    expect(missedMs).toBeLessThanOrEqual(MISSED_MAX_MS);
  });
});

describe('an address on a VLAN of a bond', () => {
  let owner: Host;

  function addVlan(host: Host): Promise<string> {
    return script(
      host,
      `ip link add link bond0 name bond0.7 up type vlan id 7
      ip address add ${host.address().replace('10.77.0.', '10.77.7.')}/24 dev bond0.7`,
    );
  }

  async function untilServedBy(host: Host): Promise<void> {
    const ask = ['curl', '--silent', '--max-time', '3', vlanIp];
    await cluster.until(`${host.name} answers`, async () => {
      return (await client.execOrThrow(ask)).trim() === host.name;
    });
  }

  beforeAll(async () => {
    await cluster.lab.joinLinks(2, 3);
    const bond = `modprobe bonding max_bonds=0
      ip link add bond0 up type bond mode active-backup miimon 100
      for port in net2 net3; do ip address flush dev $port; ip link set $port down; ip link set $port master bond0; done`;
    await Promise.all(cluster.nodes.map((host) => script(host, bond).then(() => addVlan(host))));
    await cluster.apply(siteConfig(`${vlanIp}/24`));
    await cluster.until('the address is on the VLAN', async () => {
      owner = await hostOf('site-ip');
      return (await script(owner, 'ip address show dev bond0.7')).includes(vlanIp);
    });
    await untilServedBy(owner);
  });

  it('stays when the active port loses its cable', async () => {
    const after = await cluster.lastEvent(client);
    const active = (): Promise<string> =>
      owner.readFile('/sys/class/net/bond0/bonding/active_slave');
    expect(await active()).toBe('net2\n');
    await cluster.lab.cut(owner.name, 2);
    await cluster.until('the other port is active', async () => (await active()) === 'net3\n');
    // An address moves after 1.5 s without a carrier.
    await pause(3000 * cluster.lab.slow);
    await untilServedBy(owner);
    expect(await happenings(after)).not.toContain('ordered');
  });

  it('moves when both have', async () => {
    const former = owner;
    await cluster.lab.cut(former.name, 3);
    owner = await hostOf('site-ip', former);
    await untilServedBy(owner);
    expect(await cluster.holdfast(client, 'why', 'site-ip')).toContain(
      `no carrier on bond0.7 of ${former.name}`,
    );
  });

  it('returns to a VLAN device that is deleted and made again', async () => {
    await script(owner, 'ip link delete bond0.7');
    await addVlan(owner);
    await untilServedBy(owner);
  });
});

describe("examples/nfs with the kernel's server, fenced by a disk", () => {
  const lines: string[] = [];
  let holder: LockHolder;

  /** The client writes under its lock, and the server knows that lock. */
  async function expectLockAndData(server: Host): Promise<void> {
    lines.push(`${server.name} ${lines.length}`);
    expect(await holder.write(lines.at(-1) ?? '')).toBe('written');
    const file = '/var/lib/files/export/file';
    expect(await server.readFile(file)).toBe(`${lines.join('\n')}\n`);
    const inode = (await script(server, `stat --format=%i ${file}`)).trim();
    expect(await server.readFile('/proc/locks')).toMatch(new RegExp(`POSIX .* WRITE .*:${inode} `));
  }

  async function diskWarnings(): Promise<string> {
    const problems = problemsOf(await cluster.status(client));
    return problems.flatMap(({ code, text }) => (code === 'fence-device' ? [text] : [])).join();
  }

  beforeAll(async () => {
    await cluster.lab.heal();
    const first = cluster.running;
    await script(
      first,
      `mkfs.ext4 -q /dev/disk/by-id/virtio-files
      mount /dev/disk/by-id/virtio-files /var/lib/files
      install -d -m 777 /var/lib/files/export
      umount /var/lib/files`,
    );
    const device = 'san: { disk: [/dev/disk/by-id/virtio-fence], nodes: [alpha, beta, gamma] }';
    await cluster.apply(
      exampleFile('nfs', 'kernel-server.yaml')
        .replace('cluster: nfs', 'cluster: kernels')
        .replace('options:\n', `$&${slowOptions}`)
        .replace(/^fencing:\n(?: .*\n)+/m, `fencing:\n  devices:\n    ${device}\n`)
        .replace('by-id/shared-disk', 'by-id/virtio-files'),
    );
    await script(first, 'holdfast fence init san');
    const server = await hostOf('ip');
    await cluster.settled();
    await script(client, 'mount -t nfs -o vers=4.1,hard 10.77.0.120:/ /mnt');
    holder = new LockHolder(client, '/mnt/file');
    await expectLockAndData(server);
  });

  it('keeps the lock of a client in a move', async () => {
    const former = await hostOf('ip');
    const after = await cluster.lastEvent(client);
    const next = cluster.nodes.find((host) => host !== former) ?? expect.fail('one host');
    await cluster.holdfast(client, 'resource', 'move', 'nfs', next.name);
    await expectLockAndData(await hostOf('ip', former));
    expect(await happenings(after)).not.toContain('failed');
  });

  it('warns while the fence disk hangs on the server, and stops nothing, also in a restart', async () => {
    const server = await hostOf('ip');
    await cluster.until('the disk works', async () => (await diskWarnings()) === '');
    const after = await cluster.lastEvent(client);
    await server.kernel.hangDisk('fence');
    await cluster.until('status warns', async () =>
      (await diskWarnings()).includes(`fails on ${server.name}`),
    );
    // The processes that read the disk cannot be killed now.
    await script(server, 'systemctl restart holdfast');
    await cluster.joined();
    await expectLockAndData(server);
    await server.kernel.releaseDisk('fence');
    await cluster.until('the warning ends', async () => (await diskWarnings()) === '');
    expect(await happenings(after)).not.toContain('node-lost');
  });

  it('takes over with that lock only after the reset of a server that has lost disk and network', async () => {
    const former = await hostOf('ip');
    const after = await cluster.lastEvent(client);
    await former.kernel.hangDisk('fence');
    for (const link of [0, 1]) await cluster.lab.cut(former.name, link);
    await cluster.until('it counts as off', async () =>
      (await happenings(after)).includes('node-down'),
    );
    expect(former.kernel.resets()).toHaveLength(1);
    await expectLockAndData(await hostOf('ip', former));
  });
});
