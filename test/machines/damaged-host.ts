/** A node with many enabled units of the cluster, and the ways in which holdfast can be damaged there before a boot. */
import { currentPackage } from '../kernels/current-package.ts';
import { script } from '../kernels/script.ts';
import type { Host } from '../lab/host.ts';
import { holdfast, MachineCluster, until } from './machine-cluster.ts';

export const sleepers = [...Array(16).keys()].map((it) => `sleeper${it}`);
export const list = '/etc/holdfast/units';
const askStart = '/usr/libexec/holdfast/ask-start';

/** Early in the boot it lays a file system without room over /etc and /var, which keep their files. */
const fullDisk = `[Unit]
DefaultDependencies=no
Before=local-fs.target systemd-journald.service
[Service]
Type=oneshot
ExecStart=sh -ec 'mount -t tmpfs -o size=1m tmpfs /mnt; for it in etc var; do mkdir /mnt/$$it /mnt/$$it-work; \\
  mount -t overlay -o lowerdir=/$$it,upperdir=/mnt/$$it,workdir=/mnt/$$it-work overlay /$$it; done; cat /dev/zero >/mnt/all || true'
[Install]
WantedBy=local-fs.target
`;

/** Each is a command for a host whose holdfast is stopped. */
export const damages = {
  'the program of the question is missing': `rm ${askStart}`,
  'the program of the question is cut off': `head -c 1500 /srv/ask-start >${askStart}`,
  'the list ties SSH to a resource': `echo 'ssh.service nginx.service' >>${list}`,
  'the list has random bytes': `gzip -c ${askStart} >>${list}`,
  'Node.js is missing': 'mv /usr/lib/holdfast/node /srv/node',
  'the disk is full': 'systemctl enable -q full-disk',
};

/** Stops holdfast, and undoes each damage. */
export const repair = `systemctl stop holdfast
  if mountpoint -q /mnt; then umount -l /etc /var /mnt; fi
  systemctl disable -q full-disk
  if [ -e /srv/node ]; then mv /srv/node /usr/lib/holdfast/node; fi
  cp /srv/units ${list}; cp /srv/ask-start ${askStart}`;

/** The host is in standby, so none of the units belongs there. */
export async function clusterWithEnabledUnits(): Promise<{ cluster: MachineCluster; host: Host }> {
  const system = { release: 'trixie', packages: ['rsyslog'] } as const;
  const cluster = await MachineCluster.up('boots', await currentPackage(), system);
  const host = cluster.lab.host('gamma');
  const sleeper = '[Service]\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target\n';
  for (const each of cluster.lab.hosts) {
    for (const name of sleepers)
      await each.writeFile(`/etc/systemd/system/${name}.service`, sleeper);
    await script(
      each,
      `mkdir /srv/scratch; echo "tmpfs /srv/scratch tmpfs defaults" >>/etc/fstab; systemctl daemon-reload
       systemctl enable -q nginx rsyslog ${sleepers.join(' ')}; systemctl stop rsyslog syslog.socket`,
    );
  }
  await holdfast(host, 'node', 'standby', 'gamma', '--wait');
  for (const unit of [...sleepers, 'rsyslog', 'srv-scratch.mount']) {
    const name = unit.split('.')[0];
    const settings = ['data=disposable', ...(unit.endsWith('.mount') ? ['needs=fencing'] : [])];
    await holdfast(host, 'resource', 'create', name, `systemd:${unit}`, ...settings);
  }
  await until('the list is complete', async () =>
    (await host.readFile(list)).includes('srv-scratch'),
  );
  await host.writeFile('/etc/systemd/system/full-disk.service', fullDisk);
  await script(host, `cp ${list} /srv/units; cp ${askStart} /srv/ask-start`);
  return { cluster, host };
}

export async function unitProperty(host: Host, property: string, unit: string): Promise<string> {
  return (await host.exec(['systemctl', 'show', '-P', property, unit])).stdout.trim();
}

/** Cuts the power, and waits until SSH runs again. */
export async function boot(host: Host): Promise<void> {
  await host.powerOff();
  await host.powerOn();
  await until(
    'SSH runs',
    async () => (await unitProperty(host, 'ActiveState', 'ssh')) === 'active',
  );
}
