/*
 * The scripts of a full copy. Each place that holds data (the data directory, a linked pg_wal, a tablespace) gets the new copy in a
 * directory of its own inside it. That needs no right to the parent, and stays on the same disk. Backup tools leave that name out.
 */

const newName = 'new=pgsql_tmp.holdfast';
const names = `${newName} old=pgsql_tmp.holdfast-old`;
const backup = 'exec pg_basebackup -l holdfast -w -c fast -X stream --no-manifest --progress';

/** Until the copy is complete, links in the configuration directory remember where it writes WAL and tablespaces, for the next attempt. */
const remember = `link=$ETC/holdfast.pg_wal; [ ! -L pg_wal ] || ln -sfn "$(readlink -m pg_wal)" "$link"`;

/** Fails if no copy could be put into this data directory. */
export const layoutScript = `! mountpoint -q "$PGDATA/pg_wal" || [ -L "$PGDATA/pg_wal" ] ||
  { echo "error: pg_basebackup cannot fill the mount point $PGDATA/pg_wal: mount that disk elsewhere, and make pg_wal a link" >&2; exit 1; }`;

/** Deletes the present data, and copies into its place. If the disk of pg_wal is gone for good, the WAL stays in the data directory. */
export const directScript: string = `umask 077; mkdir -p "$PGDATA"; cd "$PGDATA"; ${names}; ${remember}
source=$1 slot=$2 version=$3; shift 3
for it in pg_tblspc/* "$ETC"/holdfast.space-*; do rm -rf "$it"/PG_"$version"_* "$it/\${new:?}" "$it/\${old:?}"; done
find . -mindepth 1 -delete
for space; do [ -n "$(ls -A "$space" 2>/dev/null)" ] || ln -sfn "$space" "$ETC/holdfast.space-$((count += 1))"; done
set -- -d "$source" -S "$slot"
if [ -L "$link" ] && mkdir -p "$(readlink "$link")" 2>/dev/null && [ -w "$link" ]; then
  find "$link/" -mindepth 1 -delete; set -- "$@" --waldir="$(readlink "$link")"
fi
${backup} -D "$PGDATA" "$@"`;

/** Copies beside the present data, and changes none of it. */
export const besideScript: string = `umask 077; cd "$PGDATA"; ${newName}
source=$1 slot=$2 version=$3; shift 3
for space; do
  shift; own=
  for it in pg_tblspc/*; do [ ! "$it" -ef "$space" ] || own=yes; done
  [ -n "$own" ] || ! ls -d "$space"/PG_"$version"_* >/dev/null 2>&1 || { echo "error: $space has data of another server" >&2; exit 1; }
  escaped=$(printf %s "$space" | sed 's/=/\\\\=/g'); set -- "$@" -T "$escaped=$escaped/$new"
done
[ ! -L pg_wal ] || set -- "$@" --waldir="$(readlink -f pg_wal)/$new"
${backup} -D "$PGDATA/$new" -d "$source" -S "$slot" "$@"`;

/** Exchanges the two copies by renaming, which takes a moment whatever their size. `$1`: the version. */
export const exchangeScript: string = `umask 077; cd "$PGDATA"; ${names}; ${remember}
exchange() {
  mkdir -p "$1/$old"
  find "$1/" -mindepth 1 -maxdepth 1 -name "$2" ! -name $new ! -name $old ! -name lost+found -exec mv -t "$1/$old" {} +
  find "$1/$new" -mindepth 1 -maxdepth 1 -exec mv -t "$1" {} +
  rmdir "$1/$new"; sync "$1"
}
for it in $new/pg_wal $new/pg_tblspc/*; do
  to=$(readlink "$it") && [ "\${to##*/}" = $new ] || continue
  to=\${to%/*}; ln -sfn "$to" "$it"
  case $it in
    */pg_wal) exchange "$to" '*' ;;
    *) ln -sfn "$to" "$ETC/holdfast.space-$((count += 1))"; exchange "$to" "PG_$1_*" ;;
  esac
done
sync $new/pg_tblspc; exchange . '*'`;

/** Removes an unfinished new copy, and the old one after an exchange. `$1`: the version; then more tablespaces to look in. */
export const tidyScript: string = `cd "$PGDATA" 2>/dev/null || exit 0; ${names}; version=$1; shift
for it in $old/pg_tblspc/*; do
  used=; for other in pg_tblspc/*; do [ ! "$it" -ef "$other" ] || used=yes; done
  [ -n "$used" ] || rm -rf "$it"/PG_"$version"_*
done
for it in "$@" $new/pg_tblspc/*/.. pg_tblspc/* pg_wal .; do
  it=$(readlink -e "$it") || continue
  rm -rf "$it/\${new:?}" "$it/\${old:?}"
done`;

/** Moves the data aside as `before-$1`, and prints a word if it has to be copied instead: from a mount point, or from several disks. */
export const renameScript = `cd "$PGDATA"
if ! mountpoint -q . && [ -w .. ] && [ ! -L "$PGDATA" ] && [ ! -L pg_wal ] && [ -z "$(ls pg_tblspc)" ]; then exec mv -T "$PGDATA" "$PGDATA.before-$1"; fi
[ -w "\${PGDATA%/*}/" ] && echo beside || echo below`;

/** Copies the data to `$1`, by way of `$2`. A link to a disk that is gone is left out. */
export const keepScript = `cd "$PGDATA"; rm -rf "$2"; mkdir -m 700 "$2"
for it in * .[!.]*; do [ "$it" = pg_tblspc ] || [ "$it" = lost+found ] || [ ! -e "$it" ] || cp -aL "$it" "$2/"; done
mkdir "$2/pg_tblspc"; for it in pg_tblspc/*; do [ ! -e "$it" ] || cp -aL "$it" "$2/$it"; done
sync -f "$2"; mv -T "$2" "$1"`;
