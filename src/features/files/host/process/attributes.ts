/** What a file has beside its mode and owner: an ACL, extended attributes, a label. */

import { existsSync } from 'node:fs';
import { endText } from '../../../../base/program-end.ts';
import {
  attributesOf,
  hasAttribute,
  removeAttribute,
  setAttribute,
} from '../../../../runtime/kernel/extended-attributes.ts';
import { runProgramSync } from '../../../../runtime/run-program.ts';
import { FileTrouble } from './directories.ts';

/** Stands for the ACL of a file on a host without getfacl(1). */
export const UNREAD_ACL = '?';

const aclAttributes = ['system.posix_acl_access', 'system.posix_acl_default'];
/** ACLs are set apart, and the others are the kernel's signatures of the old contents. */
const unkept = /^(?:system\.|security\.(?:ima|evm)$)/;

/** The ACL of each of these files that has one, with names, as setfacl(1) reads it. */
export function aclsOf(places: readonly string[]): ReadonlyMap<string, string> {
  const having = places.filter((place) => aclAttributes.some((it) => hasAttribute(place, it)));
  if (having.length === 0) return new Map();
  const read = runProgramSync(['getfacl', '-cEp', '--', ...having]);
  const blocks = read.exitCode === 0 ? read.stdout.trim().split('\n\n') : [];
  return new Map(
    having.map((place, i) => [place, blocks[i]?.split('\n').toSorted().join() ?? UNREAD_ACL]),
  );
}

/** Gives an open file exactly this ACL, or none. It may have inherited one from its directory. Set the mode afterwards. */
export function setAcl(descriptor: number, acl: string | undefined, path: string): void {
  orTrouble(`the ACL of ${path} cannot be removed`, () => {
    for (const name of aclAttributes) removeAttribute(descriptor, name);
  });
  if (acl === undefined) return;
  const end = runProgramSync(['setfacl', '-m', acl, pathOf(descriptor)]);
  if (end.exitCode !== 0)
    throw new FileTrouble(`the ACL of ${path} cannot be set (package acl): ${endText(end)}`);
}

/** Gives an open file the extended attributes and the label of the one that it will replace. */
export function copyAttributes(former: string, descriptor: number, path: string): void {
  orTrouble(`the attributes of ${path} cannot be kept`, () => {
    for (const [name, value] of attributesOf(former))
      if (!unkept.test(name)) setAttribute(descriptor, name, value);
  });
}

function orTrouble(what: string, work: () => void): void {
  try {
    work();
  } catch (error) {
    throw new FileTrouble(`${what}: ${(error as Error).message}`);
  }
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
