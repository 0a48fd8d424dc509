import { closeSync, readSync, writeSync } from 'node:fs';
import { call } from './libc.ts';
import { words } from './socket-calls.ts';

/** FAN_CLOEXEC, FAN_CLASS_CONTENT, FAN_UNLIMITED_QUEUE and FAN_UNLIMITED_MARKS. */
const FLAGS = 0x1 | 0x4 | 0x10 | 0x20;
const FAN_MARK_ADD = 0x1;
/** FAN_OPEN_PERM and FAN_ONDIR. */
const OPENS = 0x1_0000 | 0x4000_0000;
const FAN_ALLOW = 1;
const FAN_DENY = 2;

/**
 * Decides who may list some directories, root included. Their files, and paths through them, are not affected. A program that lists
 * one waits for the answer, so this process must not do so itself. When it ends, the kernel allows everything again.
 */
export class DirectoryOpens {
  readonly #descriptor = call('fanotifyInit', FLAGS, 0);
  /** One `fanotify_event_metadata`. */
  readonly #event = Buffer.alloc(24);

  /** `directory` is a descriptor, which may have O_PATH. Throws a `KernelError`. */
  add(directory: number): void {
    call('fanotifyMark', this.#descriptor, FAN_MARK_ADD, OPENS, directory, '.');
  }

  /** Blocks until a process opens one of the directories. */
  answerNext(isAllowed: (pid: number, directory: number) => boolean): void {
    readSync(this.#descriptor, this.#event);
    const directory = this.#event.readInt32LE(16);
    const answer = isAllowed(this.#event.readInt32LE(20), directory) ? FAN_ALLOW : FAN_DENY;
    try {
      writeSync(this.#descriptor, words(directory, answer));
    } catch (error) {
      // The process was killed meanwhile.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    } finally {
      closeSync(directory);
    }
  }
}
