import type { DiskFile, MachineNetwork } from './machine-network.ts';

/** Debian machines with the programs and defaults of another distribution, without its kernel and its packages, or with the settings of a hardening guide. */
export const habitNames = ['ubuntu', 'rhel', 'hardened'] as const;
export type HabitName = (typeof habitNames)[number];

interface Habits {
  readonly network: MachineNetwork;
  readonly packages: readonly string[];
  readonly files: readonly DiskFile[];
}

const units = 'etc/systemd/system';

function enabled(unit: string, target: string, directory = '/lib/systemd/system'): DiskFile {
  return { path: `${units}/${target}.target.wants/${unit}`, link: `${directory}/${unit}` };
}

/** A unit that runs a script early in each boot. */
function atBoot(name: string, before: string, script: string): readonly DiskFile[] {
  const text = `[Unit]
DefaultDependencies=no
Before=${before}

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -ec '${script}'
`;
  return [{ path: `${units}/${name}`, text }, enabled(name, 'sysinit', `/${units}`)];
}

/** The settings and devices of its own network become writable, and udev applies sysctl.d to each new device. The rest stays read-only. */
const withUdev: readonly DiskFile[] = [
  ...atBoot(
    'lab-settings.service',
    'systemd-sysctl.service systemd-udevd.service ufw.service',
    ['/proc/sys/net', '/sys/devices/virtual/net']
      .map((it) => `mount --bind ${it} ${it}; mount -o remount,rw ${it}`)
      .join('; '),
  ),
  {
    path: `${units}/systemd-udevd.service.d/lab.conf`,
    text: '[Unit]\nConditionPathIsReadWrite=\n',
  },
];

export const habits: Readonly<Record<HabitName, Habits>> = {
  ubuntu: {
    network: 'netplan',
    packages: ['needrestart', 'udev', 'ufw'],
    files: [
      ...withUdev,
      ...atBoot(
        'lab-ufw.service',
        'ufw.service',
        'grep -q ENABLED=yes /etc/ufw/ufw.conf || { ufw allow 22/tcp; ufw logging off; ufw --force enable; }',
      ),
      enabled('ufw.service', 'multi-user'),
      { path: 'etc/needrestart/conf.d/ubuntu.conf', text: "$nrconf{restart} = 'a';\n" },
      {
        path: 'etc/sysctl.d/10-network-security.conf',
        text: 'net.ipv4.conf.default.rp_filter=2\nnet.ipv4.conf.all.rp_filter=2\n',
      },
    ],
  },
  rhel: {
    network: 'network-manager',
    packages: ['firewalld', 'netbase', 'udev'],
    files: [
      ...withUdev,
      enabled('firewalld.service', 'multi-user'),
      {
        path: 'etc/sysctl.d/50-redhat.conf',
        text: 'net.ipv4.conf.default.rp_filter = 1\nnet.ipv4.conf.*.rp_filter = 1\n-net.ipv4.conf.all.rp_filter\n',
      },
    ],
  },
  hardened: {
    network: 'lab',
    packages: [],
    files: [
      ...atBoot(
        'lab-hardening.service',
        'sysinit.target',
        [
          'ln -sf bash /bin/sh',
          'mount -o remount,hidepid=2 /proc',
          ...['/var', '/home', '/tmp'].map((it) => `mount --rbind ${it} ${it}`),
          ...['/var', '/home', '/tmp', '/run', '/dev/shm'].map(
            (it) => `mount -o remount,bind,noexec ${it}`,
          ),
          // dpkg runs the scripts of packages from there.
          'mount --bind /var/lib/dpkg /var/lib/dpkg; mount -o remount,bind,exec /var/lib/dpkg',
        ].join('; '),
      ),
      { path: 'etc/systemd/system/ssh.service.d/umask.conf', text: '[Service]\nUMask=0077\n' },
      { path: 'etc/systemd/system/holdfast.service.d/umask.conf', text: '[Service]\nUMask=0077\n' },
    ],
  },
};
