import type { PgsqlCopy } from './pgsql-agent.ts';

/** Exit codes of the script. Any other failure is that of the copy itself. */
export const replaceCodes = { notExchangeable: 10, running: 11, conflict: 12 } as const;

/*
 * The script may be killed anywhere, and the next run continues:
 * - The lock keeps the cluster from starting the server. It is removed last.
 * - The lock gets the inode of the new directory when that is complete. So the next run finishes the exchange, and does not
 *   keep the new data as the former one.
 *   The owner of the database may replace the lock by a link, so root writes only to the file that it has opened and checked.
 * - Saved data is deleted only if it has the mark `holdfast-superseded`. Without it, it may have the only copy of some commits.
 * - timeout(1) passes the death of the script on to both processes of pg_basebackup.
 */
const script = `data=$(readlink -f "$1" || echo "$1") lock=$2 programs=$3 owner=$4 connection=$5 is_auto=$7
fresh=$data.holdfast-new former=$data.$6
fail() { echo "$2" >&2; exit "$1"; }
as_owner() { HOME='' setpriv --reuid="$owner" --regid="$(id -g "$owner")" --init-groups --pdeathsig TERM timeout 0 "$@" 9<&-; }
is_complete() { [ -d "$1" ] && [ "$(stat -c %i "$1")" = "$(cat "$lock")" ]; }
megabytes() { if [ -e "$1" ]; then du -smx "$1" | cut -f1; else echo 0; fi; }
remove() { [ ! -e "$1" ] || find "$1" -xdev -delete; }
check_stopped() {
  ! as_owner "$programs/pg_ctl" -D "$data" status >/dev/null 2>&1 || fail ${replaceCodes.running} "PostgreSQL is running in $data on this node"
  [ -e "$lock" ] || fail ${replaceCodes.conflict} "the copy was unlocked in the meantime"
}
set -e
cd /
check_stopped
exec 9<"$lock"
[ "$(stat -c %d:%i "$lock")" = "$(stat -L -c %d:%i /proc/self/fd/9)" ] || fail 1 "$lock must not be a symbolic link"
flock -n 9 || fail ${replaceCodes.conflict} "the data of the primary is already being copied to this node"
if [ ! -e "$data" ] && is_complete "$fresh"; then mv -T "$fresh" "$data"; fi
if ! is_complete "$data"; then
  [ -d "$data" ] && ! mountpoint -q "$data" || fail ${replaceCodes.notExchangeable} "$data is missing or a mount point, so it cannot be exchanged"
  remove "$fresh"
  if [ -e "$former" ] && [ ! -e "$former/holdfast-superseded" ]; then mv -T "$former" "$former-$(date -u +%Y%m%dT%H%M%SZ)"; fi
  if [ -n "$is_auto" ]; then
    needed=$(($(megabytes "$data") * 11 / 10))
    free=$(($(df -Pk "$data" | awk 'END { print int($4 / 1024) }') + $(megabytes "$former")))
    [ "$free" -ge "$needed" ] || fail 1 "a copy beside $data needs $needed MB, and $free MB are free"
  fi
  remove "$former"
  trap 'remove "$fresh"' EXIT
  install -d -m 700 -o "$owner" "$fresh"
  as_owner "$programs/pg_basebackup" -d "$connection" -D "$fresh" --wal-method=stream --checkpoint=fast --no-password
  check_stopped
  stat -c %i "$fresh" >/proc/self/fd/9
  sync "$lock"
  mv -T "$data" "$former"
  trap - EXIT
  mv -T "$fresh" "$data"
  [ -z "$is_auto" ] || mkdir -p "$former/holdfast-superseded"
fi
sync "$data/.."
rm "$lock"
sync "\${lock%/*}"
echo "$former"`;

/** Without these, a copy would wait for two hours for a primary that has lost its power. The options of the resource win. */
const keepalives = 'keepalives_idle=20 keepalives_interval=5 keepalives_count=4';

/**
 * The command that replaces the data of a locked PostgreSQL by a copy of its primary, and removes the lock. It runs as root,
 * and prints the directory with the former data.
 * @param suffix of that directory
 * @param isAuto the primary is proven to have all confirmed commits, so the next run may delete the saved data. The command
 *   does not begin without room for a copy of the size of the present data
 */
export function replaceCommand(
  { dataDirectory, lockFile, programDirectory, owner, connection }: PgsqlCopy,
  suffix: string,
  isAuto: boolean,
): readonly string[] {
  const copy = [dataDirectory, lockFile, programDirectory, owner, `${keepalives} ${connection}`];
  return ['/bin/sh', '-c', script, 'sh', ...copy, suffix, isAuto ? 'yes' : ''];
}
