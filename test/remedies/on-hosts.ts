import type { ProblemCode } from '../../src/api/status-problem.ts';

/** A problem of the machine gamma, with the command that is proposed for it. Commands are lines for its shell. */
export interface HostCase {
  readonly screen: 'doctor' | 'status';
  readonly code?: ProblemCode;
  readonly cause: string;
  readonly finds: RegExp;
  /** As it is printed, without the words before and after the command. */
  readonly proposes: string;
  /** What a person types for the words in capitals. */
  readonly fills?: Readonly<Record<string, string>>;
  /** Set for a command that only shows more: what it must show, and what ends the problem then. */
  readonly shows?: RegExp;
  readonly repair?: string;
}

const firewall = `nft add table inet filter && nft add chain inet filter input '{ type filter hook input priority 0; }'`;
const otherManager = `printf '[Service]\\nExecStart=/bin/sleep 1000\\n[Install]\\nWantedBy=multi-user.target\\n' > /etc/systemd/system/keepalived.service`;
const machineId = '0123456789abcdef0123456789abcdef';

/** The id that alpha is given, and that gamma gets as if it were a copy of its disk. */
export const copiedMachineId: string = `rm -f /etc/machine-id /var/lib/dbus/machine-id && mkdir -p /var/lib/dbus && echo ${machineId} | tee /etc/machine-id > /var/lib/dbus/machine-id`;

export const onHosts: readonly HostCase[] = [
  {
    screen: 'doctor',
    cause: 'systemctl disable holdfast',
    finds: /holdfast does not start at boot/,
    proposes: 'systemctl enable holdfast',
  },
  {
    screen: 'doctor',
    cause: 'systemctl enable nginx',
    finds: /nginx\S* is enabled and starts at boot/,
    proposes: 'systemctl disable nginx',
  },
  {
    screen: 'doctor',
    cause: `${otherManager} && systemctl enable --now keepalived`,
    finds: /keepalived is also running/,
    proposes: 'systemctl disable --now keepalived',
  },
  {
    screen: 'doctor',
    cause: 'hostname alpha',
    finds: /have the same host name/,
    proposes: 'hostnamectl set-hostname NAME',
    fills: { NAME: 'gamma' },
  },
  {
    screen: 'doctor',
    cause: copiedMachineId,
    finds: /have the same machine-id/,
    proposes: 'rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup',
  },
  {
    screen: 'doctor',
    cause: 'ip link set net1 mtu 1400',
    finds: /the MTU on net1 differs/,
    proposes: 'ip link set DEVICE mtu NUMBER',
    fills: { DEVICE: 'net1', NUMBER: '1500' },
  },
  {
    screen: 'doctor',
    cause: `${firewall} && nft add rule inet filter input iifname net1 tcp dport 7400 drop`,
    finds: /does not answer on TCP port 7400/,
    proposes: 'nft insert rule inet filter input tcp dport 7400 accept',
  },
  {
    screen: 'status',
    code: 'not-connected',
    cause: 'ip link set net0 down',
    finds: /net0 of gamma has no carrier/,
    proposes: 'ip link show net0',
    shows: /state DOWN/,
    repair: 'ip link set net0 up',
  },
  {
    screen: 'status',
    code: 'node-left',
    cause: 'systemctl stop holdfast',
    finds: /gamma was shut down/,
    proposes: 'systemctl start holdfast',
  },
  {
    screen: 'status',
    cause: 'systemctl freeze holdfast',
    finds: /gamma has been down/,
    proposes: 'systemctl status holdfast',
    shows: /Active: /,
    repair: 'systemctl thaw holdfast',
  },
  {
    screen: 'status',
    code: 'cluster-stopped',
    cause: 'holdfast cluster stop --stay --yes --wait',
    finds: /the cluster was stopped/,
    proposes: 'holdfast cluster start',
  },
];

/** Commands that show more about a host, as `status` and `doctor` print them: each must work on a machine with the package. */
export const looks: readonly string[] = [
  'journalctl -u holdfast -e',
  'journalctl -u holdfast-coordination -e',
  "systemctl status 'holdfast*'",
  'df -h /var/lib/holdfast',
  'df --inodes',
  'du -xh --max-depth=2 /var/lib/holdfast',
  'ps -eo rss,comm --sort -rss',
  'ip route',
  'ip address show',
  'holdfast status',
  'holdfast status gamma',
  'holdfast node list',
  'holdfast config show',
  'holdfast doctor',
];

/** Of a node that continues alone. */
export const recovery =
  'systemctl stop holdfast; holdfast quorum recover --lost alpha; systemctl start holdfast';
