import { type FSWatcher, watch } from 'node:fs';
import { join } from 'node:path';
import { isPopulated } from '../../../runtime/gate/control-group.ts';
import { isAlive } from '../../../runtime/gate/proc.ts';
import type { ContainerRecord } from './container-files.ts';

/** The kernel drops its report if the control group is removed immediately, as at the end of the lease. */
const pollMs = 1000;

export function isRunning({ main, group }: ContainerRecord): boolean {
  return isPopulated(group) && isAlive(main.pid, main.startTime);
}

/**
 * Calls `onEnd` once, within milliseconds after the end of a container.
 * @returns a function that ends the watch
 */
export function watchEnd(record: ContainerRecord, onEnd: () => void): () => void {
  let watcher: FSWatcher | undefined;
  let isOpen = true;
  const close = (): void => {
    isOpen = false;
    clearInterval(timer);
    watcher?.close();
  };
  const look = (): void => {
    if (!isOpen || isRunning(record)) return;
    close();
    onEnd();
  };
  const timer = setInterval(look, pollMs).unref();
  try {
    watcher = watch(join(record.group, 'cgroup.events'), { persistent: false }, look);
    watcher.on('error', look);
  } catch {
    // The group is gone, which the first look finds.
  }
  setImmediate(look);
  return close;
}
