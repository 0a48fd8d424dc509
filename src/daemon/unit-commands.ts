import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { dropInName, dropInText, needsPath, partMark } from '../runtime/systemd/unit-ties.ts';

interface Places {
  /** Where the real commands may be. */
  readonly programs: readonly string[];
  /** Where units of this boot get their additions. */
  readonly units: string;
}

const usual: Places = { programs: ['/usr/bin', '/bin'], units: '/run/systemd/system' };

/**
 * `systemctl` and `systemd-run` for resource agents. systemd runs such a unit, so it descends from no operation. Before it
 * starts, the operation leaves a trace with its name (`runtime/gate/descendants.ts`), by which the heart finds it, and
 * it gets a condition with which it starts only while the gate is open. Everything else goes to the real command as it is.
 * @returns the text of each command that this host has
 */
export function unitCommands({ programs, units }: Places = usual): ReadonlyMap<string, string> {
  const texts = { systemctl: systemctlText, 'systemd-run': systemdRunText };
  return new Map(
    Object.entries(texts).flatMap(([name, text]) => {
      const real = programs.map((place) => join(place, name)).find((path) => existsSync(path));
      return real === undefined ? [] : [[name, text(real, units)] as const];
    }),
  );
}

/**
 * A unit that was active before is not ours. One with `Restart=no` of ours belongs to the configuration, and so does a
 * part of such a unit.
 */
function systemctlText(real: string, unitDirectory: string): string {
  return `#!/bin/sh
# Ties units that a resource agent starts to the lease of this node. Written by holdfast.
[ -n "$HOLDFAST_GATE" ] || exec ${real} "$@"
verb='' units='' now=''
for word; do
  case $word in
    --user | --host* | -H* | --machine* | -M*) exec ${real} "$@" ;;
    --now) now=1 ;;
    -*) ;;
    *) if [ -z "$verb" ]; then verb=$word; else units="$units $word"; fi ;;
  esac
done
case $verb$now in
  start* | restart* | reload-or-restart* | enable1 | reenable1) ;;
  *) exec ${real} "$@" ;;
esac
changed='' seen=' '
tie() {
  case $seen in *" $1 "*) return ;; esac
  id='' state='' parts=''
  while IFS='=' read -r name value; do
    case $name in Id) id=$value ;; ActiveState) state=$value ;; ConsistsOf) parts=$value ;; esac
  done <<END
$(${real} show -p Id -p ActiveState -p ConsistsOf -- "$1" 2>/dev/null)
END
  seen="$seen$1 $id "
  left="$left\${parts:+ $parts}"
  case $id in *.service) ;; *) return ;; esac
  [ "$state" = active ] && case $verb in *restart) ;; *) return ;; esac
  true >"$HOLDFAST_OPERATION,$id"
  file=${unitDirectory}/$id.d/${dropInName}
  text="${dropInText([needsPath('$HOLDFAST_GATE')]).trimEnd()}"
  [ -e "$file" ] && { [ "$(cat "$file")" = "$text" ] || grep -q -e '^Restart=no' -e '^${partMark}' "$file"; } && return
  mkdir -p "\${file%/*}" && printf '%s\\n' "$text" >"$file" && changed=1
}
# A unit may have parts that do its work (PartOf=), and these again.
while [ -n "$units" ]; do
  left=
  for unit in $units; do tie "$unit"; done
  units=$left
done
[ -z "$changed" ] || ${real} daemon-reload
exec ${real} "$@"
`;
}

/** With \`--scope\` the command is a child of the agent, and found as such. */
function systemdRunText(real: string): string {
  return `#!/bin/sh
# Ties a unit that a resource agent makes to the lease of this node. Written by holdfast.
[ -n "$HOLDFAST_GATE" ] || exec ${real} "$@"
unit='' before=''
for word; do
  case $before in
    -u | --unit) unit=$word ;;
  esac
  case $before in
    -u | --unit | -p | --property | --description | --slice | --service-type | --uid | --gid | --nice) before= && continue ;;
    -E | --setenv | --working-directory | --on-* | --*-property) before= && continue ;;
  esac
  case $word in
    --scope | --user | --host* | -H* | --machine* | -M*) exec ${real} "$@" ;;
    --unit=*) unit=\${word#*=} ;;
    -u?*) unit=\${word#-u} ;;
    --*=*) ;;
    -*) before=$word ;;
    *) break ;;
  esac
done
if [ -z "$unit" ]; then
  unit=run-holdfast-$$.service
  set -- --unit="$unit" "$@"
fi
case $unit in *.service) ;; *) unit=$unit.service ;; esac
true >"$HOLDFAST_OPERATION,$unit"
exec ${real} --property="${needsPath('$HOLDFAST_GATE')}" "$@"
`;
}
