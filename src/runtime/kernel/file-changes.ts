import { closeSync } from 'node:fs';
import { call, tryCall, whileReadable } from './libc.ts';

/** FAN_CLOEXEC, FAN_NONBLOCK and FAN_REPORT_FID. With the last one an event opens no file, so it keeps no mount busy. */
const FLAGS = 0x1 | 0x2 | 0x200;
/** FAN_MARK_ADD and FAN_MARK_FILESYSTEM, which also covers the mounts in the namespace of a sandboxed unit. */
const WHOLE_FILE_SYSTEM = 0x1 | 0x100;
/** FAN_CLOSE_WRITE, FAN_MOVE, FAN_CREATE, FAN_DELETE and FAN_ONDIR. */
const CHANGES = 0x8 | 0xc0 | 0x100 | 0x200 | 0x4000_0000;
const AT_FDCWD = -100;

/** Notices that a written file was closed, or a name has changed, anywhere in one file system. */
export class FileChanges {
  readonly #descriptor = call('fanotifyInit', FLAGS, 0);
  readonly #events = Buffer.alloc(65_536);
  #endWait: (() => void) | undefined;

  /** Throws a `KernelError`. */
  constructor(path: string) {
    try {
      call('fanotifyMark', this.#descriptor, WHOLE_FILE_SYSTEM, CHANGES, AT_FDCWD, path);
    } catch (error) {
      closeSync(this.#descriptor);
      throw error;
    }
  }

  /** Calls back once, for all changes since the last time. Until then, further changes cost this process nothing. */
  next(onChange: () => void): void {
    this.#endWait = whileReadable(this.#descriptor, () => {
      this.#stopWaiting();
      // A short read has emptied the queue.
      while (tryCall('read', this.#descriptor, this.#events, this.#events.length) > 60_000);
      onChange();
    });
  }

  close(): void {
    this.#stopWaiting();
    closeSync(this.#descriptor);
  }

  #stopWaiting(): void {
    this.#endWait?.();
    this.#endWait = undefined;
  }
}
