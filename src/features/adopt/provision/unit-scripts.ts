import { markerOfUnit } from '../model/block.ts';
import type { FormerManager } from './former-manager.ts';

type Units = Pick<FormerManager, 'units' | 'programs' | 'quietFile'>;

/*
 * Scripts of sh(1) that pause, end and start the former manager of a host. Each can be repeated. None changes a file of that
 * manager or whether its units are enabled: a drop-in keeps them from starting while a marker file exists.
 * packaging/before-remove knows these files too.
 */

/** While this file exists, the units start in spite of the marker. A reboot removes it. */
export const returnFile = '/run/holdfast-gives-back';

export function markerOf({ units }: Units): string {
  return markerOfUnit(units[0]);
}

/** The units that started at a boot before the takeover, one on each line. */
export function bootListOf({ units }: Units): string {
  return `${dropInDirectory(units[0])}/holdfast-boot-units`;
}

function dropInDirectory(unit: string, root: string = '/etc'): string {
  return `${root}/systemd/system/${unit}.service.d`;
}

function dropInOf(unit: string): string {
  return `${dropInDirectory(unit)}/60-holdfast-adopt.conf`;
}

/** Defines the function `daemons`, which prints the process ids. */
function daemons({ units, programs }: Units): string {
  return `daemons() {
  group=$(systemctl show --value -p ControlGroup ${units[0]}.service)
  [ -n "$group" ] || return 0
  for pid in $(grep -sl ":$group\\$" /proc/[0-9]*/cgroup | cut -d/ -f3); do
    case $(readlink /proc/$pid/exe) in ${programs}) echo $pid ;; esac
  done
}`;
}

/** Prints the facts that `AdoptedHost` has. */
export function stateScript(manager: Units): string {
  return `${daemons(manager)}
for pid in $(daemons); do
  if grep -qs '^State:.T' /proc/$pid/status; then echo daemon paused; else echo daemon running; fi
done
[ ! -e ${dropInOf(manager.units[0])} ] || echo prepared yes
[ ! -e ${markerOf(manager)} ] || echo blocked yes
[ ! -e ${returnFile} ] || echo returning yes
sed 's/^/boot /' ${bootListOf(manager)} 2>/dev/null
[ "$(systemctl show --value -p LoadState ${manager.units[0]}.service)" != loaded ] || echo installed yes
ip -o address show | sed 's/^/address /'`;
}

/** The slow part of the block, which has no effect on a running manager yet. */
export function prepareScript(manager: Units): string {
  const condition = `# holdfast has taken over. \\\`holdfast adopt undo\\\` removes this file.
[Unit]
ConditionPathExists=|!${markerOf(manager)}
ConditionPathExists=|${returnFile}`;
  // systemd would start killed daemons again, and end the services that they have started.
  const outliving = '\n[Service]\nRestart=no\nKillMode=process\nExecStop=\nExecStopPost=';
  const writes = manager.units.map(
    (unit, index) => `mkdir -p ${dropInDirectory(unit)}
cat >${dropInOf(unit)} <<END
${condition}${index === 0 ? outliving : ''}
END
sync ${dropInOf(unit)} ${dropInDirectory(unit)} /etc/systemd/system`,
  );
  return `set -e\numask 022\n${writes.join('\n')}\nsystemctl daemon-reload`;
}

/** Also after a power failure, the manager does not start again. */
function block(manager: Units): string {
  const marker = markerOf(manager);
  return `rm -f ${returnFile} ${manager.quietFile ?? ''}\n: >${marker}\nsync ${marker} ${dropInDirectory(manager.units[0])}`;
}

/** Blocks the manager and suspends its daemons, if `check` succeeds. */
export function pauseScript(manager: Units, check: string = ''): string {
  return `set -e\n${daemons(manager)}\npids=$(daemons)\n${block(manager)}\n${check}
for pid in $pids; do kill -STOP $pid || [ ! -e /proc/$pid ]; done`;
}

/**
 * Ends the daemons without their own shutdown, which would stop services, remove addresses, run notify scripts and make
 * the peers act. All are suspended first, because a child begins that shutdown when its parent ends.
 */
export function endScript(manager: Units): string {
  const units = manager.units.join(' ');
  return `${pauseScript(manager)}
[ -z "$pids" ] || kill -KILL $pids 2>/dev/null || true
for unit in ${units}; do
  [ "$(systemctl show --value -p LoadState $unit.service)" != loaded ] || systemctl stop $unit.service
done
systemctl reset-failed ${units} 2>/dev/null || true
rm -f ${temporaryOf(manager.units[0])}`;
}

/** Lifts the block. Suspended daemons continue. */
export function unblockScript(manager: Units): string {
  const quiet = manager.quietFile === undefined ? '' : `touch ${manager.quietFile} || true`;
  return `set -e\n${daemons(manager)}\n${quiet}
pids=$(daemons)
[ -z "$pids" ] || kill -CONT $pids
if [ -e ${markerOf(manager)} ]; then
  rm ${markerOf(manager)}
  sync ${dropInDirectory(manager.units[0])}
fi`;
}

/** Starts the first unit, which brings those that it needs, and the other ones that start at a boot. */
export function startScript({ units: [first, ...others] }: Units): string {
  const enabled = others.map(
    (unit) => `$(systemctl is-enabled -q ${unit} 2>/dev/null && echo ${unit})`,
  );
  return `systemctl start ${first} ${enabled.join(' ')}\nsystemctl is-active ${first} >&2`;
}

/** Adds lines to the section `Service` of the first unit, until a reboot or `cleanScript`. */
export function temporaryServiceScript({ units }: Units, lines: string): string {
  return `mkdir -p ${dropInDirectory(units[0], '/run')}
cat >${temporaryOf(units[0])} <<'END'
[Service]
${lines}
END
chmod 644 ${temporaryOf(units[0])}
systemctl daemon-reload`;
}

function temporaryOf(unit: string): string {
  return `${dropInDirectory(unit, '/run')}/61-holdfast-adopt.conf`;
}

/** Removes all that the other scripts have left. */
export function cleanScript(manager: Units): string {
  const { units } = manager;
  const directories = [
    dropInDirectory(units[0], '/run'),
    ...units.map((unit) => dropInDirectory(unit)),
  ];
  // The first unit is last: its drop-in shows a later run that something is left.
  const files = [
    returnFile,
    bootListOf(manager),
    temporaryOf(units[0]),
    ...units.toReversed().map((unit) => dropInOf(unit)),
  ];
  return `rm -f ${files.join(' ')}
rmdir ${directories.join(' ')} 2>/dev/null
systemctl daemon-reload`;
}
