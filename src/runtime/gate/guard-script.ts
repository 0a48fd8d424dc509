import { guardRouteRepair } from '../routes/route-files.ts';

/**
 * The program of the guard, in POSIX sh (docs/dev/adr/0132). It blocks on its standard input, which only the heart holds. Then it
 * reads the two files of `heart/guard/guard-plan.ts`, and does for each gate what `ControlGroupGate.putDown` does. It decides nothing.
 * Meanwhile a child of it watches the times, and does the same if the heart lives but does not react to the end of the lease.
 *
 * Its settings are variables of the environment. Lists have one item a line, and times are ms of /proc/uptime.
 */
export const guardScript: string = `
trap '' HUP INT PIPE TERM
exec 3>&2 2>/dev/null
echo -1000 >/proc/self/oom_score_adj
umask 077
IFS='
'

clock() {
  IFS='. ' read -r seconds hundredths _ </proc/uptime
  now=$((seconds * 1000 + 1$hundredths * 10 - 1000))
}

# sleep(1) does not count suspended time, so the clock is read again and again.
wait_until() {
  while clock && [ "$now" -lt "$1" ]; do
    ms=$((1000 + ($1 - now < 250 ? $1 - now : 250)))
    sleep "0.\${ms#1}"
  done
}

is_replaced() {
  read -r line <"$memory"
  [ -e "$memory" ] && [ "$line" != "$signature" ] && [ "$line" != "$former_signature" ]
}

say() { printf '<%s>guard: %s\\n' "$1" "$2" >&3 & }

add_below() {
  [ -d "$1" ] || return 0
  while read -r pid; do [ "$pid" = 0 ] || pids=$pids$pid$IFS; done <"$1/cgroup.procs"
  for child in "$1"/*/ "$1"/.[!.]*/; do add_below "\${child%/}"; done
}

# The marks of processes that have left their groups are those of descendants.ts and timer-slack.ts.
add_escaped() {
  sessions='' variables='' units='' files=''
  for prefix in $traces; do
    for trace in "$prefix"*; do
      [ -e "$trace" ] || continue
      case \${trace##*,} in
        '') variables=$variables\${variables:+$IFS}HOLDFAST_OPERATION=\${trace%,} ;;
        *.service) units=$units$IFS\${trace##*,} ;;
        *) sessions=$sessions\${sessions:+$IFS}\${trace##*,} ;;
      esac
    done
  done
  [ -z "$units" ] || for group in $(find "$mount" -type d -name '*.service'); do
    case $units$IFS in *"$IFS\${group##*/}$IFS"*) add_below "$group" ;; esac
  done
  [ -z "$sessions" ] || files=$(grep -lxF "$sessions" /proc/[0-9]*/sessionid)
  [ -z "$variables" ] || files=$files$IFS$(grep -lzxF "$variables" /proc/[0-9]*/environ)
  [ -z "$unit_groups" ] || for file in $(grep -lxF "$slack" /proc/[0-9]*/timerslack_ns); do
    while read -r line; do
      case $line in 0::*.scope | 0::*.scope/*) files=$files$IFS$file ;; esac
    done <"\${file%/*}/cgroup"
  done
  for file in $files; do
    read -r line <"\${file%/*}/stat" || continue
    case \${line##*) } in [ZX]*) continue ;; esac
    case $IFS$pids in *"$IFS\${line%% *}$IFS"*) ;; *) pids=$pids\${line%% *}$IFS ;; esac
  done
}

# As isHarmless in harmless.ts, for a process that an earlier pass has killed.
is_harmless() {
  case $IFS$killed in *"$IFS$1$IFS"*) ;; *) return 1 ;; esac
  for file in $(grep -l '^State:.[DI]' "/proc/$1/task/"*/status); do
    place=$(cat "\${file%/*}/wchan" "\${file%/*}/stack")
    echo "$place" | grep -Eq "$local_waits" && ! echo "$place" | grep -Eq "$shared_waits" || return 1
  done
}

# As locatedGroups in unit-groups.ts.
locate_units() {
  names=''
  for group in $unit_groups; do [ -d "$group" ] || names=$names$IFS\${group##*/}; done
  [ -z "$names" ] || for group in $(find "$mount" -mindepth 1 -type d ! -name '*.slice' -prune); do
    name=\${group##*/}
    name=\${name#_}
    case $names$IFS in
      *"$IFS$name$IFS"* | *"$IFS\${name%%@*}@.\${name##*.}$IFS"*) unit_groups=$unit_groups$IFS$group ;;
    esac
  done
}

# As endCommands in command-permits.ts.
end_commands() {
  files=''
  for file in $permits; do
    true >"$file.ended"
    files=$files$IFS$file$IFS$file.paused
  done
  [ -z "$files" ] || rm -f $files
}

# Sets "left" if anything was still there that can do harm. A process gets TERM only once.
put_down() {
  if [ "$1" = KILL ]; then
    for group in $gate_groups $own_groups $unit_groups; do echo 1 >"$group/cgroup.kill"; done
  fi
  pids='' left=''
  for group in $gate_groups $own_groups $unit_groups; do add_below "$group"; done
  add_escaped
  for pid in $pids; do
    read -r name <"/proc/$pid/comm"
    case $IFS$safer_killed$IFS in
      *"$IFS$name$IFS"*) kill -s KILL "$pid" ;;
      *) kill -s "$1" "$pid" ;;
    esac
    case $name in *[!A-Za-z0-9_.:-]*) name=process ;; esac
    is_harmless "$pid" || left="$name (pid $pid)"
  done
  [ "$1" != KILL ] || killed=$pids
  find \${gate_groups:?} -depth -type d -delete
  # A group without listed processes stays while one frees its memory, or if a launcher has just entered.
  [ "$kills" -gt 0 ] || for group in $gate_groups; do [ ! -d "$group" ] || left=\${left:-a control group}; done
  [ -z "$remover" ] || ! kill -0 "$remover" || left=\${left:-a floating address}
}

# An address without a lifetime belongs to the host. A list of all devices is slow if there are thousands, so it is only
# needed when a device has lost its name.
expiring() {
  printf 'addr show dynamic dev %s\\n' \${devices-} | ip -o -batch - 2>/dev/null || ip -o addr show dynamic
}

# $addresses has the form of addressIdentity.
deletions() {
  expiring | while IFS=' ' read -r _ device _ address _; do
    case $IFS$addresses$IFS in
      *"$IFS\${address%/*}$IFS"* | *"$IFS\${address%/*}%$device$IFS"*) echo "addr del $address dev $device" ;;
    esac
  done
}

remove_addresses() {
  while commands=$(deletions); [ -n "$commands" ]; do
    echo "$commands" | ip -force -batch - || sleep 0.02
  done
  for device in $mac_devices; do ip link set dev "$device" down; done
  ${guardRouteRepair}
}

put_note() { printf '%-1023s\\n' "$1" 1<>"$note" && sync -d "$note"; }

# A reset waits for no disk, so its reason is written ahead, and taken back if the host outlives the stop.
foresee_reset() {
  read -r line </proc/self/stat
  {
    read -r former <"$note"
    put_note "{\\"atMs\\":$(date +%s)000,\\"reason\\":\\"$reason\\"}"
    while kill -0 "\${line%% *}"; do sleep 0.1; done
    put_note "$former"
  } &
}

reset_host() {
  [ ! -e "$kernel_log" ] || echo "<2>holdfast: resetting this host: $reason" >>"$kernel_log"
  say 3 "resetting this host: $reason"
  if [ -n "$reset_command" ]; then eval "$reset_command"; else [ -e "$reset_file" ] && printf b >"$reset_file"; fi
}

read_times() { { IFS=' ' read -r normal_at kept_at && read -r passes; } <"$times"; }

is_unchanged() { read_times && [ "$normal_at $kept_at $passes" = "$seen" ]; }

# The wait counts from now, so that the heart gets its turn when the whole host wakes up. It ends at the time of the kill.
# An empty gate must be shut too: an agent that is late could still start a service in it.
is_heart_stuck() {
  clock
  stuck_at=$((now + self_stop_ms / 2))
  while [ "$now" -lt "$stuck_at" ]; do
    wait_until $((stuck_at - now < 50 ? stuck_at : now + 50))
    is_unchanged || return
  done
  echo "$signature" >"$overtook"
  is_unchanged || { true >"$overtook"; return 1; }
}

watch_heart() {
  while clock && kill -0 $$; do
    # The heart moves only the guard itself into its scope.
    [ -z "$scope" ] || ! echo 0 >"$scope/cgroup.procs" || scope=''
    next=$((now + 500))
    if read_times; then
      seen="$normal_at $kept_at $passes"
      for at in $normal_at $kept_at; do [ "$at" -le "$now" ] || [ "$at" -ge "$next" ] || next=$at; done
      [ "$normal_at" -le "$now" ] || normal_at=-1
      [ "$kept_at" -le "$now" ] || kept_at=-1
      if [ "$normal_at$kept_at" != -1-1 ] && [ "$seen $normal_at $kept_at" != "$handled" ] && [ -e "$plan" ]; then
        handled="$seen $normal_at $kept_at"
        . "$plan"
        wait
        continue
      fi
    fi
    ms=$((1000 + next - now))
    sleep "0.\${ms#1}" 3>&-
  done
}

stop_gate() {
  [ "$1" -ge 0 ] || return
  wait_until "$1"
  [ -z "$seen" ] || is_heart_stuck || return
  ! is_replaced || return
  true >"$acted"
  echo 0 >"\${open%/*}/cgroup.max.descendants"
  rmdir "$open"
  remover='' killed='' kills=0
  [ -z "$addresses" ] || { remove_addresses & remover=$!; }
  end_commands
  locate_units
  kill_at=$(($1 - late_ms + self_stop_ms / 2))
  [ "$now" -ge "$kill_at" ] || put_down TERM
  say 4 'stopping all exclusive resources: their lease has ended, and no heart is working'
  wait_until "$kill_at"
  # The rounded time and the sleep between two passes must not delay the reset beyond S. A short S leaves less room for that.
  early_ms=$((self_stop_ms / 10 < late_ms + 20 ? self_stop_ms / 10 : late_ms + 20))
  reset_at=$((now + self_stop_ms / 2 - early_ms))
  until is_replaced; do
    clock
    put_down KILL
    [ -n "$left" ] || return
    kills=$((kills + 1))
    reason="holdfast was not running when its lease ended, and $left did not stop in time"
    [ "$kills" != 2 ] || foresee_reset
    if [ "$kills" -ge 2 ] && [ "$now" -ge "$reset_at" ]; then
      reset_host || { say 3 'cannot reset this host'; return; }
      sleep 1
    fi
    sleep 0.02
  done
}

watch_heart &
read -r _
kill -s KILL $!
IFS=' ' read -r normal_at kept_at <"$times" && . "$plan"
wait
`;
