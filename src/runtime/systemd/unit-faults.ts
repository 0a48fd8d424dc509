/** Whether a resource works while systemd calls its main unit active. A wrapper stays active after its server has died. */

import { processesBelow } from '../gate/control-group.ts';
import { ageMs, processStat } from '../gate/proc.ts';
import { handedWork } from '../hazards/handed-work.ts';
import { type Footprint, hasProcesses } from './footprints.ts';
import {
  hasStopCommands,
  isOver,
  isReloading,
  isTrigger,
  isWorking,
  typeOf,
  type Unit,
} from './unit.ts';
import { failureText } from './unit-failure.ts';
import { type Family, isWrapper, unitsOf } from './unit-family.ts';
import { groupsOfUnit } from './unit-groups.ts';

/** What a command of a unit leaves running for less than this is a helper, and no server. */
const HELPER_MS = 5000;

/** The names of the units and containers that do the work at present. */
export function serversIn(footprint: Footprint): readonly string[] {
  const { family, populated, strays, containers } = footprint;
  const units = (isWrapper(family) ? family.members : [])
    .filter(({ role, unit }) => role !== 'triggered' && populated.has(unit.id) && isWorking(unit))
    .flatMap(({ unit }) => (isDaemon(unit) || hasLeftServer(unit) ? unit.id : []));
  // The containers of a job, or of a server that starts them on demand, may come and go.
  const launches = family.main.execStart.some((argv) => handedWork({ argv, directory: '/' }));
  const handed = [...strays, ...containers.flatMap((it) => (it.isRunning ? it.name : []))];
  return [...units, ...(launches ? handed : [])];
}

/**
 * Whether the commands of a unit that stays active by itself have left a server running. A process in its cgroup does not prove that:
 * systemd runs `ExecReload=` there too, and the kernel shows that command before systemd has reported the reload.
 */
function hasLeftServer(unit: Unit): boolean {
  if (isReloading(unit) || (unit.type !== 'forking' && unit.type !== 'oneshot')) return false;
  // For a forking unit, systemd itself has looked for processes at the end of the start.
  const isAsStarted = unit.changedAtUs / 1000 === unit.activeSinceMs;
  if (unit.subState === 'running' && isAsStarted) return true;
  return groupsOfUnit(unit)
    .flatMap(processesBelow)
    .some((pid) => {
      const stat = processStat(pid);
      return stat !== undefined && ageMs(stat) >= HELPER_MS;
    });
}

/**
 * Why the resource has failed; undefined: it works, or systemd is busy with it.
 * @param servers all that `serversIn` has named in this run
 */
export function faultOf(footprint: Footprint, servers: ReadonlySet<string>): string | undefined {
  const { family, populated, containers } = footprint;
  const units = unitsOf(family);
  const crashed = containers.find(
    (it) => servers.has(it.name) && !it.isRunning && it.exitCode !== 0,
  );
  if (crashed) return `the container ${crashed.name} has exited with status ${crashed.exitCode}`;
  if (!isWrapper(family) || family.main.job !== undefined) return undefined;
  for (const unit of units.filter(({ id, job }) => servers.has(id) && job === undefined)) {
    if (unit.activeState === 'failed') return failureText(unit.id, 'ended', unit);
    if (unit.subState === 'exited' && !populated.has(unit.id))
      return `${unit.id} is active, but its processes have exited`;
  }
  const isIdle = (unit: Unit): boolean =>
    isOver(unit) || (isWorking(unit) && unit.job === undefined && unit.subState !== 'running');
  const runs = hasProcesses(footprint) || containers.some((it) => it.isRunning && it.restarts);
  if (runs || !units.every(isIdle)) return undefined;
  // A unit with stop commands does some work itself, and its parts may be optional.
  const parts = hasStopCommands(family.main) ? [] : family.members;
  const dead = parts.find(({ role, unit }) => role === 'part' && isDaemon(unit));
  if (dead !== undefined) return failureText(dead.unit.id, 'ended', dead.unit);
  return servers.size > 0 ? `${[...servers].join(', ')} no longer runs` : undefined;
}

/** A failed member that the service can do without. systemd alone would not restart the service for it, and neither does holdfast. */
export function complaintOf({ family }: Footprint): string | undefined {
  const isSocket = typeOf(family.main.id) === 'socket';
  const [broken] = family.members.filter(
    ({ role, unit }) =>
      ((role === 'part' || (role === 'triggered' && isSocket)) && unit.activeState === 'failed') ||
      (role === 'part' && isTrigger(unit.id) && isOver(unit)) ||
      (role !== 'triggered' && unit.subState.startsWith('auto-restart')),
  );
  return broken && failureText(broken.unit.id, 'stopped', broken.unit);
}

/**
 * The server that still answers at a socket whose unit was stopped. `systemctl restart` of a socket leaves this state, because
 * systemd refuses to start a socket while its service runs.
 */
export function serverOfStoppedSocket({ main, members }: Family): Unit | undefined {
  if (typeOf(main.id) !== 'socket' || main.activeState !== 'inactive') return undefined;
  return members.find(({ unit }) => main.triggers.includes(unit.id) && isWorking(unit))?.unit;
}

export function isDaemon({ id, type, remains }: Unit): boolean {
  return typeOf(id) === 'service' && type !== 'oneshot' && !remains;
}
