import { ownSettings } from '../../model/database.ts';
import type { Follower } from '../../model/replicas/protocol.ts';
import type { ServerFacts } from '../../model/replicas/replica-set.ts';
import { neededSettings } from '../../model/risks.ts';
import { FIRST_USER_OID, limitSettings, segmentName } from './disk-state.ts';
import { AGENT_ROLE, REPLICA_ROLE, sqlList } from './session.ts';

const isOurFile = "sourcefile ~ '/(zz-holdfast-[^/]*|pgsql_tmp/holdfast.conf)$'";

/** What a running server says about itself. */
export interface Live {
  readonly identity: string;
  readonly startedAt: string;
  /** Null for a replica. */
  readonly timeline: string | null;
  /** Flushed on a primary, and replayed on a replica. */
  readonly position: number;
  readonly received: number | null;
  readonly receiver: { readonly pid: number; readonly isStreaming: boolean } | null;
  /** What the startup process waits for. */
  readonly wait: string | null;
  /** The mark of the role file that is in effect. */
  readonly role: string | null;
  readonly hasSource: boolean;
  /** `synchronous_standby_names`, as it is in effect. */
  readonly standbyNames: string;
  /** The files of others that set one of `ownSettings`. */
  readonly rivals: readonly string[];
  readonly followers: readonly Follower[];
  /** The connections whose acknowledgements count. */
  readonly acknowledging: readonly string[];
  /** Those of them that are not holdfast's. */
  readonly namesakes: readonly string[];
  readonly slots: readonly string[];
  readonly lostSlots: readonly string[];
  readonly segmentBytes: number;
}

/** The wait is read before the position, so a position that comes with the wait for more WAL is final. */
export const liveQuery: string = `select json_build_object(
  'identity', (select system_identifier::text from pg_control_system()),
  'startedAt', pg_postmaster_start_time(),
  'receiver', (select json_build_object('pid', pid, 'isStreaming', exists(select from pg_stat_wal_receiver where status = 'streaming'))
    from pg_stat_activity where backend_type = 'walreceiver' limit 1),
  'wait', (select wait_event from pg_stat_activity where backend_type = 'startup'),
  'timeline', case when not pg_is_in_recovery() then left(pg_walfile_name(pg_current_wal_lsn()), 8) end,
  'acknowledging', array(select application_name from pg_stat_replication where sync_priority > 0),
  'position', case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end - '0/0',
  'received', pg_last_wal_receive_lsn() - '0/0',
  'role', current_setting('holdfast.role', true),
  'hasSource', current_setting('primary_conninfo') || current_setting('restore_command') <> '',
  'standbyNames', current_setting('synchronous_standby_names'),
  'namesakes', array(select distinct application_name from pg_stat_replication where sync_priority > 0 and state <> 'startup' and usename <> '${REPLICA_ROLE}'),
  'rivals', array(select distinct sourcefile from pg_settings where name = any(${sqlList(ownSettings)}) and context = 'sighup' and not ${isOurFile}),
  'followers', array(select json_build_object('node', application_name, 'position', flush_lsn - '0/0', 'lag', greatest(0, pg_current_wal_flush_lsn() - replay_lsn))
    from pg_stat_replication where not pg_is_in_recovery() and usename = '${REPLICA_ROLE}' and application_name not like '% %' and flush_lsn is not null order by application_name),
  'slots', array(select slot_name from pg_replication_slots where slot_name ~ '^holdfast_[0-9]+_[0-9]+$'),
  'lostSlots', array(select slot_name from pg_replication_slots where wal_status = 'lost'),
  'segmentBytes', pg_size_bytes(current_setting('wal_segment_size')))`;

export interface Facts extends ServerFacts {
  readonly addresses: readonly string[];
  /** The limits that it will have after a restart. */
  readonly nextLimits: Readonly<Record<string, number>> | null;
  /** A setting of holdfast waits for a restart. */
  readonly isRestartDue: boolean;
  /** The settings of holdfast that a later file overrides. */
  readonly overridden: readonly string[];
  /** Those of `neededSettings` that are off. */
  readonly unsafe: readonly string[];
  /** The databases and roles whose commits do not wait for a replica's disk. */
  readonly unwaited: readonly string[];
  /** Those of the C library that its databases use. */
  readonly locales: readonly string[];
  /** The lines of its files that it rejects. */
  readonly typos: readonly string[];
  readonly logicalSlots: readonly LogicalSlot[];
  /** A rule that is not for the roles of holdfast admits more than this host. */
  readonly admitsOthers: boolean;
}

export interface LogicalSlot {
  readonly name: string;
  /** Its consumer has asked that it survives a promotion, which needs PostgreSQL 17. */
  readonly isFailover: boolean;
  /** It was made as a copy of a primary's slot. */
  readonly isSynced: boolean;
  /** It is permanent and valid. */
  readonly isUsable: boolean;
  readonly isActive: boolean;
}

const traits = [
  'port',
  'ssl',
  'wal_level',
  'archive_mode',
  'synchronous_commit',
  'shared_preload_libraries',
  'TimeZone',
];
const limits = sqlList(Object.keys(limitSettings));

