import type { RunningServer } from '../../model/archive/protocol.ts';
import { lsnText } from '../server/disk-state.ts';
import type { Position } from './stock-taking.ts';

/** It keeps the WAL that is not archived yet. No client uses it, so only holdfast moves it. */
export const ARCHIVE_SLOT = 'holdfast_archive';

export interface Archiver extends Position, Omit<RunningServer, 'primary'> {
  /** The file of its last attempt, if that has failed. */
  readonly failedFile: string | null;
  /** In seconds since 1970. */
  readonly succeededAt: number | null;
  /** `position` is null once the server has given the slot up, because of max_slot_wal_keep_size. */
  readonly slot: { readonly position: number | null } | null;
}

export const archiverQuery: string = `select json_build_object(
  'identity', (select system_identifier::text from pg_control_system()),
  'timeline', case when not pg_is_in_recovery() then left(pg_walfile_name(pg_current_wal_lsn()), 8) end,
  'position', case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end - '0/0',
  'mode', current_setting('archive_mode'),
  'hasLibrary', current_setting('archive_library') <> '',
  'segmentBytes', pg_size_bytes(current_setting('wal_segment_size')),
  'failedFile', case when last_failed_time > coalesce(last_archived_time, '-infinity') then last_failed_wal end,
  'succeededAt', extract(epoch from greatest(last_archived_time, pg_postmaster_start_time())),
  'slot', (select json_build_object('position', case when wal_status <> 'lost' then restart_lsn - '0/0' end)
    from pg_replication_slots where slot_name = '${ARCHIVE_SLOT}'))
from pg_stat_archiver`;

/** The statement that makes the slot keep the WAL from a position on, or that removes it; undefined: nothing is to do. */
export function slotQuery(
  { slot, position }: Pick<Archiver, 'slot' | 'position'>,
  keepsFrom: number | undefined,
): string | undefined {
  const drop = `perform pg_drop_replication_slot('${ARCHIVE_SLOT}');`;
  const create = `perform pg_create_physical_replication_slot('${ARCHIVE_SLOT}', true);`;
  const block = (body: string): string => `do $$ begin ${body} end $$`;
  if (keepsFrom === undefined) return slot === null ? undefined : block(drop);
  if (slot === null) return block(create);
  if (slot.position === null) return block(`${drop} ${create}`);
  const target = Math.min(keepsFrom, position);
  return target > slot.position
    ? block(`perform pg_replication_slot_advance('${ARCHIVE_SLOT}', '${lsnText(target)}');`)
    : undefined;
}
