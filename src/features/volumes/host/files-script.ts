/* The file system of a volume and the directories in it, as functions of a shell script. */

/** What `apply` also needs, before there is a volume. */
export const commonScript: string = `
fail() { echo "$*" >&2; exit 1; }
megabytes() { echo $(($(blockdev --getsize64 "$1") / 1048576)); }

check_empty() {
  [ -b "$1" ] || fail "$1 is no device"
  [ -z "$(wipefs "$1")" ] && cmp -s -n 1048576 "$1" /dev/zero || fail "$1 is not empty"
  [ "$(lsblk -nr -o NAME,MOUNTPOINT "$1" | wc -w)" = 1 ] || fail "$1 is in use"
}
`;

export const filesScript: string = `
# Given a device, fuser finds only the processes that use its file system.
signal_users() { [ ! -b "$DEVICE" ] || fuser -s -k "-$1" -m "$DEVICE" 2>/dev/null || true; }
targets() { awk -v device="147:$MINOR" '$3 == device { list = $5 "\\n" list } END { printf "%s", list }' "/proc/$1/mountinfo" 2>/dev/null || true; }

unmount() {
  rm -f "$RUN.started"
  n=0
  while [ -n "$(targets self)" ]; do
    error=$(targets self | while read -r target; do umount -R "$(printf %b "$target")" 2>&1 || true; done)
    [ -n "$(targets self)" ] || break
    n=$((n + 1)); [ $n -lt 60 ] || fail "$error"
    [ $n != 1 ] || fuser -vm "$DEVICE" 2>&1 | logger -t holdfast || true
    if [ $n -lt 5 ]; then signal_users TERM; else signal_users KILL; fi
    sleep 0.3
  done
  awk -v id="$ID" '$1 == id && $3 == "tmpfs" { print $2 }' /proc/self/mounts | while read -r target; do umount -l "$(printf %b "$target")"; done
  demote
}

# A container may have a private copy of a mount.
unmount_elsewhere() {
  for file in $(grep -ls "^[0-9]* [0-9]* 147:$MINOR " /proc/[0-9]*/mountinfo); do
    pid=\${file#/proc/}; pid=\${pid%/*}
    targets "$pid" | while read -r target; do umount -l -N "$pid" "$(printf %b "$target")" 2>/dev/null || true; done
  done
}

# Prints the directories that the volume has. $1: it has never had any.
mount_volume() {
  if [ -z "$(targets self)" ]; then
    if [ "$1" = true ] && [ -z "$(wipefs "$DEVICE")" ]; then mkfs.ext4 -q -b 4096 -m 1 -E nodiscard "$DEVICE"; fi
    mkdir -p "$BASE"
    mount -t ext4 -o errors=remount-ro "$DEVICE" "$BASE"
  fi
  mountpoint -q "$BASE" || fail "$BASE is not mounted"
  mkdir -p "$BASE/data" "$BASE/incoming" "$BASE/removed"
  ls -A "$BASE/data"
}

# rsync compares only size and time, which a file that is written during a copy can keep. So each file that has changed since the
# last copy began is made to differ. The sync makes writes through a memory map change the time again.
copy_tree() {
  mountpoint -q "$BASE" || fail "$BASE is not mounted"
  mkdir -p "$1" "$2"
  since=$(cat "$2.stamp" 2>/dev/null || true); now=$(($(date +%s) - 2))
  sync -f "$1"
  (cd "$1" || exit; find . -xdev -type f -newerct "@\${since:-0}" -print0 2>/dev/null || true) | (cd "$2" || exit; xargs -0r touch -c -h -t 197001020000 2>/dev/null || true)
  code=0
  rsync -aHAXSx --numeric-ids --delete --inplace --no-whole-file -B 65536 --modify-window=-1 "$1/" "$2/" || code=$?
  # The code 24 says that a file has vanished meanwhile.
  [ $code = 0 ] || [ $code = 24 ] || exit $code
  sync -f "$2"; echo "$now" >"$2.stamp"
}

# In these, $1 is a directory and $2 its name in the volume.
copy_in() { copy_tree "$1" "$BASE/incoming/$2"; }
copy_out() { copy_tree "$BASE/data/$2" "$1.holdfast-new"; }

unused() { name=$1 n=1; while [ -e "$name" ]; do n=$((n + 1)); name=$1.$n; done; echo "$name"; }

enter() {
  mv -T "$BASE/incoming/$2" "$BASE/data/$2"; rm -f "$BASE/incoming/$2.stamp"; sync -f "$BASE"
  original=$(unused "$1.before-holdfast")
  mv -T "$1" "$original"
  install -d -m "$(stat -c %a "$original")" -o "$(stat -c %u "$original")" -g "$(stat -c %g "$original")" "$1"
}

depart() {
  [ ! -e "$1" ] || rmdir "$1" 2>/dev/null || mv -T "$1" "$(unused "$1.before-holdfast")"
  mv -T "$1.holdfast-new" "$1"; rm -f "$1.holdfast-new.stamp"; sync -f "$1"
  mv -T "$BASE/data/$2" "$(unused "$BASE/removed/$2")"; sync -f "$BASE"
}

# After an umount by hand, the service finds a read-only directory. The next mount would hide what it wrote to the plain one.
bind() {
  mkdir -p "$1"
  [ "$(stat -c %d "$1")" != "$(stat -c %d "$BASE")" ] || return 0
  mount -t tmpfs -o ro,size=4k,mode=755 "$ID" "$1"
  mount --bind "$BASE/data/$2" "$1"
}

grow_files() { resize2fs "$DEVICE" >/dev/null; }
`;
