import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import type { ResetNote } from '../model/fencing/reset-note.ts';
import { bootName, resetNoteDirectory } from '../runtime/reset-notes.ts';
import { inRealTime } from './real-time.ts';

/**
 * Reads pairs of lines: the note for now, and the one for the end of its input. A note is padded and overwritten in
 * place, which needs no room on the disk. The lock lets the process of an earlier heart finish first.
 */
const script = `
umask 077
[ -d "\${1%/*}" ] || mkdir "\${1%/*}"
exec 9<>"$1"
flock 9
put() { printf '%-1023s\\n' "$2" 1<>"$1" && sync -d "$1"; }
while read -r now && read -r last; do
  put "$1" "$now"
  [ -n "$isLinked" ] || { sync "\${1%/*}" "\${1%/*/*}"; isLinked=yes; }
  atEnd=$last
done
[ -z "$atEnd" ] || put "$1" "$atEnd"`;

/**
 * Writes the note of this boot, in a process of its own that is never waited for. A thread would not do: while it waits
 * for a disk that hangs, the heart cannot end. The process also outlives a heart that is killed, and notes that.
 */
export class ResetNoteFile {
  readonly #path: string;
  #shell: ChildProcess | undefined;

  constructor(stateDirectory: string) {
    this.#path = join(resetNoteDirectory(stateDirectory), bootName());
  }

  /** `atEnd` replaces the note when this process has ended, in whichever way. */
  write(note: ResetNote, atEnd: ResetNote | undefined): void {
    const last = atEnd === undefined ? '' : JSON.stringify(atEnd);
    this.#shell?.stdin?.write(`${JSON.stringify(note)}\n${last}\n`);
  }

  /** Starts the process unless it runs. Not for urgent moments: Node waits until a new process executes its program. */
  open(): void {
    if (this.#shell !== undefined) return;
    const [program = '', ...args] = inRealTime(['/bin/sh', '-c', script, 'reset-note', this.#path]);
    const env = { PATH: process.env.PATH ?? '/usr/bin:/bin' };
    const shell = spawn(program, args, { env, stdio: ['pipe', 'ignore', 'ignore'] });
    const over = (): void => {
      if (this.#shell === shell) this.#shell = undefined;
    };
    shell.on('error', over).on('exit', over).unref();
    (shell.stdin as Socket | undefined)?.on('error', () => {}).unref(); // `exit` follows an error.
    this.#shell = shell;
  }
}
