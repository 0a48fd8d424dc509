import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../lab/host.ts';
import { KernelCluster, slowOptions } from './kernel-cluster.ts';
import { script } from './script.ts';

const watchdogSeconds = 3;
/** Longer than `self-stop` and the watchdog together. */
const outlast = 'sleep 8';

const config = `cluster: kernels
nodes: { owner: { role: learner } }
options:
${slowOptions}resources:
  job: { agent: "systemd:job" }
rules:
  - only: { resource: job, nodes: [owner] }
`;

/** Appends to a file. At a signal it takes 2 GiB of memory: mmap(2) with MAP_POPULATE. */
const job = `#!/usr/bin/perl
$0 = 'job';
$SIG{USR1} = sub { syscall(9, 0, 2**31, 3, 0x8022, -1, 0) };
open(my $log, '>>', '/mnt/log') or die $!;
while (1) { syswrite($log, '.'); select(undef, undef, undef, 0.1) }
`;

const setUp = `cat >/usr/local/bin/job; chmod +x /usr/local/bin/job
mkfs.ext4 -q /dev/disk/by-id/virtio-data; mount /dev/disk/by-id/virtio-data /mnt; touch /mnt/log
echo never >/sys/kernel/mm/transparent_hugepage/enabled
cd /etc/systemd/system; mkdir -p holdfast.service.d
printf '[Service]\\nExecStart=/usr/local/bin/job\\n' >job.service
printf '[Service]\\nEnvironment="HOLDFAST_WATCHDOG=/dev/watchdog0 ${watchdogSeconds}s"\\n' >holdfast.service.d/watchdog.conf
systemctl daemon-reload`;

describe('a node with a watchdog is not reset', () => {
  let cluster: KernelCluster;
  let owner: Host;
  const ofJob = async (field: string) => (await script(owner, `ps -C job -o ${field}=`)).trim();
  const written = () => script(owner, 'wc -c </mnt/log');

  async function untilWrites(): Promise<void> {
    await cluster.settled();
    const before = await written();
    await cluster.until('the service writes', async () => (await written()) !== before);
  }

  /** Cuts the owner off until the other node counts it as down, and for longer than a reset would take. */
  async function loseLease(): Promise<void> {
    const after = await cluster.lastEvent();
    await cluster.lab.cut(owner.name, 0);
    await cluster.until('the owner is down', async () =>
      (await cluster.events(after)).some(({ what }) => what.kind === 'node-down'),
    );
    const before = await written();
    await script(owner, outlast);
    expect(await written()).toBe(before);
    await cluster.lab.heal();
    await script(owner, outlast);
  }

  async function withFrozenData(work: () => Promise<unknown>): Promise<void> {
    await script(owner, 'fsfreeze --freeze /mnt');
    await cluster.until('a write waits', async () => (await ofJob('state')) === 'D');
    await work();
    await script(owner, 'fsfreeze --unfreeze /mnt');
  }

  beforeAll(async () => {
    cluster = await KernelCluster.up({
      name: `hiccup-${process.pid % 10_000}`,
      hosts: ['voter', 'owner'],
      links: 1,
      learners: ['owner'],
      kernels: { watchdog: 'i6300esb', memoryMb: 3072, disks: [{ name: 'data', sizeMb: 16 }] },
      prepare: (host) => host.execOrThrow(['sh', '-ec', setUp], { input: job }),
    });
    owner = cluster.lab.host('owner');
    await cluster.apply(config);
    await untilWrites();
    expect(await owner.readFile('/sys/class/watchdog/watchdog0/state')).toBe('active\n');
  });
  afterAll(() => cluster?.down());
  afterEach(async () => {
    await untilWrites();
    expect(owner.kernel.resets()).toEqual([]);
  });

  it('by a snapshot: a frozen file system, and a machine that stands still for a second', async () => {
    await withFrozenData(async () => {
      await owner.kernel.pause();
      await script(cluster.lab.host('voter'), 'sleep 1');
      await owner.kernel.resume();
      await script(owner, outlast);
    });
  });

  it('if its lease ends while the service waits for a frozen file system', () =>
    withFrozenData(loseLease));

  it('if its lease ends with a process of 2 GiB', async () => {
    await script(owner, 'systemctl kill --signal=USR1 job');
    await cluster.until('it has grown', async () => Number(await ofJob('rss')) >= 2 * 1024 ** 2);
    await loseLease();
  });
});
