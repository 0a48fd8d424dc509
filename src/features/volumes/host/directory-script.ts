/*
 * Moves directories into a volume and out of it, as functions of a shell script. A service may own the parent of such a directory,
 * and can put a link in the place of any name there. So root enters each directory, checks where it is, and then names only `.`.
 */

export const directoryScript: string = `
# Makes $1 the working directory, and creates it if it is missing.
hold() {
  [ -n "$1" ] || { cd /; return; }
  hold "\${1%/*}"
  is_taken "./\${1##*/}" || mkdir -m "\${2:-755}" "./\${1##*/}"
  cd -P "./\${1##*/}" 2>/dev/null && [ "$(pwd -P)" = "$1" ] || fail "$1 is no plain directory"
}

# The copy that leaves the volume waits beside its directory, where only root can reach it.
hold_way_out() {
  hold "$1.holdfast-out" 700
  case $(stat -c %u:%a .) in 0:*700) ;; *) fail "$1.holdfast-out is in the way: remove it" ;; esac
}

is_taken() { [ -e "$1" ] || [ -L "$1" ]; }
unused() { name=$1 n=1; while is_taken "$name"; do n=$((n + 1)); name=$1.$n; done; echo "$name"; }

# Prints the files in the copy $1 that pass the other arguments as tests, and that may differ from their originals.
stale_files() (
  copy=$1; shift
  (cd "$copy" && find . -type f "$@" -print0) | sort -z | comm -z -23 - "$copy.same"
)

# rsync compares only size and time, and writes in place, also through a hard link. So a file of the copy is trusted only if its
# original has the same inode and change time as in the last pass. Any other is made to differ, or is removed if it has more names.
# The sync makes writes through a memory map change the time again. $3 and $4: further options of find and rsync.
copy_tree() {
  mountpoint -q "$BASE" || fail "$BASE is not mounted"
  export LC_ALL=C
  mkdir -p "$2"; touch "$2.list"
  recently=$(($(date +%s) - 2))
  sync -f "$1"
  (cd "$1" && find . $3 -type f ! -newerct "@$recently" -printf '%i %C@ %p\\0' 2>/dev/null || true) | sort -z >"$2.next"
  comm -z -12 "$2.list" "$2.next" | cut -z -d ' ' -f 3- | sort -z >"$2.same"
  stale_files "$2" -links +1 >"$2.old"; (cd "$2" && xargs -0r rm -f) <"$2.old"
  stale_files "$2" >"$2.old"; (cd "$2" && xargs -0r touch -c -t 197001020000) <"$2.old"
  code=0
  rsync -aHAXS $4 --numeric-ids --delete --inplace --no-whole-file -B 65536 --modify-window=-1 "$1/" "$2/" || code=$?
  # The code 24 says that a file has vanished meanwhile.
  [ $code = 0 ] || [ $code = 24 ] || exit $code
  sync -f "$2"; mv "$2.next" "$2.list"; rm "$2.same" "$2.old"
}

# In these, $1 is a directory and $2 its name in the volume.

# A subvolume of Btrfs has a device number of its own, so the copy must cross such borders.
copy_in() {
  ! has_mounts "$1" || fail "a file system is mounted on $1 or below it"
  hold "$1"
  copy_tree . "$BASE/incoming/$2"
}

copy_out() { hold_way_out "$1"; copy_tree "$BASE/data/$2" ./tree -xdev -x; }

enter() {
  mv -T "$BASE/incoming/$2" "$BASE/data/$2"; rm -f "$BASE/incoming/$2.list"; sync -f "$BASE"
  hold "\${1%/*}"
  mv -T "./\${1##*/}" "$(unused "./\${1##*/}.before-holdfast")"
  hold "$1" 700
  [ -z "$(ls -A)" ] || fail "another program has made $1 again"
  chown "$(stat -c %u:%g "$BASE/data/$2")" .; chmod "$(stat -c %a "$BASE/data/$2")" .
}

depart() {
  leaf=./\${1##*/}
  hold_way_out "$1"; exec 8<.
  hold "\${1%/*}"
  ! is_taken "$leaf" || rmdir "$leaf" 2>/dev/null || mv -T "$leaf" "$(unused "$leaf.before-holdfast")"
  mv -T /proc/self/fd/8/tree "$leaf"; rm -f /proc/self/fd/8/tree.list; rmdir "$leaf.holdfast-out" || true; sync -f .
  mv -T "$BASE/data/$2" "$(unused "$BASE/removed/$2")"; sync -f "$BASE"
}

# After an umount by hand, the service finds a read-only directory. The next mount would hide what it wrote to the plain one.
bind() {
  hold "$1"
  [ "$(stat -c %d .)" != "$(stat -c %d "$BASE")" ] || return 0
  mount --no-canonicalize -t tmpfs -o ro,size=4k,mode=755 "$ID" .
  mount --no-canonicalize --bind "$BASE/data/$2" .
}
`;
