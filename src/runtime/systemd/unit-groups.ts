/** The cgroups of units, as the kernel shows them. The heart uses this file too, so it asks nothing of systemd. */

import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { childGroups, findUnifiedMount } from '../gate/control-group.ts';
import type { Unit } from './unit.ts';

/** Where version 2 of cgroups is mounted. */
const mount = findUnifiedMount();

/** The directories of a unit: that of its present run, and that in which the next one will be. */
export function groupsOfUnit({ id, controlGroup, slice }: Unit): readonly string[] {
  if (mount === undefined || slice === '') return [];
  const paths = [controlGroup, join(slicePath(slice), id)].filter((path) => path !== '');
  return [...new Set(paths)].map((path) => join(mount, path));
}

/** Stands for the cgroup of a unit wherever it is, or for those of all instances of a template. See `locatedGroups`. */
export function groupsByName(name: string): readonly string[] {
  return mount === undefined ? [] : [join(mount, name)];
}

/**
 * Adds the real places of those groups that do not exist. A missing directory does not prove that its unit is down: only a
 * search of all slices for its name does.
 */
export function locatedGroups(groups: readonly string[]): readonly string[] {
  const missing = new Set(groups.filter((it) => !existsSync(it)).map((it) => basename(it)));
  if (missing.size === 0 || mount === undefined) return groups;
  const found = unitGroupsBelow(mount).filter((group) => {
    const name = unitOfGroup(group);
    return missing.has(name) || missing.has(name.replace(/@.*\./, '@.'));
  });
  return [...new Set([...groups, ...found])];
}

/** systemd puts `_` before a name that could be a file of the kernel, such as `memory.service` (`cg_escape`). */
export function unitOfGroup(group: string): string {
  return basename(group).replace(/^_/, '');
}

function unitGroupsBelow(slice: string): readonly string[] {
  return childGroups(slice).flatMap((it) => (it.endsWith('.slice') ? unitGroupsBelow(it) : it));
}

/** The cgroup of a slice: `a-b.slice` lies in `a.slice` (systemd.slice(5)). */
export function slicePath(slice: string): string {
  if (slice === '' || slice === '-.slice') return '/';
  const parts = slice.replace(/\.slice$/, '').split('-');
  return `/${parts.map((_, i) => `${parts.slice(0, i + 1).join('-')}.slice`).join('/')}`;
}
