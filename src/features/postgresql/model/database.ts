import type { ClusterConfig } from '../../../model/config.ts';
import { type ResourceId, resourceId } from '../../../model/ids.ts';

declare module '../../../model/config.ts' {
  interface ClusterConfig {
    /** The resources with `agent: postgresql`. */
    readonly databases?: readonly DatabaseConfig[];
  }
}

/** The parameters of such a resource. They are not those of its servers, so that a change restarts only what needs it. */
export interface DatabaseConfig {
  /** The name in the file, which its promotable clone has too. */
  readonly name: ResourceId;
  /** The floating addresses of the primary and for readers, with their prefixes. */
  readonly address?: string | undefined;
  readonly readers?: string | undefined;
  /** Debian's name for the server, such as `15/main`. Undefined: the only one on each host. */
  readonly cluster?: string | undefined;
  /** The networks from which clients may log in with a password; by default that of `address`. See `admittedClients`. */
  readonly clients: readonly string[];
  /** The user has written `clients`, although it equals its default. */
  readonly namesUsualClients?: true | undefined;
  /** What the primary does with commits while it has no replica. */
  readonly withoutReplica: 'continue' | 'wait';
  readonly settings: Readonly<Record<string, string>>;
}

/** The primitives that a database consists of. */
export function partId(
  { name }: Pick<DatabaseConfig, 'name'>,
  part: 'server' | 'address' | 'readers',
): ResourceId {
  return resourceId(`${name}-${part}`);
}

export function databaseOf(
  config: Pick<ClusterConfig, 'databases'> | undefined,
  server: ResourceId,
): DatabaseConfig | undefined {
  return config?.databases?.find((it) => partId(it, 'server') === server);
}

/** The database of which a primitive is the server or an address. */
export function databaseWithPart(
  { databases }: Pick<ClusterConfig, 'databases'>,
  resource: string,
): DatabaseConfig | undefined {
  return databases?.find((it) => partsOfDatabase(it).some((id) => id === resource));
}

export function partsOfDatabase(database: DatabaseConfig): readonly ResourceId[] {
  const addresses = (['address', 'readers'] as const).filter((it) => database[it] !== undefined);
  return (['server', ...addresses] as const).map((part) => partId(database, part));
}

/** The name in the file of the database with these servers. */
export function databaseName(server: ResourceId): ResourceId {
  return resourceId(server.replace(/-server$/, ''));
}

/** The secret with the password of replication. */
export function secretName({ name }: Pick<DatabaseConfig, 'name'>): string {
  return `${name}-replication`;
}

/** The promotion rule depends on these settings, so holdfast alone writes them. */
export const ownSettings: readonly string[] = [
  'primary_conninfo',
  'primary_slot_name',
  'synchronous_standby_names',
  'restore_command',
  'recovery_target_timeline',
  'recovery_min_apply_delay',
  'hot_standby',
  'wal_log_hints',
  'wal_retrieve_retry_interval',
];
