/** Units and init scripts of Debian's packages that write data which a second running copy would damage. */
export const databaseServices: readonly string[] = [
  'mysql mysqld mariadb postgresql redis redis-server valkey-server',
  'mongod rabbitmq-server slapd elasticsearch influxdb etcd cassandra',
  'nfs-server nfs-kernel-server smbd dovecot',
].flatMap((names) => names.split(' '));
