import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import {
  childGroups,
  findUnifiedMount,
  isPopulated,
  killGroup,
  makeGroup,
  processesBelow,
  processesIn,
  removeGroup,
  writeControl,
} from './control-group.ts';
import { isHarmless } from './harmless.ts';
import { processStat, readText } from './proc.ts';

/**
 * Processes in a group of another program wait in a frozen child group with this name. Its parent keeps counting and limiting
 * them, and cannot wake them: systemd thaws a unit before it stops or reloads it. The parent itself is never frozen, because
 * systemd 256 and later creates its children in that group and waits until they have run.
 */
const holdName = 'holdfast-paused';
const holdRounds = 3;

/** Freezes a group. Returns its processes that may still act. */
export function freezeGroup(group: string): readonly number[] {
  if (!writeControl(group, 'cgroup.freeze', '1')) return processesBelow(group);
  if (readText(join(group, 'cgroup.events'))?.includes('frozen 1')) return [];
  return processesBelow(group).filter((pid) => !isHarmless(pid));
}

/** Whether a freeze of this very group was asked for. */
export function isToFreeze(group: string): boolean {
  return readText(join(group, 'cgroup.freeze'))?.trim() === '1';
}

export function thawGroup(group: string): void {
  writeControl(group, 'cgroup.freeze', '0');
}

/**
 * The same as `freezeGroup` for the groups of units. All are frozen before any is checked, because the check of a group that
 * is still freezing reads the state of each thread.
 */
export function freezeUnits(groups: readonly string[], onProgress: () => void): readonly number[] {
  const all = groups
    .filter((group) => existsSync(group) && isPopulated(group))
    .flatMap(groupsBelow);
  const loose = all.flatMap((group) => {
    onProgress();
    return holdAll(group);
  });
  return [...loose, ...all.flatMap((group) => freezeGroup(join(group, holdName)))];
}

/** Returns the processes that are still outside. One may fork until it is moved, so only a list after the last move counts. */
function holdAll(group: string): readonly number[] {
  let loose = looseIn(group);
  for (let round = 0; loose.length > 0 && round < holdRounds; round += 1) {
    hold(
      group,
      loose.filter((pid) => !isBeingSpawned(pid)),
    );
    loose = looseIn(group);
  }
  return loose;
}

/** A process whose first thread has exited is still listed in the group that its other threads have left. */
function looseIn(group: string): readonly number[] {
  return readText(join(group, 'cgroup.threads')) ? processesIn(group) : [];
}

/** PID 1 is blocked until such a child has executed its program (posix_spawn(3)). */
function isBeingSpawned(pid: number): boolean {
  const stat = processStat(pid);
  return stat?.parent === 1 && stat.name === 'systemd';
}

/** Kills the processes of a unit without letting them run, and removes the frozen groups that are empty by now. */
export function killUnit(group: string): void {
  if (!existsSync(group)) return;
  killGroup(group);
  for (const held of groupsBelow(group).map((inner) => join(inner, holdName)))
    if (existsSync(held)) removeGroup(held);
}

/** Whether `freezeUnits` holds processes of a unit. */
export function isHeld(group: string): boolean {
  return groupsBelow(group).some((inner) => isToFreeze(join(inner, holdName)));
}

/** A heart of an earlier release has frozen the unit's own group too. */
export function thawUnit(group: string): void {
  for (const inner of groupsBelow(group)) release(inner);
  thawGroup(group);
}

/** Freezes processes that share their groups with others. Returns those that may still act. */
export function freezeProcesses(pids: readonly number[]): readonly number[] {
  return [...byGroup(pids)].flatMap(([group, some]) => {
    if (group === undefined) return some;
    const held = new Set(processesIn(join(group, holdName)));
    const loose = some.filter((pid) => !held.has(pid));
    hold(group, loose);
    // One that was moved only now may have forked before, so another search must follow.
    return [...new Set([...loose, ...freezeGroup(join(group, holdName))])];
  });
}

export function thawProcesses(pids: readonly number[]): void {
  for (const group of byGroup(pids).keys()) if (group !== undefined) release(group);
}

/** Those of the processes whose cgroup is frozen, or lies in a frozen one. */
export function frozenAmong(pids: readonly number[]): readonly number[] {
  const isFrozen = (group: string): boolean =>
    isToFreeze(group) || (group !== '/' && isFrozen(dirname(group)));
  return [...byGroup(pids)].flatMap(([group, some]) => {
    if (group === undefined) return [];
    const held = processesIn(join(group, holdName));
    return isFrozen(group) ? some : some.filter((pid) => held.includes(pid));
  });
}

/** Returns the processes that could not be moved. */
function hold(group: string, pids: readonly number[]): readonly number[] {
  const held = join(group, holdName);
  try {
    if (pids.length > 0) makeGroup(held);
  } catch {
    return pids;
  }
  if (!writeControl(held, 'cgroup.freeze', '1')) return pids;
  return pids.filter((pid) => !writeControl(held, 'cgroup.procs', `${pid}`));
}

function release(group: string): void {
  const held = join(group, holdName);
  for (const pid of processesIn(held)) writeControl(group, 'cgroup.procs', `${pid}`);
  if (!removeGroup(held)) thawGroup(held);
}

function groupsBelow(group: string): readonly string[] {
  return basename(group) === holdName ? [] : [group, ...childGroups(group).flatMap(groupsBelow)];
}

/** By the group in which each runs, or ran before it was frozen. Undefined: that lies outside the view of this host. */
function byGroup(pids: readonly number[]): ReadonlyMap<string | undefined, readonly number[]> {
  const mount = pids.length === 0 ? undefined : findUnifiedMount();
  return Map.groupBy(pids, (pid) => {
    const path = /^0::(\/(?!\.\.).*)$/m.exec(readText(`/proc/${pid}/cgroup`) ?? '')?.[1];
    if (mount === undefined || path === undefined) return undefined;
    return join(mount, basename(path) === holdName ? dirname(path) : path);
  });
}
