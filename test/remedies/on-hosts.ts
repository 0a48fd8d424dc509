import type { ProblemCode } from '../../src/api/status-problem.ts';
import { wallClockEnvironment } from '../lab/wall-clock.ts';

/** A problem of the machine gamma, with the command that is proposed for it. Commands are lines for its shell. */
export interface HostCase {
  readonly screen: 'doctor' | 'status';
  readonly code?: ProblemCode;
  readonly cause: string;
  readonly finds: RegExp;
  /** As it is printed, without the words after the command. It is typed on gamma, unless it begins with `on all nodes`. */
  readonly proposes: string;
  /** What a person types for the words in capitals. */
  readonly fills?: Readonly<Record<string, string>>;
  /** Set for a command that only shows more: what it must show, and what ends the problem then. */
  readonly shows?: RegExp;
  readonly repair?: string;
  /** What the text asks a person to do before the command. */
  readonly before?: string;
  /** Restores the usual state at the end. */
  readonly after?: string;
  /** A line for all machines, before the cause. */
  readonly everywhere?: string;
}

const firewall = `nft add table inet filter && nft add chain inet filter input '{ type filter hook input priority 0; }'`;
const otherManager = `printf '[Service]\\nExecStart=/bin/sleep 1000\\n[Install]\\nWantedBy=multi-user.target\\n' > /etc/systemd/system/keepalived.service`;
const machineId = '0123456789abcdef0123456789abcdef';

/** The id that alpha is given, and that gamma gets as if it were a copy of its disk. */
export const copiedMachineId: string = `rm -f /etc/machine-id /var/lib/dbus/machine-id && mkdir -p /var/lib/dbus && echo ${machineId} | tee /etc/machine-id > /var/lib/dbus/machine-id`;

/** Applies the usual configuration with these lines. */
function configured(lines: string): string {
  const file = '/run/lab/shared/cluster.yaml';
  return `(cat ${file}; echo '${lines}') > /tmp/more.yaml && holdfast apply -f /tmp/more.yaml --yes`;
}
const usual = `${configured('')} --wait`;

const agent = '/usr/lib/ocf/resource.d/heartbeat/Moody';
/** Dummy, degraded while /run/moody exists. */
const moodyAgent = `cat > ${agent} <<'END' && chmod +x ${agent}
#!/bin/sh
/usr/lib/ocf/resource.d/heartbeat/Dummy "$@" || exit
if [ "$1" = monitor ] && [ -e /run/moody ]; then echo 'ocf-exit-reason:the queue is long' >&2; exit 190; fi
END`;

/** A package in a repository that apt knows, and has not read yet. `fill`: lines that put its files below /tmp/p. */
function offered(name: string, fill = ''): string {
  return `set -e; rm -rf /tmp/p; mkdir -p /srv/repository /tmp/p/DEBIAN; cd /srv/repository
printf 'Package: ${name}\nVersion: 99\nArchitecture: all\nMaintainer: t <t@example.org>\nDescription: test\n' > /tmp/p/DEBIAN/control
${fill}
dpkg-deb --build /tmp/p p.deb
(cat /tmp/p/DEBIAN/control; echo Filename: ./p.deb; echo Size: $(stat -c %s p.deb); echo SHA256: $(sha256sum p.deb | cut -c-64)) > Packages
echo 'deb [trusted=yes] file:/srv/repository ./' > /etc/apt/sources.list`;
}

/**
 * Machines share one clock and must not set it. So holdfast gets a clock of its own (libfaketime), and the package has a
 * stand-in for the NTP service that sets this one. `timedatectl` and `apt` are the real ones.
 */
const timeService = offered(
  'systemd-timesyncd',
  `units=/tmp/p/usr/lib/systemd; mkdir -p $units/system $units/ntp-units.d
echo systemd-timesyncd.service > $units/ntp-units.d/80-systemd-timesync.list
printf '[Service]\\nType=oneshot\\nRemainAfterExit=yes\\nExecStart=/bin/sh -c "${setClock('+0')}"\\n[Install]\\nWantedBy=multi-user.target\\n' > $units/system/systemd-timesyncd.service
printf '#!/bin/sh\\nsystemctl daemon-reload && systemctl enable --now systemd-timesyncd\\n' > /tmp/p/DEBIAN/postinst
chmod +x /tmp/p/DEBIAN/postinst`,
);
/** A package with a program, and with a unit that also runs it. */
const redis = offered(
  'redis-server',
  `printf '#!/bin/sh\\nexec sleep 1000\\n' | install -D /dev/stdin /tmp/p/usr/bin/redis-server
printf '[Service]\\nExecStart=/usr/bin/redis-server\\n' | install -D -m 644 /dev/stdin /tmp/p/usr/lib/systemd/system/redis-server.service`,
);
const clockDropIn = '/etc/systemd/system/holdfast.service.d/clock.conf';
const clockLines = Object.entries(wallClockEnvironment).map(
  (pair) => `Environment=${pair.join('=')}`,
);
const reloaded = 'systemctl daemon-reload && systemctl restart holdfast';
const wrongClock = `${setClock('+100')}; mkdir -p $(dirname ${clockDropIn})
echo '${['[Service]', ...clockLines].join('\n')}' > ${clockDropIn} && ${reloaded}`;
const usualClock = `rm ${clockDropIn} && ${reloaded}`;

