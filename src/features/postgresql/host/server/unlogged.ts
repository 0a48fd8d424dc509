/*
 * Each copy starts as a replica, and PostgreSQL then deletes the files of unlogged tables. So a primary that was shut down cleanly
 * first gets hard links to those files, and a copy of pg_control. As long as it has taken no WAL, nothing else has changed, and both
 * together give the data directory as the primary has left it.
 */

import type { Installation } from './installation.ts';

/** Backup tools leave out directories with such a name. */
const head = `kept=pgsql_tmp.holdfast-unlogged
databases() { ls -d base/[0-9]* pg_tblspc/*/PG_"$(cat PG_VERSION)"_*/[0-9]* 2>/dev/null || true; }
drop() { rm -rf $kept; for it in $(databases); do [ ! -d $it/$kept ] || rm -rf "\${it:?}/$kept"; done; }`;

/** Runs in the data directory before each start, with the programs of PostgreSQL in `PATH`. */
export const keepScript: string = `${head}
[ -e standby.signal ] && LC_ALL=C pg_controldata . | grep -q 'state: *shut down$' || exit 0
drop; umask 077; found=
for it in $(databases); do
  set -- $it/*_init; [ -e "$1" ] || continue
  found=yes; mkdir $it/$kept
  ls $it | awk -F '[._]' -v at=$it/ '/_init$/ { has[$1]; next } { all[$0] = $1 } END { for (name in all) if (all[name] in has) print at name }' |
    xargs -r ln -t $it/$kept
  sync $it/$kept $it
done
[ -n "$found" ] || exit 0
mkdir -p $kept/global; cp global/pg_control $kept/new; sync $kept/new; mv $kept/new $kept/global/pg_control; sync $kept/global $kept .`;

/** Exits unless the files are kept, and the WAL still ends with the checkpoint of that shutdown. */
const checkScript = `cd "$PGDATA"; ${head}
[ -f $kept/global/pg_control ] || exit 0
field() { pg_controldata $1 | sed -n "s/^Latest checkpoint$2: *//p"; }
at=$(field $kept ' location'); line=$(field $kept "'s TimeLineID")
[ "$at" = "$(field . ' location')" ] || exit 0
for it in pg_wal/*.history; do [ ! -f $it ] || [ $((0x$(basename $it .history))) -le "$line" ] || exit 0; done
[ "$(pg_waldump -p pg_wal -t "$line" -s "$at" -n 2 2>/dev/null | grep -c ^rmgr)" = 1 ] || exit 0`;

const restoreScript = `${checkScript}
for it in $(databases); do
  [ -d $it/$kept ] || continue
  for file in $it/$kept/*; do [ ! -f $file ] || [ -e $it/\${file##*/} ] || echo $file; done | xargs -r ln -t $it
  sync $it
done
cp -p $kept/global/pg_control $kept/new; sync $kept/new; mv $kept/new global/pg_control; sync global
drop; echo yes`;

/** An unlogged table has a file with the rows that it gets after a recovery. */
const findScript = `find -L "$PGDATA/base" "$PGDATA/pg_tblspc" -name '*_init' -print -quit 2>/dev/null || true`;

export async function hasUnloggedTables(installation: Installation): Promise<boolean> {
  return (await installation.sh(findScript)) !== '';
}

export async function canRestoreUnlogged(installation: Installation): Promise<boolean> {
  return (await installation.sh(`${checkScript}\necho yes`)) !== '';
}

/** The server must be stopped. Returns whether it is a cleanly stopped primary again, but for its standby.signal. */
export async function restoreUnlogged(installation: Installation): Promise<boolean> {
  return (await installation.sh(restoreScript)) !== '';
}

export async function dropUnlogged(installation: Installation): Promise<void> {
  await installation.sh(`cd "$PGDATA"; ${head}\ndrop`);
}
