/** What a file has beside its mode and owner: an ACL, extended attributes, a label. Node.js has no calls for these. */

import { existsSync } from 'node:fs';
import { endText } from '../../../../base/program-end.ts';
import { runProgramSync } from '../../../../runtime/run-program.ts';
import { FileTrouble } from './directories.ts';

/** Stands for the ACL of a file on a host without getfacl(1). */
export const UNREAD_ACL = '?';

/** The ACL of each of these files that has one, with names, as setfacl(1) reads it. */
export function aclsOf(places: readonly string[]): ReadonlyMap<string, string> {
  const having = withAcl(places);
  if (having.length === 0) return new Map();
  const read = runProgramSync(['getfacl', '-cEp', '--', ...having]);
  const blocks = read.exitCode === 0 ? read.stdout.trim().split('\n\n') : [];
  return new Map(
    having.map((place, i) => [place, blocks[i]?.split('\n').toSorted().join() ?? UNREAD_ACL]),
  );
}

/** ls(1) marks these with `+`, except that of BusyBox. A file that has been removed meanwhile has no line. */
function withAcl(places: readonly string[]): readonly string[] {
  if (places.length === 0) return [];
  const lines = runProgramSync(['ls', '-dUbgG', '--', ...places]).stdout.split('\n');
  const marks = lines.slice(0, -1).map((line) => line[10] === '+');
  if (marks.includes(true) && marks.length < places.length)
    throw new FileTrouble('its files are being changed');
  return places.filter((_, i) => marks[i]);
}

/** Gives an open file exactly this ACL, or none. It may have inherited one from its directory. Set the mode afterwards. */
export function setAcl(descriptor: number, acl: string | undefined, path: string): void {
  const file = pathOf(descriptor);
  const hasOne = acl !== undefined || runProgramSync(['ls', '-dLl', file]).stdout[10] === '+';
  if (!hasOne) return;
  const end = runProgramSync(['setfacl', '-bk', ...(acl === undefined ? [] : ['-m', acl]), file]);
  if (end.exitCode !== 0)
    throw new FileTrouble(`the ACL of ${path} cannot be set (package acl): ${endText(end)}`);
}

/** Gives an open file the extended attributes and the label of the one that it will replace. */
export function copyAttributes(former: string, descriptor: number, path: string): void {
  const kept = `--preserve=xattr${hasLabels() ? ',context' : ''}`;
  const from = former.replace('/proc/self/', `/proc/${process.pid}/`);
  const end = runProgramSync(['cp', '--attributes-only', kept, '--', from, pathOf(descriptor)]);
  // The cp of BusyBox cannot keep them.
  if (end.exitCode !== 0 && !end.stderr.includes('unrecognized option'))
    throw new FileTrouble(`the attributes of ${path} cannot be kept: ${endText(end)}`);
}

/** With SELinux a new file has the label of the directory in which it was made. */
export function label(places: readonly string[]): void {
  if (places.length === 0 || !hasLabels()) return;
  const end = runProgramSync(['restorecon', '--', ...places]);
  if (end.exitCode !== 0) throw new FileTrouble(`new files cannot be labelled: ${endText(end)}`);
}

function hasLabels(): boolean {
  return existsSync('/sys/fs/selinux/enforce');
}

/** For another program. */
function pathOf(descriptor: number): string {
  return `/proc/${process.pid}/fd/${descriptor}`;
}
