import { makeTable } from '../e2e/services/commit-writer.ts';
import { exampleFile } from '../e2e/services/example.ts';
import type { Host } from '../lab/host.ts';
import { PowerController } from '../lab/power-controller.ts';
import { slowOptions } from './kernel-cluster.ts';
import { script } from './script.ts';

export const drbdHosts: readonly string[] = ['alpha', 'bravo'];
export const drbdDisk = { name: 'own', sizeMb: 96 } as const;

/**
 * examples/drbd with the lab's devices. To save time, the delay and the monitor that gives a copy its score are shorter. The other
 * monitors are rarer, because each takes seconds of the emulated processor.
 */
export const drbdConfig: string = exampleFile('drbd', 'cluster.yaml')
  .replaceAll('every: 10s', 'every: 60s')
  .replace('cluster: shop', `cluster: kernels\noptions:\n${slowOptions}  two-node-delay: 2s\n`)
  .replace(
    /^fencing:\n(?: .*\n)+/m,
    `fencing:\n  retry-after: 10s\n  devices:\n${PowerController.devices(drbdHosts, '20s')}`,
  )
  .replace(
    'every: 20s, timeout: 20s, role: unpromoted',
    'every: 7s, timeout: 20s, role: unpromoted',
  );

/** Steps 1 to 3 of the example. The database is small, because each failover copies a part of it. */
export async function prepareDrbd(host: Host): Promise<void> {
  const resource = exampleFile('drbd', 'r0.res')
    .replace('/dev/vg0/database', `/dev/disk/by-id/virtio-${drbdDisk.name}`)
    // By default DRBD slows a resynchronization down to 250 KiB/s while a program writes.
    .replace('disk { fencing', 'disk { c-plan-ahead 0; c-min-rate 0; resync-rate 200M; fencing');
  await host.writeFile('/etc/drbd.d/r0.res', resource);
  await PowerController.install(host);
  await script(
    host,
    `mkdir /var/lib/database
    udevadm settle
    drbdadm create-md r0
    drbdadm up r0
    drbdadm wait-connect r0`,
  );
  if (host.name !== 'alpha') return;
  await script(
    host,
    `cd /; data=/var/lib/database/data; bin=/usr/lib/postgresql/15/bin
    drbdadm primary --force r0
    mkfs.ext4 -q /dev/drbd0
    mount /dev/drbd0 /var/lib/database
    install -d -o postgres -g postgres -m 700 $data
    runuser -u postgres -- $bin/initdb --no-sync --wal-segsize=1 -D $data
    printf '%s\\n' "listen_addresses = '*'" 'max_wal_size = 4MB' 'min_wal_size = 2MB' >> $data/postgresql.conf
    echo 'host all all 10.77.0.0/24 trust' >> $data/pg_hba.conf
    echo '${makeTable}' | runuser -u postgres -- $bin/postgres --single -D $data postgres
    drbdsetup wait-sync 0
    umount /var/lib/database
    drbdadm secondary r0`,
  );
}

/** Step 4. From then on the kernel writes each change of its role to the console, which survives a power cut. */
export async function handOverDrbd(host: Host): Promise<void> {
  await script(
    host,
    `drbdadm down r0
    echo 'kernel.printk = 7' > /etc/sysctl.d/console.conf
    sysctl -q kernel.printk=7
    sync`,
  );
}

/** Follows the consoles for a moment in which the kernels of both hosts have the role of the primary. */
export class PrimaryWatch {
  /** The times at which that was seen. */
  readonly twoPrimaries: string[] = [];
  readonly #hosts: readonly Host[];
  readonly #timer: NodeJS.Timeout;
  /** The length of each console when its host was last seen without power. */
  readonly #bootAt = new Map<Host, number>();

  constructor(hosts: readonly Host[]) {
    this.#hosts = hosts;
    this.#timer = setInterval(() => {
      if (this.primaries().length > 1) this.twoPrimaries.push(new Date().toISOString());
    }, 200);
  }

  primaries(): readonly Host[] {
    return this.#hosts.filter((host) => {
      const text = host.kernel.console();
      if (host.state === 'off') this.#bootAt.set(host, text.length);
      const changes = text.slice(this.#bootAt.get(host)).match(/role\( \w+ -> \w+ \)/g);
      return changes?.at(-1)?.endsWith('Primary )') === true;
    });
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
