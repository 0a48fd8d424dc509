/** Single system calls about processes, clocks and files that Node.js lacks. */

import { closeSync } from 'node:fs';
import { call, KernelError, tryCall, whileReadable } from './libc.ts';
import { families, openSocket, SOL_SOCKET, words } from './socket-calls.ts';

const PIDFD_OPEN = 434;
const SO_PEERCRED = 17;
const CLOCK_BOOTTIME = 7;
const POSIX_FADV_DONTNEED = 4;

/**
 * Calls back once when a process has exited, even if it is no child of this one. Returns how to cancel that.
 * Undefined: the process is gone already, no descriptor is left, or the kernel is older than 5.3.
 */
export function whenExited(pid: number, onExit: () => void): (() => void) | undefined {
  const descriptor = tryCall('syscall', PIDFD_OPEN, pid, 0);
  if (descriptor < 0) return undefined;
  let isOpen = true;
  const cancel = (): void => {
    if (!isOpen) return;
    isOpen = false;
    endWait();
    closeSync(descriptor);
  };
  const endWait = whileReadable(descriptor, () => {
    cancel();
    onExit();
  });
  return cancel;
}

/** The user at the other end of a Unix socket, as the kernel noted it when the connection was made. */
export function peerUserId(socket: number): number | undefined {
  const credentials = words(0, 0, 0);
  const result = tryCall('getsockopt', socket, SOL_SOCKET, SO_PEERCRED, credentials, words(12));
  // A socket without a peer has the process id 0 and the user id -1.
  return result < 0 || credentials.readInt32LE(4) === -1 ? undefined : credentials.readUInt32LE(4);
}

const timespec = Buffer.alloc(16);

/** The time since the boot of the kernel, including suspends. In LXC, /proc/uptime begins with the container instead. */
export function bootClockMs(): number {
  call('clockGetTime', CLOCK_BOOTTIME, timespec);
  return Number(timespec.readBigInt64LE(0)) * 1000 + Number(timespec.readBigInt64LE(8)) / 1e6;
}

/** Drops the clean pages of a file from the page cache. Throws a `KernelError`. */
export function dropCachedPages(descriptor: number): void {
  // Unlike other calls, this one returns its error number.
  const errno = tryCall('fadvise', descriptor, 0, 0, POSIX_FADV_DONTNEED);
  if (errno !== 0) throw new KernelError(errno);
}

let notifySocket: number | undefined;

/**
 * Sends a message of sd_notify(3), and returns whether it was delivered. It does not wait while systemd's queue is full.
 * @param path the value of NOTIFY_SOCKET
 */
export function notifySystemd(path: string, message: string): boolean {
  notifySocket ??= openSocket('unix', 'datagram', 0);
  const place = Buffer.concat([Buffer.of(families.unix, 0), Buffer.from(path.replace(/^@/, '\0'))]);
  const bytes = Buffer.from(message);
  return tryCall('sendto', notifySocket, bytes, bytes.length, 0, place, place.length) >= 0;
}
