/** What the configuration alone says about the data of a well-known server. The store depends on it, so a change needs a feature level. */

import { knownServer, serverNames } from '../agents/known-server.ts';
import type { PrimitiveConfig } from '../config.ts';
import { kindOf } from '../kinds/kinds.ts';

export interface KnownData {
  /** It is presumed to have data even if its directory is unknown. */
  readonly isDatabase: boolean;
  /** The directory that its parameters name, or the one of its Debian package. Undefined: only its node can find it. */
  readonly directory: string | undefined;
}

const usualDirectories: ReadonlyMap<string, string> = new Map(
  Object.entries({
    'mysql mysqld mariadb': '/var/lib/mysql',
    postgresql: '/var/lib/postgresql',
    'mongod mongodb': '/var/lib/mongodb',
    clickhouse: '/var/lib/clickhouse',
    cassandra: '/var/lib/cassandra',
    elasticsearch: '/var/lib/elasticsearch',
    opensearch: '/var/lib/opensearch',
    influxdb: '/var/lib/influxdb',
    etcd: '/var/lib/etcd',
    slapd: '/var/lib/ldap',
    redis: '/var/lib/redis',
    valkey: '/var/lib/valkey',
    keydb: '/var/lib/keydb',
    rabbitmq: '/var/lib/rabbitmq',
    mosquitto: '/var/lib/mosquitto',
    postfix: '/var/spool/postfix',
    exim4: '/var/spool/exim4',
    dovecot: '/var/mail',
  }).flatMap(([names, directory]) => names.split(' ').map((name) => [name, directory] as const)),
);

/** Most clients of these prefer an empty server to none. */
const moving: readonly string[] = ['redis', 'valkey', 'keydb', 'rabbitmq', 'rabbitmq-cluster'];

const directoryOption = /\s(?:--data-?dir|--dbpath|--pgdata|-D)[=\s]\s*(\/[\w./@+-]+)(?:\s|$)/;

/** Undefined: it is not known to keep data. */
export function knownData(primitive: PrimitiveConfig): KnownData | undefined {
  const { agent, parameters } = primitive;
  const kind = kindOf(agent);
  const names = serverNames(primitive);
  const isDatabase =
    knownServer(primitive) === 'database' && !names.some((name) => moving.includes(name));
  const command = kind.command?.(parameters);
  // A command line is not bound to the settings of a package.
  const usual = command === undefined ? usualDirectories.get(names[0] ?? '') : undefined;
  if (!isDatabase) return usual === undefined ? undefined : { isDatabase, directory: usual };
  const given = parameters.datadir ?? parameters.pgdata ?? directoryOption.exec(command ?? '')?.[1];
  return {
    isDatabase,
    directory: given?.startsWith('/') ? given.replace(/(?<=.)\/+$/, '') : usual,
  };
}
