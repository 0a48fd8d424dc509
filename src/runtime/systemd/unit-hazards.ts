/** Derives from a family of units whether it can be paused, must be stopped, or is out of the lease's reach. */

import { basename } from 'node:path';
import { type Hazards, joinedHazards } from '../../model/lease/hazards.ts';
import type { HostMount } from '../hazards/mounts.ts';
import { mountOf } from '../mount-table.ts';
import { type Footprint, hasProcesses } from './footprints.ts';
import { hasStopCommands, isDown, isTrigger, isWorking, typeOf, type Unit } from './unit.ts';
import { isWrapper, unitsOf } from './unit-family.ts';

/** File systems that several hosts may mount. */
const networkTypes = /^(?:nfs4?|cifs|smb3|ceph|(?:fuse\.)?glusterfs|lustre|gfs2|ocfs2)$/;

export function unitHazards(footprint: Footprint, mounts: readonly HostMount[]): Hazards {
  const { family, handed, containers } = footprint;
  const units = family.members.flatMap(({ unit, role }) =>
    role === 'companion' && isDown(unit) ? [] : unit,
  );
  const all = joinedHazards([
    ...handed.map(({ unit, program, isLost }) => ({
      stops: `${unit} hands its work to another daemon with ${program}`,
      outlives: isLost ? `holdfast cannot find what ${unit} starts with ${program}` : undefined,
    })),
    ...containers.map(({ name, restarts }) => ({
      stops: 'Docker runs its containers',
      outlives:
        restarts && `Docker restarts the container ${name} by itself (restart: ${restarts})`,
    })),
    ...units.map((unit) => ({
      stops: whyStopped(unit, footprint, mounts),
      outlives: keptByKernel(unit),
    })),
    ...bareUnits(footprint).map((id) => ({ outlives: `${id} is active without any process` })),
  ]);
  if (!isOutOfReach(footprint)) return all;
  return { outlives: all.outlives ?? `${family.main.id} is active without any process` };
}

/** The members whose work only their stop commands can end, such as `nfs-server.service` beside the daemons that belong to it. */
export function bareUnits({ family, populated, handed }: Footprint): readonly string[] {
  return unitsOf(family)
    .filter(
      (unit) => unit.subState === 'exited' && !populated.has(unit.id) && hasStopCommands(unit),
    )
    .map(({ id }) => id)
    .filter((id) => handed.every((work) => work.unit !== id || work.isLost));
}

/** Whether the heart has nothing to freeze or kill. Only the unit's own stop undoes what its start has done. */
export function isOutOfReach(footprint: Footprint): boolean {
  const { family, containers } = footprint;
  if (!isWorking(family.main) || hasProcesses(footprint) || containers.length > 0) return false;
  const active = unitsOf(family).filter((unit) => !isDown(unit));
  // Such a unit gets a process at any moment.
  if (active.some((unit) => isTrigger(unit.id) || !isWorking(unit) || unit.subState === 'running'))
    return false;
  if (active.some((unit) => keptByKernel(unit) !== undefined)) return true;
  return isWrapper(family) && (!family.hasResourcePart || hasStopCommands(family.main));
}

function keptByKernel({ id, type }: Unit): string | undefined {
  if (typeOf(id) === 'swap') return 'the kernel keeps the swap space active';
  const isKept = typeOf(id) === 'mount' && !networkTypes.test(type);
  return isKept ? 'the kernel keeps the file system mounted' : undefined;
}

function whyStopped(
  unit: Unit,
  footprint: Footprint,
  mounts: readonly HostMount[],
): string | undefined {
  const { id, pidFile } = unit;
  const late = 'which must not run after a successor has started';
  if (isTrigger(id)) {
    // A trigger of the main unit does nothing while that is active.
    const isIdle = unit.triggers.includes(footprint.family.main.id);
    return isIdle ? undefined : `systemd itself serves ${id}, and cannot be paused`;
  }
  if (unit.execStopPost.length > 0) return `${id} has ExecStopPost=, ${late}`;
  if (unit.onFailure.length > 0) return `${id} has OnFailure=, ${late}`;
  if (pidFile !== '' && mountOf(pidFile, mounts)?.isShared)
    return `systemd would later delete the PID file of ${id}, which is on shared storage`;
  if (unit.subState === 'running' && !footprint.populated.has(id))
    return `the processes of ${id} have left its cgroup`;
  return mayBeClient(unit) ? `ExecStop= of ${id} may end work outside the unit` : undefined;
}

/** A program that forks or notifies systemd is the server itself. So is one that its stop command only signals. */
function mayBeClient({ type, execStop }: Unit): boolean {
  const isSignal = (argv: readonly string[]): boolean =>
    /^(?:p?kill|killall|start-stop-daemon)$/.test(basename(argv[0] ?? '')) ||
    argv.some((word) => word.includes('MAINPID'));
  return (
    ['simple', 'exec', 'idle'].includes(type) && execStop.length > 0 && !execStop.some(isSignal)
  );
}
