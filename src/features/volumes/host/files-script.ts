/* The file system of a volume, as functions of a shell script. */

/** What `apply` also needs, before there is a volume. */
export const commonScript: string = `
fail() { echo "$*" >&2; exit 1; }
megabytes() { echo $(($(blockdev --getsize64 "$1") / 1048576)); }

has_mounts() { findmnt -ln -o TARGET | awk -v path="$1/" 'index($0 "/", path) == 1 { found = 1 } END { exit !found }'; }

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
# The kernel writes a space as a backslash and three digits, and printf takes up to four.
decoded() { printf %b "$(printf %s "$1" | sed 's/\\\\/&0/g')"; }

unmount() {
  rm -f "$RUN.started"
  n=0
  while [ -n "$(targets self)" ]; do
    error=$(targets self | while read -r target; do umount -R "$(decoded "$target")" 2>&1 || true; done)
    [ -n "$(targets self)" ] || break
    n=$((n + 1)); [ $n -lt 60 ] || fail "$error"
    [ $n != 1 ] || fuser -vm "$DEVICE" 2>&1 | logger -t holdfast || true
    if [ $n -lt 5 ]; then signal_users TERM; else signal_users KILL; fi
    sleep 0.3
  done
  awk -v id="$ID" '$1 == id && $3 == "tmpfs" { print $2 }' /proc/self/mounts | while read -r target; do umount -l "$(decoded "$target")"; done
  demote
}

# A container may have a private copy of a mount.
unmount_elsewhere() {
  for file in $(grep -ls "^[0-9]* [0-9]* 147:$MINOR " /proc/[0-9]*/mountinfo); do
    pid=\${file#/proc/}; pid=\${pid%/*}
    targets "$pid" | while read -r target; do umount -l -N "$pid" "$(decoded "$target")" 2>/dev/null || true; done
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

grow_files() { resize2fs "$DEVICE" >/dev/null; }
`;
