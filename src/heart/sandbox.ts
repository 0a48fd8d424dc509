import { closeSync } from 'node:fs';
import { constants } from 'node:os';
import { KernelError } from '../runtime/kernel/libc.ts';
import { openSocket } from '../runtime/kernel/socket-calls.ts';
import { bootId } from '../runtime/time/boot-id.ts';
import { SandboxError } from './start-problem.ts';

const NETLINK_ROUTE = 0;
const remedy = 'which `systemctl cat holdfast` shows, then run: systemctl restart holdfast';

/**
 * Throws if a sandbox hides something without which a node cannot work. Such a node must not join: it could not say whether it
 * has a floating address, and that would block the address on all nodes.
 */
export function checkSandbox(): void {
  try {
    bootId();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    throw new SandboxError(`/proc/sys is hidden. Remove the setting ProcSubset, ${remedy}`);
  }
  try {
    closeSync(openSocket('netlink', 'raw', NETLINK_ROUTE));
  } catch (error) {
    if (!(error instanceof KernelError) || error.errno !== constants.errno.EAFNOSUPPORT)
      throw error;
    throw new SandboxError(
      `sockets of AF_NETLINK are forbidden. Remove the setting RestrictAddressFamilies, ${remedy}`,
    );
  }
}
