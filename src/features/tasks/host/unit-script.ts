/**
 * Starts the systemd unit `$1`, waits for its end, and prints what it has logged. Exit code: that of its main process.
 *
 * `systemctl` is the one that resource agents use (`bin/stand-ins`): it leaves a trace by which the heart finds the
 * processes of the unit, and lets the unit start only while the gate is open. So the unit ends with the lease.
 */
export const unitScript: string = `
unit=$1
of() { systemctl show --value --property="$1" -- "$unit"; }
give_up() { echo "$*"; exit 1; }
loaded=$(of LoadState) || exit 1
[ "$loaded" = loaded ] || give_up "$unit cannot be started: its load state is $loaded"
[ "$(of RemainAfterExit)" = no ] || give_up "$unit never ends, because it has RemainAfterExit=yes"
case $(of ActiveState) in
  inactive | failed) ;;
  *) give_up "$unit runs already, started by something else than this task" ;;
esac
name=$(of Id)
begun=$(date +%s.%N | sed -E 's/([.][0-9]{6}).*/\\1/; s/[.][^0-9].*//')
trap 'systemctl stop -- "$unit"' TERM
words=$(systemctl start --wait -- "$unit" 2>&1)
code=$?
status=$(of ExecMainStatus)
why=$(of Result)
printed() {
  journalctl --sync
  journalctl --quiet --output=cat --since="@$begun" _SYSTEMD_UNIT="$name"
}
# The journal reads the last words of a unit after its end: they are complete when no more come.
said=
for _ in 1 2 3 4 5; do
  before=$said
  said=$(printed 2>/dev/null)
  [ -n "$said" ] && [ "$said" = "$before" ] && break
  sleep 0.1
done
[ -z "$said" ] || printf '%s\\n' "$said"
[ "$code" = 0 ] && exit 0
case $why in
  exit-code) [ "$status" = 0 ] || exit "$status" ;;
  success) give_up "$words" ;;
esac
give_up "$unit has failed: $why"
`;
