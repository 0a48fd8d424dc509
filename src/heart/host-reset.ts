import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, constants, openSync, writeSync } from 'node:fs';
import { resetVariable } from '../model/fencing/reset-note.ts';
import { journal } from '../runtime/journal.ts';
import type { ResetRecord } from './reset-record.ts';

/**
 * The last resort: resets this host immediately, without a shutdown. The setting is the file to which `b` is written
 * (`/proc/sysrq-trigger`, see the kernel's sysrq.rst), which needs neither a new process nor a free processor, or a
 * command as a JSON array of words.
 */
export class HostReset {
  readonly #setting: string | undefined;
  readonly #record: Pick<ResetRecord, 'resets' | 'cannotReset'>;
  #command: ChildProcess | undefined;
  #isAnnounced = false;

  constructor(setting: string | undefined, record: Pick<ResetRecord, 'resets' | 'cannotReset'>) {
    this.#setting = setting;
    this.#record = record;
  }

  /** Asked again for as long as the host lives. `reason` follows `alpha reset itself: `. */
  reset(reason: string): void {
    if (!this.#isAnnounced) {
      this.#isAnnounced = true;
      this.#record.resets(reason);
      journal('error', `heart: resetting this host: ${reason}`);
    }
    try {
      if (this.#setting === undefined) throw new Error(`${resetVariable} is not set`);
      if (this.#setting.startsWith('[')) this.#run(JSON.parse(this.#setting) as string[]);
      else trigger(this.#setting);
    } catch (error) {
      const words = error instanceof Error ? error.message : String(error);
      journal('error', `heart: cannot reset this host (${reason}): ${words}`);
      this.#record.cannotReset();
    }
  }

  /** One at a time: on a busy machine it may take a while, and must not be ended for that, as `runProgram` would. */
  #run([program = '', ...args]: readonly string[]): void {
    if (this.#command !== undefined) return;
    const command = spawn(program, args, { stdio: 'ignore', detached: true });
    const over = (end: Error | number | null): void => {
      this.#command = undefined;
      if (end !== 0 && end !== null) this.#record.cannotReset();
    };
    command.once('error', over);
    command.once('exit', over);
    this.#command = command;
  }
}

function trigger(path: string): void {
  // Never waits, whatever kind of file it is.
  const file = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
  try {
    writeSync(file, 'b');
  } finally {
    closeSync(file);
  }
}
