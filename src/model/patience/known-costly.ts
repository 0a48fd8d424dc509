import { knownType } from '../agents/known-agents.ts';
import type { PrimitiveConfig } from '../config.ts';
import { kindOf } from '../kinds/kinds.ts';

/** Names of units, init scripts, programs and images, without a version and `-server`. */
const databases: readonly string[] = [
  'postgres postgresql postmaster patroni postgis timescaledb',
  'mysql mysqld mysqld_safe mariadb mariadbd mariadbd-safe percona mssql',
  'redis valkey keydb mongo mongod mongodb couchdb cassandra clickhouse',
  'elasticsearch opensearch influxdb influxd etcd rabbitmq slapd',
].flatMap((names) => names.split(' '));

const machines = /^(?:VirtualDomain|Xen|qemu-kvm|qemu-system-\w+)$/;

/** Recognizes the resources whose restart loses more than its time shows: sessions, caches and unsaved data. */
export function knownCostly({
  agent,
  parameters,
}: PrimitiveConfig): 'database' | 'machine' | undefined {
  const kind = kindOf(agent);
  const word = kind.service?.(agent) ?? kind.word?.(agent) ?? '';
  const programs = programsIn(kind.command?.(parameters) ?? '');
  const names = [word, ...programs, parameters.image ?? '', parameters.binfile ?? ''].map(
    plainName,
  );
  if (knownType(word)?.isDatabase || names.some((name) => databases.includes(name)))
    return 'database';
  return names.some((name) => machines.test(name)) ? 'machine' : undefined;
}

/** The first word of each command in a line for the shell. */
function programsIn(line: string): readonly string[] {
  return line
    .split(/[;&\n]/)
    .flatMap((command) => /^\s*(?:exec\s+)?(\S+)/.exec(command)?.[1] ?? []);
}

/** `postgresql@15-main.service`, `/usr/bin/redis-server` and `library/mongo:7` become one word each. */
function plainName(text: string): string {
  const last = text.slice(text.lastIndexOf('/') + 1);
  return last.replace(/[@:].*|\.service$/, '').replace(/-server$|-\d[\d.]*$/, '');
}
