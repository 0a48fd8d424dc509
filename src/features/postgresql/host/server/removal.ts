import { ConfigFiles } from './config-files.ts';
import { readDisk } from './disk-state.ts';
import { findInstallation } from './installation.ts';
import type { Note } from './note-file.ts';
import { setRestarts } from './restarts.ts';
import { dropUnlogged, restoreUnlogged } from './unlogged.ts';

/** Unused slots would keep all WAL from now on. `$1`: the server is to take writes again. */
const stoppedScript = `cd "$PGDATA"; rm -rf pg_replslot/holdfast_[0-9]* pg_replslot/holdfast_archive; [ -z "$1" ] || rm -f standby.signal`;
const runningScript = `pg_ctl -s reload
psql -Xqw -h "$2" -p "$3" -d postgres -c "select pg_terminate_backend(active_pid, 5000), pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name ~ '^holdfast_([0-9]|archive\\$)'"
[ -z "$1" ] || [ ! -e "$PGDATA/standby.signal" ] || pg_ctl -s promote`;

/** Leaves the server of a removed resource as a plain one. The last primary takes writes, and the other copies stay read-only. */
export async function giveBack(note: Note): Promise<void> {
  const installation = await findInstallation(note.server);
  if (installation === undefined) return;
  await setRestarts(installation, false);
  const { identity, pid, limits } = await readDisk(installation);
  await new ConfigFiles(installation).remove(
    note.leads ? {} : limits,
    note.applied?.settings ?? {},
  );
  if (identity === undefined || identity !== note.identity) return;
  if (note.leads && pid === undefined) await restoreUnlogged(installation);
  await dropUnlogged(installation);
  const words = [note.leads ? 'yes' : '', installation.socketDirectory, String(installation.port)];
  await installation.sh(pid === undefined ? stoppedScript : runningScript, words);
}
