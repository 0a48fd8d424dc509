import { PortError } from '../runtime/net/port-error.ts';
import { CredentialError } from '../runtime/pki/secure-files.ts';
import { WatchdogError } from '../runtime/watchdog/watchdog.ts';

/** Another heart of this node runs on this machine. */
export class AlreadyRunning extends Error {
  override readonly name = 'AlreadyRunning';
}

/** A restriction of the unit keeps the node from working. */
export class SandboxError extends Error {
  override readonly name = 'SandboxError';
}

const words: ReadonlyMap<string | undefined, string> = new Map([
  ['EACCES', 'not permitted; the agent must run as root'],
  ['EPERM', 'not permitted; the agent must run as root'],
  ['EROFS', 'the file system is read-only'],
  ['EEXIST', 'this is not a directory'],
  ['ENOTDIR', 'a part of this path is not a directory'],
  ['ENOSPC', 'no space is left'],
  ['EDQUOT', 'no space is left'],
]);

/** A problem at start that an administrator can fix, in one line; undefined for a bug. */
export function startProblem(error: unknown): string | undefined {
  const isPlain =
    error instanceof CredentialError ||
    error instanceof PortError ||
    error instanceof WatchdogError ||
    error instanceof SandboxError ||
    error instanceof AlreadyRunning;
  if (isPlain) return error.message;
  const { code, path } = error as { readonly code?: string; readonly path?: string };
  const what = words.get(code);
  // A write that fails names no file.
  if (isShortage(error)) return `${path ?? 'a file system of this node'}: ${what}; see "df -h"`;
  return what === undefined || path === undefined ? undefined : `${path}: ${what}`;
}

/** Whether it can be over by itself. */
export function isShortage(error: unknown): boolean {
  const { code } = error as { readonly code?: string };
  return code === 'ENOSPC' || code === 'EDQUOT';
}
