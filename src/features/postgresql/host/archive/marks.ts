import type { Task } from '../../model/archive/protocol.ts';
import type { Server } from '../server/server.ts';

/** The archiver renames `.ready` to `.done` at any time, so the tests for them are in that order. */
const script = `umask 077; cd "$PGDATA/pg_wal/archive_status" || exit
while read -r name mark; do
  [ -f "../$name" ] || continue
  case $mark in
    done) : >"$name.done"; rm -f "$name.ready" ;;
    none) [ ! -e "$name.ready" ] || rm -f "$name.done" "$name.ready" ;;
    ready) [ -e "$name.ready" ] || [ -e "$name.done" ] || : >"$name.ready" ;;
    again) rm -f "$name.done"; : >"$name.ready" ;;
  esac
done`;

const archiverQuery = "select to_json(pid) from pg_stat_activity where backend_type = 'archiver'";

/** Changes what the archiver of the server will do with these files. The signal wakes the archiver, which would sleep for up to a minute. */
export async function setMarks(
  { installation, session }: Server,
  marks: Task['marks'],
): Promise<void> {
  if (marks.length === 0) return;
  await installation.sh(script, [], { input: marks.map((it) => `${it.join(' ')}\n`).join('') });
  const pid = await session.ask<number | null>(archiverQuery).catch(() => null);
  if (pid) await installation.sh('kill -s USR1 "$1" || true', [String(pid)]);
}
