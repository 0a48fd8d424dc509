import type { ClusterEvent } from '../../src/model/event.ts';
import type { Host } from '../lab/host.ts';
import { KernelCluster, slowOptions } from './kernel-cluster.ts';

/** Each is also the name of the node that has it. */
export const devices = ['i6300esb', 'tco', 'softdog'] as const;
export type Device = (typeof devices)[number];
/** The shortest that Intel's TCO accepts. */
export const TIMEOUT_MS = 3000;

/** The only voter. So the three others can fail simultaneously, which saves two thirds of the time. */
const judge = 'judge';

const config = `cluster: kernels
nodes: { ${devices.map((name) => `${name}: { role: learner }`).join(', ')} }
options:
${slowOptions}  takeover: fencing
fencing:
  storm-limit: ${devices.length}
  devices:
    san: { disk: [/dev/disk/by-id/virtio-fence], nodes: [${judge}, ${devices.join(', ')}] }
resources:
${devices.map((name) => `  job-${name}: { agent: process, with: { command: job } }`).join('\n')}
rules:
${devices.map((name) => `  - only: { resource: job-${name}, nodes: [${name}] }`).join('\n')}
`;

/** The resource of each node. At a signal it reads a disk, which a test can make hang. */
const job = `#!/usr/bin/perl
$0 = 'job';
$SIG{USR1} = sub { open(my $disk, '<', '/dev/disk/by-id/virtio-data') or die $!; sysread($disk, my $bytes, 512) };
sleep while 1;
`;

const setUp = `cat >/usr/local/bin/job; chmod +x /usr/local/bin/job
mkdir -p /etc/systemd/system/holdfast.service.d
printf '%s\\n' '[Service]' "Environment='HOLDFAST_WATCHDOG=/dev/watchdog0 $0s'" \\
  >/etc/systemd/system/holdfast.service.d/watchdog.conf
systemctl daemon-reload`;

/** A node for each watchdog, with a resource each and a fence disk for all, and one node that judges them. */
export class WatchedCluster {
  readonly cluster: KernelCluster;
  readonly judge: Host;

  constructor(cluster: KernelCluster) {
    this.cluster = cluster;
    this.judge = cluster.lab.host(judge);
  }

  static async up(name: string): Promise<WatchedCluster> {
    const cluster = await KernelCluster.up({
      name,
      hosts: [judge, ...devices],
      links: 1,
      learners: devices,
      kernels: {
        watchdog: { [judge]: 'softdog', i6300esb: 'i6300esb', tco: 'tco', softdog: 'softdog' },
        disks: [
          { name: 'fence', sizeMb: 8, shared: true },
          { name: 'data', sizeMb: 8 },
        ],
      },
      prepare: (host) => {
        const seconds = host.name === judge ? 30 : TIMEOUT_MS / 1000;
        return host.execOrThrow(['sh', '-ec', setUp, String(seconds)], { input: job });
      },
    });
    const watched = new WatchedCluster(cluster);
    try {
      await cluster.apply(config, watched.judge);
      await watched.judge.execOrThrow(['holdfast', 'fence', 'init', 'san']);
      return watched;
    } catch (error) {
      await cluster.down();
      throw error;
    }
  }

  host(device: Device): Host {
    return this.cluster.lab.host(device);
  }

  /** Ends the faults of the cable and the disks of a host. */
  async repair({ name, kernel }: Host): Promise<void> {
    for (const disk of ['fence', 'data']) await kernel.releaseDisk(disk);
    await this.cluster.lab.heal(name);
  }

  /** Repairs all, and waits until each node runs its resource and has its record on the disk. */
  async ready(): Promise<void> {
    const { cluster } = this;
    for (const host of cluster.nodes) await this.repair(host);
    await cluster.joined();
    await cluster.until('the resources run and the disk works', async () => {
      await cluster.holdfast(this.judge, 'fence', 'test');
      for (const device of devices) await this.host(device).execOrThrow(['pgrep', '-x', 'job']);
      return true;
    });
    await cluster.settled();
  }

  /** Waits for the first event of a kind about a node, after the event of a number. */
  async event<Kind extends ClusterEvent['what']['kind']>(
    kind: Kind,
    node: string,
    after: number,
  ): Promise<ClusterEvent & { readonly what: { readonly kind: Kind } }> {
    let found: ClusterEvent | undefined;
    await this.cluster.until(`${kind} of ${node}`, async () => {
      const events = await this.cluster.events(after, this.judge);
      found = events.find(({ what }) => what.kind === kind && 'node' in what && what.node === node);
      return found !== undefined;
    });
    return found as ClusterEvent & { readonly what: { readonly kind: Kind } };
  }

  /** The earliest real time that a past moment of the judge's wall clock can have been. */
  async earliestRealMs(judgeMs: number): Promise<number> {
    let earliest = 0;
    for (let sample = 0; sample < 3; sample++) {
      const askedAt = Date.now();
      const answer = Number(await this.judge.execOrThrow(['date', '+%s%3N']));
      earliest = Math.max(earliest, askedAt - (answer + 1 - judgeMs) * this.cluster.lab.slow);
    }
    return earliest;
  }
}
