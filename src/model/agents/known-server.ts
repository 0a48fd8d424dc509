import type { PrimitiveConfig } from '../config.ts';
import { kindOf } from '../kinds/kinds.ts';
import { knownType } from './known-agents.ts';

/** Names of units, init scripts, programs and images, without a version and `-server`. The store keeps these with their data, so a change needs a feature level. */
const databases: readonly string[] = [
  'postgres postgresql postmaster patroni postgis timescaledb',
  'mysql mysqld mysqld_safe mariadb mariadbd mariadbd-safe percona mssql',
  'redis valkey keydb mongo mongod mongodb couchdb cassandra clickhouse',
  'elasticsearch opensearch influxdb influxd etcd rabbitmq slapd',
].flatMap((names) => names.split(' '));

/** Brokers of messages that are not among the databases. */
const brokers: readonly string[] = [
  'mosquitto eclipse-mosquitto emqx vernemq nanomq hivemq hivemq-ce hivemq4',
  'activemq activemq-artemis activemq-classic artemis qpidd rabbitmq-server-ha lavinmq',
  'kafka cp-kafka kafka-server-start.sh redpanda pulsar nats nsqd beanstalkd gearmand gearman-job',
].flatMap((names) => names.split(' '));

const machines = /^(?:VirtualDomain|Xen|qemu-kvm|qemu-system-\w+)$/;

/** Recognizes a server that keeps data for its clients, by the name of its agent, unit, program or image. */
export function knownServer(
  primitive: PrimitiveConfig,
): 'database' | 'broker' | 'machine' | undefined {
  const word = wordOf(primitive);
  const names = serverNames(primitive);
  if (knownType(word)?.isDatabase || names.some((name) => databases.includes(name)))
    return 'database';
  if (names.some((name) => brokers.includes(name))) return 'broker';
  return names.some((name) => machines.test(name)) ? 'machine' : undefined;
}

/** The names of its agent or unit, its programs and its image, without paths and versions. */
export function serverNames(primitive: PrimitiveConfig): readonly string[] {
  const { agent, parameters } = primitive;
  const programs = programsIn(kindOf(agent).command?.(parameters) ?? '');
  const names = [wordOf(primitive), ...programs, parameters.image ?? '', parameters.binfile ?? ''];
  return names.map(plainName).filter((name) => name !== '');
}

function wordOf({ agent }: PrimitiveConfig): string {
  const kind = kindOf(agent);
  return kind.service?.(agent) ?? kind.word?.(agent) ?? '';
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
