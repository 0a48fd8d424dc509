import { accessSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { endText } from '../src/base/program-end.ts';
import { runProgram } from '../src/runtime/for-commands/run-program.ts';

export type DebianPackage =
  | 'aardvark-dns'
  | 'acl'
  | 'ansible-core'
  | 'attr'
  | 'apt-utils'
  | 'bind9-dnsutils'
  | 'binutils'
  | 'binutils-aarch64-linux-gnu'
  | 'binutils-x86-64-linux-gnu'
  | 'bird2'
  | 'bridge-utils'
  | 'btrfs-progs'
  | 'busybox-static'
  | 'certbot'
  | 'chromium'
  | 'cmake'
  | 'cpio'
  | 'createrepo-c'
  | 'cron'
  | 'conntrack'
  | 'conntrackd'
  | 'curl'
  | 'dbus'
  | 'debootstrap'
  | 'default-jdk-headless'
  | 'default-jre-headless'
  | 'dnf'
  | 'dnsmasq-base'
  | 'dpkg'
  | 'dpkg-dev'
  | 'drbd-utils'
  | 'e2fsprogs'
  | 'etcd-server'
  | 'faketime'
  | 'fence-agents'
  | 'g++'
  | 'gcc'
  | 'golang-go'
  | 'gpg'
  | 'gpg-agent'
  | 'graphviz'
  | 'haproxy'
  | 'hostname'
  | 'iproute2'
  | 'iptables'
  | 'iputils-arping'
  | 'ipmitool'
  | 'iputils-ping'
  | 'keepalived'
  | 'kmod'
  | 'libc6-dev'
  | 'libcppunit-dev'
  | 'libcurator-recipes-java'
  | 'libnfs-utils'
  | 'libstdc++6-arm64-cross'
  | 'libvirt-clients'
  | 'libvirt-daemon-system'
  | 'libzookeeper-mt-dev'
  | 'lintian'
  | 'make'
  | 'man-db'
  | 'mariadb-server'
  | 'ndisc6'
  | 'nfs-ganesha-vfs'
  | 'netavark'
  | 'nftables'
  | 'nginx'
  | 'openipmi'
  | 'openssh-client'
  | 'openssl'
  | 'pacemaker-resource-agents'
  | 'patroni'
  | 'pebble'
  | 'perl'
  | 'podman'
  | 'postgresql-15'
  | 'procps'
  | 'prometheus'
  | 'psmisc'
  | 'python3'
  | 'python3-consul'
  | 'python3-etcd'
  | 'python3-kazoo'
  | 'qemu-system-x86'
  | 'python3-pika'
  | 'qemu-user'
  | 'qemu-utils'
  | 'rabbitmq-server'
  | 'radvd'
  | 'redis-server'
  | 'resource-agents'
  | 'rpm'
  | 'runc'
  | 'shellcheck'
  | 'spin'
  | 'sudo'
  | 'systemd'
  | 'systemd-container'
  | 'udhcpc'
  | 'udhcpd'
  | 'unbound'
  | 'util-linux'
  | 'xz-utils'
  | 'zookeeper'
  | 'zstd'
  | 'zypper';

/**
 * The Debian packages that the project itself needs (not a node that holdfast is installed on), each with the
 * programs or files by which one sees that it is there, whoever brought them.
 */
const proofs: Readonly<Record<DebianPackage, readonly string[]>> = {
  'aardvark-dns': ['/usr/lib/podman/aardvark-dns'],
  acl: ['getfacl'],
  attr: ['getfattr'],
  'ansible-core': ['ansible-playbook'],
  'apt-utils': ['apt-ftparchive'],
  'bind9-dnsutils': ['dig'],
  binutils: ['strip'],
  'binutils-aarch64-linux-gnu': ['aarch64-linux-gnu-strip'],
  'binutils-x86-64-linux-gnu': ['x86_64-linux-gnu-strip'],
  bird2: ['bird', 'birdc'],
  'bridge-utils': ['brctl'],
  'btrfs-progs': ['mkfs.btrfs'],
  'busybox-static': ['/usr/share/doc/busybox-static'],
  certbot: ['certbot'],
  chromium: ['chromium'],
  cmake: ['cmake'],
  cpio: ['cpio'],
  'createrepo-c': ['createrepo_c'],
  cron: ['cron'],
  conntrack: ['conntrack'],
  conntrackd: ['conntrackd'],
  curl: ['curl'],
  dbus: ['dbus-daemon'],
  debootstrap: ['debootstrap'],
  'default-jdk-headless': ['javac'],
  'default-jre-headless': ['java'],
  dnf: ['dnf'],
  'dnsmasq-base': ['dnsmasq'],
  dpkg: ['dpkg-deb'],
  'dpkg-dev': ['dpkg-source'],
  'drbd-utils': ['drbdadm', '/usr/lib/ocf/resource.d/linbit/drbd'],
  e2fsprogs: ['mkfs.ext4'],
  'etcd-server': ['etcd'],
  faketime: ['faketime'],
  'fence-agents': ['fence_ipmilan', 'fence_scsi'],
  'g++': ['g++'],
  gcc: ['gcc'],
  'golang-go': ['go'],
  gpg: ['gpg'],
  'gpg-agent': ['gpg-agent'],
  graphviz: ['dot'],
  haproxy: ['haproxy'],
  hostname: ['hostname'],
  iproute2: ['ip'],
  ipmitool: ['ipmitool'],
  iptables: ['iptables'],
  'iputils-arping': ['arping'],
  'iputils-ping': ['ping'],
  keepalived: ['keepalived'],
  kmod: ['modprobe'],
  'libc6-dev': ['/usr/include/stdio.h'],
  'libcppunit-dev': ['/usr/include/cppunit/Test.h'],
  'libcurator-recipes-java': ['/usr/share/java/curator-recipes.jar'],
  'libnfs-utils': ['nfs-ls'],
  'libstdc++6-arm64-cross': ['/usr/aarch64-linux-gnu/lib/libstdc++.so.6'],
  'libvirt-clients': ['virsh'],
  'libvirt-daemon-system': ['libvirtd', '/etc/libvirt/qemu.conf'],
  'libzookeeper-mt-dev': ['/usr/include/zookeeper/zookeeper.h'],
  lintian: ['lintian'],
  make: ['make'],
  'man-db': ['man'],
  'mariadb-client-core': ['mariadb'],
  'mariadb-server': ['mariadbd', 'mariadb'],
  ndisc6: ['ndisc6'],
  'nfs-ganesha-vfs': ['ganesha.nfsd', '/etc/ganesha/vfs.conf', 'rpcinfo'],
  netavark: ['/usr/lib/podman/netavark'],
  nftables: ['nft'],
  nginx: ['nginx'],
  openipmi: ['ipmi_sim'],
  'openssh-client': ['ssh', 'ssh-keygen'],
  openssl: ['openssl'],
  'pacemaker-resource-agents': ['/usr/lib/ocf/resource.d/pacemaker/Stateful'],
  patroni: ['patroni'],
  pebble: ['pebble'],
  perl: ['perl'],
  podman: ['podman'],
  'postgresql-15': ['/usr/lib/postgresql/15/bin/pg_ctl', 'psql'],
  procps: ['ps', 'pgrep', 'sysctl'],
  prometheus: ['prometheus'],
  psmisc: ['fuser'],
  rsync: ['rsync'],
  python3: ['python3'],
  'python3-consul': ['/usr/lib/python3/dist-packages/consul/base.py'],
  'python3-etcd': ['/usr/lib/python3/dist-packages/etcd/client.py'],
  'python3-kazoo': ['/usr/lib/python3/dist-packages/kazoo/client.py'],
  'qemu-system-x86': ['qemu-system-x86_64'],
  'python3-pika': ['/usr/lib/python3/dist-packages/pika/connection.py'],
  'qemu-user': ['qemu-aarch64'],
  'qemu-utils': ['qemu-img'],
  'rabbitmq-server': ['rabbitmqctl'],
  radvd: ['radvd'],
  'redis-server': ['redis-server', 'redis-cli'],
  'resource-agents': ['/usr/lib/ocf/resource.d/heartbeat/Dummy'],
  rpm: ['rpmbuild', 'rpmsign'],
  runc: ['runc'],
  shellcheck: ['shellcheck'],
  spin: ['spin'],
  sudo: ['sudo'],
  systemd: ['systemctl', 'busctl', '/lib/systemd/systemd'],
  'systemd-container': ['systemd-nspawn'],
  udhcpc: ['udhcpc'],
  udhcpd: ['udhcpd'],
  unbound: ['unbound'],
  'util-linux': ['unshare', 'nsenter', 'setpriv', 'chrt', 'mount'],
  'xz-utils': ['xz'],
  zookeeper: ['/usr/share/java/zookeeper.jar'],
  zstd: ['zstd'],
  zypper: ['zypper'],
};

/** For the Debian package and the tarball. */
export const packagePackages: readonly DebianPackage[] = ['binutils', 'dpkg'];

/** For the signed repository. */
export const repositoryPackages: readonly DebianPackage[] = [
  'apt-utils',
  'createrepo-c',
  'gpg',
  'gpg-agent',
  'rpm',
];

/** For hosts of the lab and what the demo shows on them. */
export const demoPackages: readonly DebianPackage[] = [
  'util-linux',
  'iproute2',
  'iputils-arping',
  'nftables',
  'nginx',
  'perl',
  'hostname',
  'procps',
  'curl',
];

/** For hosts of the lab that are booted by systemd, and a package to install on them. */
export const bootPackages: readonly DebianPackage[] = [
  ...demoPackages,
  ...packagePackages,
  'debootstrap',
  'openssh-client',
  'systemd-container',
];

/** For all tests of the package on those hosts. */
export const machinePackages: readonly DebianPackage[] = [
  ...bootPackages,
  ...repositoryPackages,
  'binutils-aarch64-linux-gnu',
  'dnf',
  'libstdc++6-arm64-cross',
  'qemu-user',
  'ansible-core',
  'lintian',
];

/** For hosts of the lab with a kernel of their own, and the tests on them. */
export const kernelPackages: readonly DebianPackage[] = [
  ...demoPackages,
  ...packagePackages,
  'cpio',
  'debootstrap',
  'e2fsprogs',
  'gcc',
  'libc6-dev',
  'mariadb-client-core',
  'openssh-client',
  'qemu-system-x86',
  'qemu-utils',
  'xz-utils',
  'zstd',
];

/** The services of examples/, which run in the lab; the agent of file systems calls modprobe. */
const servicePackages: readonly DebianPackage[] = [
  'conntrack',
  'haproxy',
  'kmod',
  'patroni',
  'postgresql-15',
  'prometheus',
  'python3-consul',
  'python3-kazoo',
];

/** Clients of service discovery. */
const discoveryPackages: readonly DebianPackage[] = ['bind9-dnsutils', 'dnsmasq-base', 'unbound'];

/** What the agents of resources that are tried on hosts call; Debian's packages of them only recommend it. */
const agentPackages: readonly DebianPackage[] = [
  'bridge-utils',
  'iputils-ping',
  'ndisc6',
  'pacemaker-resource-agents',
  'resource-agents',
  'udhcpc',
  'udhcpd',
];

/** A management controller to fence with, and the agents that speak to it. */
const fencePackages: readonly DebianPackage[] = ['fence-agents', 'ipmitool', 'openipmi'];

/** What `npm test` needs without arguments. A new machine waits for their installation, so a test that needs a large package is a slow one. */
export const quickPackages: readonly DebianPackage[] = [
  ...demoPackages,
  'acl',
  'attr',
  'dbus',
  'e2fsprogs',
  'man-db',
  'psmisc',
  'python3',
  'rsync',
  'systemd',
];

/** For all tests, those on real hosts too. */
export const testPackages: readonly DebianPackage[] = [
  ...quickPackages,
  'btrfs-progs',
  'graphviz',
  ...servicePackages,
  ...discoveryPackages,
  ...agentPackages,
  ...fencePackages,
  'faketime',
  'systemd-container',
];

/** For tests that compare the coordination service with ZooKeeper. */
export const zookeeperPackages: readonly DebianPackage[] = ['default-jre-headless', 'zookeeper'];

/** For tests that compare the interface of etcd with etcd, and use it with Patroni. */
export const etcdPackages: readonly DebianPackage[] = ['etcd-server', 'openssl', 'python3-etcd'];

/** For tests of the coordination service with clients of ZooKeeper in C and Java. */
export const clientPackages: readonly DebianPackage[] = [
  'default-jdk-headless',
  'gcc',
  'libc6-dev',
  'libcurator-recipes-java',
  'libzookeeper-mt-dev',
];

/** To build the test suites of ZooKeeper's clients in C and Go. ZooKeeper itself generates a part of the C client. */
export const suitePackages: readonly DebianPackage[] = [
  ...zookeeperPackages,
  'cmake',
  'dpkg-dev',
  'g++',
  'golang-go',
  'iproute2',
  'libcppunit-dev',
  'make',
  'util-linux',
];

/** For tests that compare imported files with the programs that they were written for. */
export const importPackages: readonly DebianPackage[] = ['cron', 'keepalived', 'gcc', 'libc6-dev'];

/** For tests of the scripts in docs/concepts/fit.md, and of the examples with MariaDB. Its package brings Galera. */
export const databasePackages: readonly DebianPackage[] = ['mariadb-server', 'redis-server'];

/** For tests of hooks that call the commands of Pacemaker. */
export const hookPackages: readonly DebianPackage[] = ['sudo', 'python3'];

/** For examples/virtual-machine and examples/drbd. */
export const libvirtAndDrbdPackages: readonly DebianPackage[] = [
  'drbd-utils',
  'libvirt-clients',
  'libvirt-daemon-system',
  'qemu-system-x86',
];

/** For tests of examples/nfs and examples/rabbitmq. */
export const fileAndQueuePackages: readonly DebianPackage[] = [
  'libnfs-utils',
  'nfs-ganesha-vfs',
  'python3-pika',
  'rabbitmq-server',
];

/** For tests of addresses with `via: bgp`, and of gateways. */
export const routerPackages: readonly DebianPackage[] = [
  'bird2',
  'conntrack',
  'conntrackd',
  'radvd',
];

/** For tests of the agent `container`. */
export const containerPackages: readonly DebianPackage[] = [
  'aardvark-dns',
  'busybox-static',
  'iptables',
  'netavark',
  'podman',
  'runc',
];

/** For tests of the remedies that distributions with rpm get. */
export const rpmPackages: readonly DebianPackage[] = [
  'createrepo-c',
  'dnf',
  'dpkg',
  'gpg',
  'rpm',
  'zypper',
];

/** For the test of a renewal of certificates. pebble is the test server of Let's Encrypt. */
export const certificatePackages: readonly DebianPackage[] = ['certbot', 'openssl', 'pebble'];

/** For the test of all shell scripts. */
export const shellPackages: readonly DebianPackage[] = ['shellcheck'];

/** For tests of the status page. */
export const browserPackages: readonly DebianPackage[] = ['chromium'];

/** For the checks of the SPIN models. */
export const modelPackages: readonly DebianPackage[] = ['spin', 'gcc', 'libc6-dev'];

/** Units that come with a package under other names. */
const broughtUnits: Readonly<Partial<Record<DebianPackage, readonly string[]>>> = {
  bird2: ['bird.service'],
  certbot: ['certbot.timer'],
  conntrackd: ['conntrackd.service'],
  'libvirt-daemon-system': ['libvirtd.service', 'libvirt-guests.service'],
  'rabbitmq-server': ['epmd.socket'],
  radvd: ['radvd.service'],
};

export interface PrepareOptions {
  readonly packages: readonly DebianPackage[];
  /** Gets each line that a person should read. Default: the standard output. */
  readonly say?: (line: string) => void;
}

/**
 * Sees to the Debian packages: installs as root what is missing, and says so in a line. Starts no service that comes
 * with them.
 * @returns the packages that are still missing, which the line named with the command that installs them
 */
export async function prepare(options: PrepareOptions): Promise<readonly DebianPackage[]> {
  const { packages, say = console.log } = options;
  const wanted = missingOf(packages);
  if (wanted.length === 0) return [];
  const words = wanted.join(' ');
  if (searchFor('apt-get') === undefined) {
    say(`Missing, by the names of their Debian packages: ${words}. There is no apt-get here.`);
    return wanted;
  }
  if (process.getuid?.() !== 0) {
    say(`Missing Debian packages. Install them with: sudo apt-get install -y ${words}`);
    return wanted;
  }
  say(`Installing Debian packages: ${words}`);
  const complaint = await withoutStartingServices(() => install(wanted));
  // They are wanted in the hosts of the lab only, not on the ports of this machine.
  for (const name of [
    'etcd',
    'nfs-ganesha',
    'nginx',
    'haproxy',
    'postgresql',
    'patroni',
    'prometheus',
    'rabbitmq-server',
    'mariadb',
    'redis-server',
    'unbound',
  ] as const) {
    if (wanted.some((item) => item.startsWith(name))) {
      await runProgram(['systemctl', 'disable', `${name}.service`]);
    }
  }
  for (const unit of wanted.flatMap((name) => broughtUnits[name] ?? [])) {
    await runProgram(['systemctl', 'disable', unit]);
  }
  const left = missingOf(wanted);
  if (left.length === 0) say('All Debian packages that this needs are installed now.');
  else say(`${complaint}\nStill missing; see: apt-get install -y ${left.join(' ')}`);
  return left;
}

/**
 * The same for what can do with less than all of them: without root nothing is installed or refused here, and whatever is
 * missing is told by who needs it.
 */
export async function prepareAsRoot(options: PrepareOptions): Promise<readonly DebianPackage[]> {
  return process.getuid?.() === 0 ? await prepare(options) : [];
}

function missingOf(packages: readonly DebianPackage[]): readonly DebianPackage[] {
  return [...new Set(packages)].filter(
    (name) => !proofs[name].every((proof) => searchFor(proof) !== undefined),
  );
}

/** The path of a program, also of one for root; undefined where there is none. */
function searchFor(proof: string): string | undefined {
  if (proof.startsWith('/')) return existsSync(proof) ? proof : undefined;
  const directories = `${process.env.PATH ?? ''}:/usr/local/sbin:/usr/sbin:/sbin:/usr/bin:/bin`;
  return directories
    .split(':')
    .map((directory) => join(directory, proof))
    .find((path) => isThere(path));
}

function isThere(path: string): boolean {
  try {
    accessSync(path);
    return true;
  } catch {
    return false;
  }
}

/** @returns what the package manager said where it failed; empty where all went well */
async function install(packages: readonly string[]): Promise<string> {
  const argv = ['install', '-y', '-q', '--no-install-recommends', ...packages];
  if ((await aptGet(argv)) === '') return '';
  // A fresh machine has no lists of packages yet, an old one has old ones.
  const noLists = await aptGet(['update', '-q']);
  const complaint = await aptGet(argv);
  return complaint === '' ? '' : `${noLists}\n${complaint}`.trim();
}

async function aptGet(argv: readonly string[]): Promise<string> {
  const env = { DEBIAN_FRONTEND: 'noninteractive' };
  const end = await runProgram(['apt-get', '-o', 'DPkg::Lock::Timeout=120', ...argv], { env });
  return end.exitCode === 0 ? '' : endText(end);
}

/** Debian starts what it installs, unless this file says no (policy-rc.d of invoke-rc.d(8)). */
async function withoutStartingServices<T>(work: () => Promise<T>): Promise<T> {
  const policy = '/usr/sbin/policy-rc.d';
  if (existsSync(policy)) return await work();
  writeFileSync(policy, '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  try {
    return await work();
  } finally {
    rmSync(policy);
  }
}

const choices: Readonly<Record<string, readonly DebianPackage[]>> = {
  demo: demoPackages,
  test: testPackages,
  models: modelPackages,
  package: packagePackages,
  machines: machinePackages,
  kernels: kernelPackages,
  all: [...testPackages, ...machinePackages, ...modelPackages],
};

if (import.meta.main) {
  const choice = process.argv[2] ?? 'all';
  const packages = choices[choice];
  if (packages === undefined) {
    console.error(`no set of packages ${choice}; there are: ${Object.keys(choices).join(', ')}`);
    process.exitCode = 64;
  } else {
    process.exitCode = (await prepare({ packages })).length === 0 ? 0 : 1;
  }
}