function setClock(aheadS: string): string {
  const file = wallClockEnvironment.FAKETIME_TIMESTAMP_FILE;
  return `echo ${aheadS} > ${file}.new && mv ${file}.new ${file}`;
}

const coordination = 'holdfast-coordination.path holdfast-coordination';
const stopCoordination = `systemctl stop ${coordination}`;
const servesOn = (nodes: string): string =>
  `${configured(`coordination: { nodes: [${nodes}] }`)} --wait && until holdfast tree ls /; do sleep 1; done`;

const farm = (to: string): string =>
  configured(`services: { shop-app: { of: web, port: 80 } }
farms: { shop: { on: [gamma], listen: [10.77.0.101/24:8080], to: ${to} } }`);
const backEnd = `systemd-run --collect --unit back-end perl -MIO::Socket::INET -e 'my $s = IO::Socket::INET->new(LocalPort => 9000, Listen => 9, ReuseAddr => 1); 1 while $s->accept'`;

export const onHosts: readonly HostCase[] = [
  {
    screen: 'doctor',
    cause: 'systemctl disable holdfast',
    finds: /holdfast does not start at boot/,
    proposes: 'systemctl enable holdfast',
  },
  {
    screen: 'doctor',
    cause: 'systemctl enable nginx && holdfast cluster upgrade --level 27 --yes',
    finds: /nginx\S* is enabled and starts at boot/,
    proposes: 'systemctl disable nginx',
    after: 'holdfast cluster upgrade --finish',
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
  {
    screen: 'doctor',
    everywhere: offered('fence-agents'),
    cause: 'dpkg -i /srv/repository/p.deb',
    finds: /fence-agents differs/,
    proposes: 'on all nodes: apt-get update && apt-get install fence-agents',
  },
  {
    screen: 'status',
    code: 'clocks-differ',
    cause: `${timeService}\napt-get update\n${wrongClock}`,
    finds: /the clock of gamma is [^:]+ ahead/,
    proposes: 'on gamma: timedatectl set-ntp true || apt install systemd-timesyncd',
    after: usualClock,
  },
  {
    screen: 'doctor',
    // The service is installed, and switched off. timedated lists the NTP services only when it starts.
    cause: `${timeService}\ndpkg -i p.deb; systemctl disable --now systemd-timesyncd; systemctl stop systemd-timedated\n${wrongClock}`,
    finds: /its clock is [^;]+ ahead of that of alpha/,
    proposes: 'on both: timedatectl set-ntp true || apt install systemd-timesyncd',
    after: usualClock,
  },
  {
    screen: 'status',
    code: 'resource-degraded',
    everywhere: moodyAgent,
    cause: `holdfast resource create moody ocf:heartbeat:Moody --monitor-interval 1s && holdfast resource move moody gamma --wait && touch /run/moody`,
    finds: /moody is degraded on gamma/,
    proposes: 'holdfast resource debug moody monitor',
    shows: /exit code 190: the queue is long/,
    repair: 'rm /run/moody',
    after: usual,
  },
  {
    screen: 'status',
    code: 'resource-started-outside',
    everywhere: `printf '[Service]\\nExecStart=/bin/sleep 1000\\n' > /etc/systemd/system/early.service && { [ $(hostname) != beta ] || systemctl start early; }`,
    cause:
      'systemctl start early && holdfast maintenance on && holdfast resource create early systemd:early',
    finds: /early runs on gamma, where the cluster has not started it/,
    proposes: 'systemctl stop early && holdfast resource refresh early',
    after: `holdfast maintenance off && ${usual}`,
  },
  {
    screen: 'status',
    code: 'resource-failed',
    cause: `holdfast resource create brief process shell=yes 'command=sleep 2; echo fatal: no licence; exit 3' --restarts 0`,
    finds: /exit code 3; it wrote: fatal: no licence/,
    proposes: 'holdfast resource cleanup brief',
    before: "holdfast resource set brief 'with.command=sleep 1000'",
    after: usual,
  },
  {
    screen: 'status',
    everywhere: `printf '[Service]\\nExecStart=/bin/sh -c "test -e /run/lab/shared/licence && exec sleep 1000; sleep 2; echo fatal: no licence; sleep 0.2; exit 3"\\n' > /etc/systemd/system/short.service`,
    cause: 'holdfast resource create short systemd:short --restarts 0',
    finds: /status 3\): fatal: no licence/,
    proposes: 'holdfast resource cleanup short',
    before: 'touch /run/lab/shared/licence',
    after: usual,
  },
  {
    screen: 'status',
    code: 'alert-failing',
    everywhere: `printf '#!/bin/sh\\ntest -e /run/lab/shared/pager\\n' > /usr/local/bin/page && chmod +x /usr/local/bin/page`,
    cause: `holdfast alert create duty script=/usr/local/bin/page && holdfast node standby gamma --wait && holdfast node online gamma && holdfast resource restart job`,
    finds: /alert duty has failed/,
    proposes: 'holdfast alert test duty',
    before: 'touch /run/lab/shared/pager',
    after: usual,
  },
  {
    screen: 'status',
    code: 'links-differ',
    cause: `ip address add 10.77.1.33/24 dev net1 && holdfast link set gamma net1=10.77.1.33 --wait && systemctl stop holdfast && holdfast link set gamma net1=10.77.1.3 --here && systemctl start holdfast`,
    finds: /the configuration has different ones/,
    proposes: 'holdfast link set gamma net0=10.77.0.3 net1=10.77.1.3',
    after: `ip address del 10.77.1.33/24 dev net1 && ${usual}`,
  },
  {
    screen: 'status',
    code: 'coordination-server',
    cause: `${servesOn('alpha, beta, gamma')} && ${stopCoordination}`,
    finds: /does not serve clients on gamma/,
    proposes: 'journalctl -u holdfast-coordination -e',
    shows: /Stopped holdfast-coordination/,
    repair: `systemctl start ${coordination}`,
  },
  {
    screen: 'status',
    code: 'coordination-down',
    cause: `${servesOn('alpha, gamma')} && until holdfast status | grep 'coordination service: 2 of 2'; do sleep 1; done && ${stopCoordination}`,
    finds: /it runs on 1 of 2 voting nodes and needs 2 \(not on gamma\)/,
    proposes: 'on gamma: journalctl -u holdfast-coordination -e',
    shows: /Stopped holdfast-coordination/,
    repair: `holdfast events | grep 'on alpha: its server runs, and waits for a leader' && systemctl start ${coordination}`,
    after: usual,
  },
  {
    screen: 'status',
    code: 'farm-down',
    cause: farm('[10.77.0.3:9000]'),
    finds: /farm shop: no back end works/,
    proposes: 'holdfast farm status shop',
    shows: /10\.77\.0\.3:9000.*refused/i,
    repair: backEnd,
  },
  {
    screen: 'status',
    code: 'farm-back-end',
    cause: farm('[10.77.0.3:9000, 10.77.0.3:9001]'),
    finds: /the back end 10\.77\.0\.3:9001 does not work/,
    proposes: 'holdfast farm status shop',
    shows: /10\.77\.0\.3:9001.*refused/i,
    repair: 'holdfast farm remove shop 10.77.0.3:9001',
  },
  {
    screen: 'status',
    code: 'farm-drained',
    cause: 'holdfast farm drain shop 10.77.0.3:9000',
    finds: /10\.77\.0\.3:9000 is drained/,
    proposes: 'holdfast farm drain shop 10.77.0.3:9000 --undo',
    after: `${usual} && systemctl stop back-end`,
  },
  {
    screen: 'status',
    code: 'node-not-ready',
    everywhere: `printf '[Service]\\nExecStart=/bin/sleep 1000\\n' > /lib/systemd/system/hidden.service`,
    cause: 'systemctl mask hidden && holdfast resource create hidden systemd:hidden',
    finds: /hidden cannot start on gamma: the unit hidden.service is masked/,
    proposes: 'on gamma: systemctl unmask hidden.service',
    after: usual,
  },
  {
    screen: 'status',
    code: 'node-not-ready',
    everywhere: `${redis}\ndpkg -i p.deb`,
    cause:
      'dpkg -r redis-server && apt-get update && holdfast resource create cache process command=redis-server',
    finds: /cache cannot start on gamma: the program redis-server does not exist/,
    proposes: 'on gamma: apt-get install redis-server && systemctl disable --now redis-server',
    after: usual,
  },
  {
    screen: 'status',
    code: 'farm-balancer',
    cause: farm('shoop'),
    finds: /no instance of shoop works/,
    proposes: 'holdfast service list',
    shows: /shop-app/,
    repair: farm('shop-app'),
  },
  {
    screen: 'status',
    code: 'farm-balancer',
    cause: farm('shop-app, tls: { certificate: /etc/debian_version, port: 8080 }'),
    finds: /HAProxy does not accept the new configuration/,
    proposes: 'on gamma: journalctl -u holdfast -e',
    shows: /HAProxy refuses its file/,
    repair: farm('shop-app'),
    after: usual,
  },
];

/** Commands that show more about a host, as `status` and `doctor` print them: each must work on a machine with the package. */
export const looks: readonly string[] = [
  'holdfast maintenance off --dry-run',
  'journalctl -u holdfast -e',
  'journalctl -u holdfast-coordination -e',
  "systemctl status 'holdfast*'",
  'df -h /var/lib/holdfast',
  'df -i',
  'du -xh -d 2 /var/lib/holdfast',
  'ps -eo rss,comm --sort -rss',
  'ps -eo wbytes,pid,comm --sort -wbytes | head',
  'journalctl --dmesg --grep clocksource',
  'journalctl --dmesg -e',
  'ip route',
  'holdfast status',
  'holdfast status gamma',
  'holdfast status --all',
  'holdfast events',
  'holdfast node list',
  'holdfast resource list',
  'holdfast config show',
  'holdfast doctor',
];

/** Of a node that continues alone. */
export const recovery = 'holdfast node remove alpha';
