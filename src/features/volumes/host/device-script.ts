/* The commands of DRBD 8.4, as functions of a shell script. Another version of DRBD would replace this file and its two neighbours. */

export const deviceScript: string = `
FROZEN='ds:[^ ]* . s'
adm() { drbdadm -c "$RUN.conf" "$@" "$ID"; }
is() { grep -Eqs "^ *$MINOR: .*($1)" /proc/drbd; }
await() { n=0; until is "$1"; do n=$((n + 1)); [ $n -lt 300 ] || fail "DRBD does not reach the state $1"; sleep 0.1; done; }

load() {
  [ -e /proc/drbd ] || modprobe drbd
  grep -q '^version: 8\\.4\\.' /proc/drbd || fail "this kernel has DRBD $(sed -n 's/^version: \\([^ ]*\\).*/\\1/p' /proc/drbd), and only 8.4 is supported"
}

open_storage() {
  disk=$STORAGE
  case $KIND in
    group) [ -b "$STORAGE" ] || lvchange -ay "$GROUP/$ID" >/dev/null ;;
    file)
      [ -f "$STORAGE" ] || fail "$STORAGE is missing"
      disk=$(losetup --find --show --nooverlap "$STORAGE")
      losetup --direct-io=on "$disk" 2>/dev/null || true
      # A discard would give the room of the file back.
      echo 0 >"/sys/block/\${disk#/dev/}/queue/discard_max_bytes" ;;
  esac
  [ -b "$disk" ] || fail "$disk is no device"
  ln -sfn "$disk" "$RUN.disk"
}

create() {
  load
  case $KIND in
    file) mkdir -p "\${STORAGE%/*}"; (umask 077; fallocate -l "\${SIZE}M" "$STORAGE") || { rm -f "$STORAGE"; exit 1; }; sync "$STORAGE" "\${STORAGE%/*}" ;;
    group) lvs "$GROUP/$ID" >/dev/null 2>&1 || lvcreate -qy -L "\${SIZE}m" -n "$ID" "$GROUP" >/dev/null ;;
    device) [ -e "$BASE.claimed" ] || { check_empty "$STORAGE"; : >"$BASE.claimed"; sync "$BASE.claimed" "\${BASE%/*}"; } ;;
  esac
  open_storage
  adm -- --force create-md >/dev/null
  sync "$RUN.disk"
}

attach() {
  [ "$(systemctl is-system-running)" != stopping ] || fail 'the host is shutting down'
  load
  watch_shutdown
  open_storage
  adm new-resource
  adm new-minor
  # The pages of a frozen volume must not use up what the kernel allows for all unwritten data.
  echo 10 >"/sys/class/bdi/147:$MINOR/max_ratio"
  adm check-resize >/dev/null 2>&1 || true
  adm attach
  if is ds:Inconsistent; then invalidate; fi
}

# On a connected device, this command would begin a resync that the log has not granted.
invalidate() {
  is cs:StandAlone || fail 'DRBD is connecting'
  drbdsetup invalidate "$MINOR"
}

disconnect() {
  is cs:StandAlone || adm -- --force disconnect
  await cs:StandAlone
}

# A primary that is still connected says goodbye, which causes no freeze. A secondary would be outdated by that.
seal() {
  if is 'cs:(Connected|Sync[A-Za-z]*) ro:Primary'; then timeout 1 drbdadm -c "$RUN.conf" disconnect "$ID" 2>/dev/null || true; fi
  disconnect
  is ro:Primary || sync "$RUN.disk"
}

connect() {
  rm -f "$RUN.alone"
  if [ "$1" = true ] && ! is 'ds:(Inconsistent|Outdated)'; then drbdsetup outdate "$MINOR"; fi
  if [ "$2" = true ]; then adm -- --discard-my-data connect; else adm connect; fi
}

thaw() {
  is cs:StandAlone || fail 'DRBD is connecting'
  resume
}

# On a device that is not frozen, this command would wait for all requests, perhaps for ever.
resume() { if is "$FROZEN"; then drbdsetup resume-io "$MINOR"; fi; }

promote() {
  rm -f "$RUN.alone"; trap 'rm -f "$RUN.alone"' EXIT
  [ "$1" = false ] || : >"$RUN.alone"
  if [ "$2" = true ]; then adm -- --force primary; else drbdsetup primary "$MINOR"; fi
  [ "$3" = true ] || demote
}

# udev opens the device for a moment after each change.
demote() {
  n=0
  while is ro:Primary && ! error=$(drbdsetup secondary "$MINOR" 2>&1); do
    n=$((n + 1)); [ $n -lt 20 ] || fail "$error"
    unmount_elsewhere; signal_users KILL; sleep 0.2
  done
}

cut_off() {
  signal_users KILL
  disconnect
  is ds:Diskless || drbdsetup detach "$MINOR" --force || true
  await ds:Diskless
  resume
}

down() {
  unmount
  if is cs:; then drbdsetup down "$ID"; fi
  [ "$KIND" != file ] || for loop in $(losetup -n -O NAME -j "$STORAGE"); do losetup -d "$loop"; done
}

leave() {
  if is ro:Primary; then cut_off; fi
  down
}

retire() {
  down
  rm -f "$BASE.json" "$BASE.claimed"; rmdir "$BASE" 2>/dev/null || true
  systemctl stop --no-block "holdfast-volume-$ID" 2>/dev/null || true
}

grow_storage() {
  case $KIND in
    file) fallocate -l "\${SIZE}M" "$STORAGE"; sync "$STORAGE"; losetup -c "$(readlink "$RUN.disk")" ;;
    group) [ "$(megabytes "$STORAGE")" -ge "$SIZE" ] || lvextend -q -L "\${SIZE}m" "$GROUP/$ID" >/dev/null ;;
    device) [ "$(megabytes "$STORAGE")" -ge "$SIZE" ] || fail "$STORAGE has less than \${SIZE}MB: enlarge it" ;;
  esac
  # The file system never reads what it has not written.
  adm -- --assume-clean resize
}

watch_shutdown() {
  systemctl -q is-active "holdfast-volume-$ID" || systemd-run -q --collect --unit "holdfast-volume-$ID" \\
    -p "Description=Volume $ID of holdfast" -p Type=oneshot -p RemainAfterExit=yes -p After=network-online.target \\
    -p TimeoutStopSec=20min -p "ExecStop=/bin/sh $RUN.sh at_shutdown" true
}

# A secondary that takes its leave spares the primary a freeze. A primary waits for its service, unless it is frozen.
at_shutdown() {
  [ "$(systemctl is-system-running)" = stopping ] || return 0
  frozen=0 idle=0
  while is ro:Primary && [ $idle -lt 90 ]; do
    if is "$FROZEN"; then frozen=$((frozen + 1)); else frozen=0; fi
    [ $frozen -lt 5 ] || { leave; return; }
    case $(systemctl is-active holdfast) in
      inactive | failed) fuser -sm "$DEVICE" || break; idle=$((idle + 1)) ;;
    esac
    sleep 1
  done
  down
}
`;
