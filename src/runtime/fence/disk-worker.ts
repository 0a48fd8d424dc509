import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { BLOCK_BYTES } from './disk-blocks.ts';

/**
 * Reads requests from its input, and answers each with the messages of dd(1) and a last line `= RESULT`. Direct I/O,
 * because the page cache would hide what other hosts write. `nocreat`: a missing device must not become a file.
 */
const script = `
exec 3>&1 2>&1
block() { dd if="$1" bs=${BLOCK_BYTES} skip="$2" count="$3" iflag=direct status=none 2>&3; }
while read -r verb at rest; do
  if [ "$verb" = read ]; then
    printf '= %s\\n' "$({ block "$1" 0 1 && block "$1" "$at" "$rest"; } | base64 -w0)"
  else
    printf '%s\\n' "$rest" | dd of="$1" bs=${BLOCK_BYTES} seek="$at" count=1 iflag=fullblock \\
      conv=sync,notrunc,nocreat oflag=direct,dsync status=none
    printf '= %s\\n' $?
  fi
done`;

/** An access that takes longer is ended, as far as the kernel allows that. */
const HANG_MS = 10_000;
/** Requests that may wait for a disk that hangs. */
const WAITING_MAX = 8;
const hangs = 'no answer in time';

interface Request {
  readonly line: string;
  readonly done: (result: string | undefined, message: string) => void;
}

/**
 * The accesses to one disk, one after the other, in a process of their own. A thread would not do: while it waits for a
 * disk that hangs, its process cannot end, and the next heart or agent could not start.
 */
export class DiskWorker {
  readonly #argv: readonly string[];
  readonly #waiting: Request[] = [];
  #child: ChildProcessWithoutNullStreams | undefined;
  #present: Request | undefined;
  #message = '';
  #timer: NodeJS.Timeout | undefined;

  /** `wrap`: changes the command, for example to give it a priority. */
  constructor(path: string, wrap: (argv: readonly string[]) => readonly string[]) {
    this.#argv = wrap(['/bin/sh', '-c', script, 'holdfast-fence-disk', path]);
  }

  /** The first block of the disk, followed by `count` blocks from `at`. A text says why that failed. */
  read(at: number, count: number): Promise<Buffer | string> {
    return new Promise((resolve) =>
      this.#add(`read ${at} ${count}`, (result, message) => {
        const bytes = Buffer.from(result ?? '', 'base64');
        const isWhole = bytes.length === (count + 1) * BLOCK_BYTES;
        resolve(isWhole ? bytes : message || 'it is too small');
      }),
    );
  }

  /** Writes one line as a block, through to the medium. Returns why that failed. */
  write(at: number, text: string): Promise<string | undefined> {
    return new Promise((resolve) =>
      this.#add(`write ${at} ${text}`, (result, message) =>
        resolve(result === '0' ? undefined : message || 'it cannot be written'),
      ),
    );
  }

  /** Does not wait for the process. */
  close(): void {
    clearTimeout(this.#timer);
    const child = this.#child;
    this.#kill();
    this.#child = undefined;
    for (const stream of [child?.stdin, child?.stdout, child?.stderr]) stream?.destroy();
    child?.unref();
    for (const { done } of this.#waiting.splice(0)) done(undefined, 'it is no longer used');
    this.#end(undefined, 'it is no longer used');
  }

  #add(line: string, done: Request['done']): void {
    this.#waiting.push({ line, done });
    if (this.#waiting.length > WAITING_MAX) this.#waiting.shift()?.done(undefined, hangs);
    this.#next();
  }

  #next(): void {
    if (this.#present !== undefined) return;
    this.#present = this.#waiting.shift();
    if (this.#present === undefined) return;
    this.#message = '';
    try {
      this.#child ??= this.#start();
    } catch (error) {
      return this.#end(undefined, error instanceof Error ? error.message : String(error));
    }
    this.#child.stdin.write(`${this.#present.line}\n`);
    this.#timer = setTimeout(() => {
      this.#message = hangs;
      this.#kill();
    }, HANG_MS);
  }

  #start(): ChildProcessWithoutNullStreams {
    const [program = '', ...args] = this.#argv;
    const env = { PATH: process.env.PATH ?? '/usr/bin:/bin', LC_ALL: 'C' };
    const child = spawn(program, args, { detached: true, env });
    child.on('error', ({ message }) => {
      this.#message = message;
    });
    // Only when dd has ended too, which holds the pipe: a disk that hangs must not collect processes.
    child.once('close', () => {
      if (this.#child !== child) return;
      this.#child = undefined;
      this.#end(undefined, this.#message || 'the process that reads it has ended');
    });
    child.stdin.on('error', () => {}); // `close` follows.
    createInterface({ input: child.stdout }).on('line', (line) => {
      if (this.#child !== child) return;
      if (line.startsWith('= ')) this.#end(line.slice(2), this.#message);
      else this.#message = line.slice(line.lastIndexOf(': ') + 1).trim(); // dd: what it did: the cause
    });
    return child;
  }

  #end(result: string | undefined, message: string): void {
    clearTimeout(this.#timer);
    const request = this.#present;
    this.#present = undefined;
    request?.done(result, message);
    this.#next();
  }

  #kill(): void {
    const pid = this.#child?.pid;
    try {
      if (pid !== undefined) process.kill(-pid, 'SIGKILL');
    } catch {
      // It has ended already.
    }
  }
}
