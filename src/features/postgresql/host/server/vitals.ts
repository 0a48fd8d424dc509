/* What a running server shows of its health. It is asked once a second, and never on the way to a promotion. */

import { escapeLiteral } from 'pg';
import { baseFile, PASSWORD_FILE, pinFile, roleFile } from './config-files.ts';
import { AGENT_ROLE, REPLICA_ROLE, sqlList } from './session.ts';

/** The process that holds a slot of holdfast. */
export interface Sender {
  readonly pid: number;
  readonly slot: string;
  /** What a proven replica has flushed, or else what was sent. */
  readonly position: number | null;
}

export interface Vitals {
  readonly senders: readonly Sender[];
  /** The oldest transaction whose commit waits for a replica. */
  readonly waiter: string | null;
  /** The processes without a client, by their `backend_type`. */
  readonly workers: readonly {
    readonly pid: number;
    readonly type: string;
    readonly waitsOnClient: boolean;
  }[];
  /** It changes when one of the files that holdfast needs is changed or removed, and once more two seconds later. */
  readonly files: string;
  /** When the server has last read its files. */
  readonly loadedAt: string;
  readonly hasTls: boolean;
  /** It changes with `publishedRules`. */
  readonly rules: number | null;
  readonly superusers: readonly string[];
  /** It changes with the password, the attributes and the rights of holdfast's roles. */
  readonly roles: string | null;
  /** Only superusers can still connect, or nearly so. */
  readonly isCrowded: boolean;
}

/** The functions that pg_rewind calls. */
export const rewindFunctions: readonly string[] = [
  'pg_ls_dir(text, boolean, boolean)',
  'pg_stat_file(text, boolean)',
  'pg_read_binary_file(text)',
  'pg_read_binary_file(text, bigint, bigint, boolean)',
];

/** The access rules that the primary has published. */
export const publishedRules: string = `shobj_description(to_regrole('${AGENT_ROLE}'), 'pg_authid')`;

export function vitalsQuery(configDirectory: string): string {
  const inEtc = (name: string): string => `${configDirectory}/${name}`;
  const watched = sqlList(['postgresql.auto.conf', inEtc(baseFile)]);
  return `select json_build_object(
  'senders', array(select json_build_object('pid', pid, 'slot', slot_name, 'position', case when application_name like '% %' then sent_lsn else flush_lsn end - '0/0')
    from pg_replication_slots join pg_stat_replication on pid = active_pid where slot_name ~ '^holdfast_[0-9]+_[0-9]+$'),
  'waiter', (select backend_xid::text from pg_stat_activity where wait_event = 'SyncRep' order by age(backend_xid) desc nulls last limit 1),
  'workers', array(select json_build_object('pid', pid, 'type', backend_type, 'waitsOnClient', coalesce(wait_event_type in ('Lock', 'BufferPin'), false))
    from pg_stat_activity where backend_type in ('startup', 'walreceiver', 'walwriter', 'checkpointer', 'archiver', 'slotsync worker')),
  'files', (select string_agg(concat(size, change, change > now() - interval '2 s'), ',')
      from unnest(${watched} || array[current_setting('config_file'), current_setting('hba_file'), current_setting('ident_file')]) path, pg_stat_file(path, true))
    || (select count(size) from unnest(${sqlList([pinFile, inEtc(roleFile), inEtc(PASSWORD_FILE)])}) path, pg_stat_file(path, true)),
  'loadedAt', pg_conf_load_time(),
  'hasTls', current_setting('ssl')::boolean,
  'rules', hashtext(${publishedRules}),
  'superusers', array(select rolname from pg_authid where rolsuper and rolname not in ('${AGENT_ROLE}', '${REPLICA_ROLE}') order by 1),
  'roles', (select hashtext(string_agg(concat(it, pg_has_role(it.oid, 'pg_checkpoint', 'usage'), has_database_privilege(it.oid, 'postgres', 'connect'),
      ${rewindFunctions.map((it) => `has_function_privilege(it.oid, ${escapeLiteral(it)}, 'execute')`).join()}), '' order by rolname))::text
    from pg_authid it where rolname in ('${AGENT_ROLE}', '${REPLICA_ROLE}')),
  'isCrowded', (select count(*) from pg_stat_activity where backend_type = 'client backend') + 2
    >= (select sum(case name when 'max_connections' then setting::int else -setting::int end) from pg_settings
      where name in ('max_connections', 'superuser_reserved_connections', 'reserved_connections')))`;
}
