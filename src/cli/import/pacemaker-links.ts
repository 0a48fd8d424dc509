import { lstatSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { UserError } from '../user-error.ts';

/** The commands that `bin/holdfast` answers to. `packaging/before-remove` has the same list. */
export const linkNames: readonly string[] = [
  'attrd_updater',
  'cibadmin',
  'crm_attribute',
  'crm_mon',
  'crm_node',
];

export interface PacemakerLink {
  readonly path: string;
  /** `foreign`: a file of another program, usually Pacemaker. */
  readonly state: 'installed' | 'missing' | 'foreign';
}

/** The commands of Pacemaker in a directory. Ours are symbolic links to `bin/holdfast`, so upgrades need not renew them. */
export function pacemakerLinks(directory: string): readonly PacemakerLink[] {
  return linkNames.map((name) => {
    const path = join(directory, name);
    const found = lstatSync(path, { throwIfNoEntry: false });
    if (found === undefined) return { path, state: 'missing' };
    const isOurs = found.isSymbolicLink() && readlinkSync(path).endsWith('/bin/holdfast');
    return { path, state: isOurs ? 'installed' : 'foreign' };
  });
}

/** Makes all links, or none. Those to another copy of holdfast, which may be gone, are replaced. */
export function installLinks(directory: string, program: string): void {
  const links = pacemakerLinks(directory);
  const foreign = links.filter(({ state }) => state === 'foreign').map(({ path }) => path);
  if (foreign.length > 0) {
    const message = `nothing was installed, because these files belong to another program: ${foreign.join(', ')}`;
    const hint = 'remove the package pacemaker-cli-utils (RHEL and SUSE: pacemaker-cli) first';
    throw new UserError('unsafe', message, hint);
  }
  const made: string[] = [];
  for (const { path, state } of links) {
    if (state === 'installed' && readlinkSync(path) === program) continue;
    try {
      if (state === 'installed') rmSync(path);
      symlinkSync(program, path);
      if (state === 'missing') made.push(path);
    } catch (cause) {
      for (const each of made) rmSync(each);
      throw notWritten(path, cause);
    }
  }
}

/** Removes our links, and no other file. */
export function removeLinks(directory: string): void {
  for (const { path, state } of pacemakerLinks(directory)) {
    try {
      if (state === 'installed') rmSync(path);
    } catch (cause) {
      throw notWritten(path, cause);
    }
  }
}

function notWritten(path: string, cause: unknown): UserError {
  const code = cause instanceof Error && 'code' in cause ? String(cause.code) : 'failed';
  const hint = code === 'EROFS' ? 'mount its file system for writing' : 'run this with sudo';
  return new UserError('denied', `cannot change ${path} (${code})`, hint, cause);
}
