/** Debian packages of well-known services, by the names of their programs and units. */
const packages: Readonly<Record<string, string>> = {
  apache2: 'apache2',
  bird: 'bird2',
  caddy: 'caddy',
  conntrack: 'conntrack',
  conntrackd: 'conntrackd',
  dnsmasq: 'dnsmasq',
  docker: 'docker.io',
  dovecot: 'dovecot-core',
  drbdadm: 'drbd-utils',
  fuser: 'psmisc',
  haproxy: 'haproxy',
  mariadb: 'mariadb-server',
  memcached: 'memcached',
  mosquitto: 'mosquitto',
  mysqld_safe: 'mariadb-server',
  named: 'bind9',
  'nfs-server': 'nfs-kernel-server',
  nft: 'nftables',
  nginx: 'nginx',
  pg_ctl: 'postgresql',
  ping: 'iputils-ping',
  podman: 'podman',
  postfix: 'postfix',
  postgresql: 'postgresql',
  'redis-server': 'redis-server',
  rsync: 'rsync',
  smbd: 'samba',
  squid: 'squid',
  unbound: 'unbound',
  virsh: 'libvirt-daemon-system',
};

/** Units that these packages start by themselves, and that would take the ports of the program that the cluster runs. */
const rivals: Readonly<Record<string, string>> = {
  apache2: 'apache2',
  bird: 'bird',
  conntrackd: 'conntrackd',
  haproxy: 'haproxy',
  mysqld_safe: 'mariadb',
  nginx: 'nginx',
  pg_ctl: 'postgresql',
  'redis-server': 'redis-server',
};

/** The Debian package that has a program or a unit; undefined: that is not known. */
export function packageOf(name: string): string | undefined {
  const version = /^\/usr\/lib\/postgresql\/(\d+)\//.exec(name)?.[1];
  if (version !== undefined) return `postgresql-${version}`;
  const base = baseOf(name);
  if (/^php[\d.]+-fpm$/.test(base)) return base;
  return Object.hasOwn(packages, base) ? packages[base] : undefined;
}

/** The unit to disable after the package of a program was installed; undefined: none. */
export function rivalOf(program: string): string | undefined {
  const base = baseOf(program);
  return Object.hasOwn(rivals, base) ? rivals[base] : undefined;
}

/** Programs in other directories, such as /opt, are from no package. */
function baseOf(name: string): string {
  return name
    .replace(/^(?:\/usr)?\/s?bin\/|^\/usr\/lib\/postgresql\/\d+\/bin\//, '')
    .replace(/(?:@.*)?(?:\.service)?$/, '');
}
