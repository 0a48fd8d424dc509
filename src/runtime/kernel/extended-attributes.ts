/** The extended attributes of files (xattr(7)). The calls wait for the file system, so only a process that may hang makes them. */

import { constants } from 'node:os';
import { call, KernelError, tryCall } from './libc.ts';

/** The kernel's limit for a value, and for the list of names. */
const BYTES_MAX = 65_536;
const { ENODATA, ENOTSUP } = constants.errno;

/** Whether a file has an attribute. A symbolic link is not followed, and a file that is gone has none. */
export function hasAttribute(path: string, name: string): boolean {
  return tryCall('lgetxattr', path, name, null, 0) >= 0;
}

/** All attributes that this process may read. A file system without attributes has none. Throws a `KernelError`. */
export function attributesOf(path: string): ReadonlyMap<string, Buffer> {
  const buffer = Buffer.alloc(BYTES_MAX);
  const list = orNone(tryCall('listxattr', path, buffer, BYTES_MAX)) ?? 0;
  const found = new Map<string, Buffer>();
  for (const name of buffer.toString('utf8', 0, list).split('\0').filter(Boolean)) {
    const length = orNone(tryCall('getxattr', path, name, buffer, BYTES_MAX));
    if (length !== undefined) found.set(name, Buffer.from(buffer.subarray(0, length)));
  }
  return found;
}

/** Throws a `KernelError`. */
export function setAttribute(descriptor: number, name: string, value: Buffer): void {
  call('fsetxattr', descriptor, name, value, value.length, 0);
}

/** An attribute that is not there is no error. */
export function removeAttribute(descriptor: number, name: string): void {
  orNone(tryCall('fremovexattr', descriptor, name));
}

function orNone(result: number): number | undefined {
  if (result === -ENODATA || result === -ENOTSUP) return undefined;
  if (result < 0) throw new KernelError(-result);
  return result;
}
