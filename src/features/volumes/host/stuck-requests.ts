/*
 * DRBD 8.4 never completes a flush that ends while the device is frozen (docs/dev/model/volumes.md). The process that waits for it cannot
 * be killed, and the next resync stops all writes.
 */

import { allProcesses, readText } from '../../../runtime/gate/proc.ts';

const LASTING_MS = 20_000;
/** A write without a size that the disk has completed, and that DRBD still holds back. */
const lostFlush = /^0x\w+\t\d+\t0\tW\t.*\tlocal:[^\t]*suspended[^\t]*completed/m;

/** What the kernel reports about one volume, apart from its counters. */
export interface KernelSigns {
  /** Its oldest open requests. Undefined: debugfs is not mounted, or the kernel is locked down. */
  oldestRequests(): string | undefined;
  /** Whether its new connection waits for the open requests. It counts as a user of the disk meanwhile. */
  isReceiverWaiting(): boolean;
}

export function kernelSignsOf(id: string): KernelSigns {
  const receiver = `drbd_r_${id}`;
  // Linux before 5.17 cuts the name of a thread to 15 characters.
  const names = [`${receiver}\n`, `${receiver.slice(0, 15)}\n`];
  return {
    oldestRequests: () =>
      readText(`/sys/kernel/debug/drbd/resources/${id}/volumes/0/oldest_requests`),
    isReceiverWaiting: () =>
      allProcesses().some(
        (pid) =>
          names.includes(readText(`/proc/${pid}/comm`) ?? '') &&
          readText(`/proc/${pid}/wchan`) === 'drbd_suspend_io',
      ),
  };
}

/** Suspects such a request by the counters in /proc/drbd, and then looks for proof. */
export class StuckRequests {
  #sinceMs: number | undefined;
  #samples = 0;
  #signs = 0;

  /** Whether some request has been open for long, and mostly waited neither for the disk nor for the peer. */
  isStuck(text: string, minor: number, atMs: number, kernel: KernelSigns): boolean {
    const pattern = `^ *${minor}: cs:(\\w+) .* ds:\\S+ . r.*\\n.* lo:(\\d+) pe:(\\d+) ua:\\d+ ap:([1-9]\\d*)`;
    const [, link, local, pending, open] = new RegExp(pattern, 'm').exec(text) ?? [];
    if (open === undefined) {
      [this.#sinceMs, this.#samples, this.#signs] = [undefined, 0, 0];
      return false;
    }
    this.#sinceMs ??= atMs;
    this.#samples += 1;
    // A new connection waits for all open requests, and counts as a user of the disk meanwhile.
    const idle = link === 'WFReportParams' ? '1' : '0';
    this.#signs += Number(local === idle && pending === '0');
    if (atMs - this.#sinceMs < LASTING_MS || this.#signs < 20 || 2 * this.#signs <= this.#samples)
      return false;
    const requests = kernel.oldestRequests();
    if (requests !== undefined) return lostFlush.test(requests);
    // A slow disk is ruled out if it has no user, or none but the new connection.
    return local === '0' || (local === '1' && kernel.isReceiverWaiting());
  }
}
