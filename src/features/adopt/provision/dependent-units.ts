import { quoted } from '../../../model/text/shell-words.ts';
import type { Fault } from '../../../provision/remote/fault.ts';
import type { OpenHost } from '../../../provision/remote/survey.ts';
import { fault } from './faults.ts';
import type { FormerManager } from './former-manager.ts';

/**
 * The units that systemd would stop with the former manager, and those of `managed` that could not start without it.
 * systemd knows the dependents of a unit only while it has loaded them, so the second question asks from the other side.
 */
export async function dependentFaults(
  { host, remote }: OpenHost,
  { title, units }: FormerManager,
  managed: readonly string[],
): Promise<readonly Fault[]> {
  const own = units.map((unit) => `${unit}.service`);
  const script = `set -ef
# systemctl quotes a name with a backslash.
related() { systemctl show --value -p "$1" -- "$2" | tr -d '"' | tr -s '\\\\'; }
seen=' ${own.join(' ')} '
set -- $seen
while [ $# -gt 0 ]; do
  for unit in $(related RequiredBy,RequisiteOf,BoundBy,ConsistsOf,PropagatesStopTo "$1"); do
    case $seen in *" $unit "*) continue ;; esac
    seen="$seen$unit "
    set -- "$@" "$unit"
    case $(systemctl is-active -- "$unit") in inactive|failed) ;; *) printf '%s\\n' "$unit $1" ;; esac
  done
  shift
done
for unit in ${managed.map(quoted).join(' ')}; do
  for needed in $(related BindsTo,Requisite "$unit"); do
    case ' ${own.join(' ')} ' in *" $needed "*) printf '%s\\n' "$unit $needed" ;; esac
  done
done`;
  const answer = await remote.readOrThrow(`the units that depend on ${title}`, script);
  return [...new Set(answer.split('\n').filter(Boolean))].map((line) => {
    const [unit = '', needed = ''] = line.split(' ');
    return fault(
      host,
      `has ${unit}, which depends on ${needed} and cannot run when ${title} has ended`,
      own.includes(needed)
        ? `remove that Requires=, BindsTo= or PartOf= (systemctl cat ${quoted(unit)} shows the file), then systemctl daemon-reload`
        : `make ${needed} independent of ${title}`,
    );
  });
}