export const factsQuery: string = `with files as materialized (select * from pg_file_settings),
  last as (select distinct on (name) * from files order by name, seqno desc)
select json_build_object(
  'port', current_setting('port')::int,
  'addresses', regexp_split_to_array(current_setting('listen_addresses'), '[ ,]+'),
  'limits', (select json_object_agg(name, setting::int) from pg_settings where name = any(${limits})),
  'nextLimits', (select json_object_agg(name, setting::int) from last where name = any(${limits}) and setting ~ '^[0-9]{1,5}$'),
  'traits', (select jsonb_object_agg(name, setting) from pg_settings where name = any(${sqlList(traits)})) || (
    select jsonb_build_object('pg_hba.conf', hashtext(string_agg(row(type, database, user_name, address, netmask, auth_method)::text, ''))::text)
    from pg_hba_file_rules where not user_name && ${sqlList([AGENT_ROLE, REPLICA_ROLE])}),
  'admitsOthers', exists(select from pg_hba_file_rules where type <> 'local' and auth_method <> 'reject'
    and address !~ '^(127[.].*|::1|localhost|samehost)$' and not user_name && ${sqlList([AGENT_ROLE, REPLICA_ROLE])}),
  'pendingRestart', array(select name from pg_settings where pending_restart order by name),
  'isRestartDue', exists(select from pg_settings where pending_restart and (${isOurFile} or name in (select name from last where ${isOurFile}))),
  'unsafe', array(select name from pg_settings where name = any(${sqlList(Object.keys(neededSettings))}) and setting = 'off' order by name),
  'unwaited', array(select concat_ws(' in ', 'the role ' || rolname, 'the database ' || datname)
    from pg_db_role_setting left join pg_database d on d.oid = setdatabase left join pg_roles r on r.oid = setrole, unnest(setconfig) line
    where line ~* '^synchronous_commit=(?!(on|true|yes|1|remote_apply)$)' order by 1 limit 20),
  'typos', array(select concat(sourcefile, ':', sourceline, ' (', error, ')') from files
      where error is not null and not ${isOurFile} and not exists(select from pg_settings it where lower(it.name) = lower(files.name) and context = 'postmaster')
    union all select concat('line ', line_number, ' of pg_hba.conf (', error, ')') from pg_hba_file_rules where error is not null limit 3),
  'locales', array(select distinct name from pg_database, unnest(array[datcollate, datctype]::text[]) name where datallowconn order by 1),
  'logicalSlots', array(select json_build_object('name', slot_name, 'isActive', active, 'isFailover', fields @> '{"failover": true}', 'isSynced', fields @> '{"synced": true}',
      'isUsable', not temporary and wal_status is distinct from 'lost' and fields ->> 'invalidation_reason' is null)
    from pg_replication_slots it, to_jsonb(it) fields where slot_type = 'logical' order by slot_name),
  'overridden', array(select name || ' in ' || last.sourcefile from last join files using (name)
    where files.${isOurFile} and not last.${isOurFile} and files.setting <> last.setting and name <> all(${sqlList(ownSettings)})))`;

export interface WrongLine {
  readonly file: string;
  readonly line: number;
}

/** The lines that keep a reload from applying anything. A wrong value affects only its own setting. */
export const wrongLinesQuery: string = `select to_json(array(select distinct jsonb_build_object('file', sourcefile, 'line', sourceline)
  from pg_file_settings where error ~ '^(syntax error|unrecognized configuration parameter|could not open)' and not ${isOurFile}))`;

/** The counter of object ids says nothing, because the statistics of autovacuum use it too. */
export const userObjectsQuery: string = `select to_json(exists(select from pg_largeobject_metadata) or ${[
  'database',
  'authid',
  'namespace',
  'type',
  'proc',
]
  .map((catalog) => `exists(select from pg_${catalog} where oid >= ${FIRST_USER_OID})`)
  .join(' or ')})`;

export function holdersQuery(slots: readonly string[]): string {
  return `select to_json(array(select active_pid from pg_replication_slots where slot_name = any(${sqlList(slots)}) and active))`;
}

export function dropSlotsQuery(names: readonly string[]): string {
  return `do $$ begin
  perform pg_terminate_backend(active_pid, 5000) from pg_replication_slots where slot_name = any(${sqlList(names)}) and active;
  perform pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name = any(${sqlList(names)}); end $$`;
}

export function createSlotsQuery(names: readonly string[]): string {
  return `do $$ begin perform pg_create_physical_replication_slot(name, true) from unnest(${sqlList(names)}) name; end $$`;
}

/** What a replica learns from its source. */
export interface SourceState {
  readonly identity: string;
  readonly version: number;
  /** Null: it is not the primary of the expected term. */
  readonly position: number | null;
  readonly oldestSegment: string;
  readonly tablespaces: readonly string[];
}

export function sourceQuery(slot: string): string {
  return `select json_build_object(
  'identity', (select system_identifier::text from pg_control_system()),
  'version', current_setting('server_version_num')::int / 10000,
  'position', (select pg_current_wal_flush_lsn() - '0/0' from pg_replication_slots where slot_name = '${slot}' and not pg_is_in_recovery()),
  'tablespaces', array(select place from pg_tablespace, pg_tablespace_location(oid) place where place like '/%'),
  'oldestSegment', (select min(substr(name, 9) collate "C") from pg_ls_dir('pg_wal', true, false) name where name ~ '^[0-9A-F]{24}$'))`;
}

/** A hash of the last WAL file up to a position, on the newest timeline; null without that file. */
export function walHashQuery(position: number, segmentBytes: number): string {
  const last = position - 1;
  return `select to_json(encode(sha256(pg_read_binary_file('pg_wal/' || max(name collate "C"), 0, ${(last % segmentBytes) + 1}, true)), 'hex'))
  from pg_ls_dir('pg_wal', true, false) name where name ~ '^[0-9A-F]{8}${segmentName(last, segmentBytes)}$'`;
}
