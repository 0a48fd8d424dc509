import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { findGnuDd } from '../gnu-dd.ts';
import { BLOCK_BYTES } from './disk-blocks.ts';

/** In place of dd(1): `read|write PATH BLOCK COUNT`. Direct I/O needs a buffer that begins at a page. */
const perlBlocks = `
use Fcntl qw(O_RDONLY O_WRONLY O_DIRECT O_DSYNC);
my ($verb, $path, $at, $count) = @ARGV;
my ($size, $text) = ($count * ${BLOCK_BYTES}, $verb eq "write" ? scalar <STDIN> : "");
my $buffer = "\\0" x ($size + ${BLOCK_BYTES});
vec($buffer, 0, 8) = 0;
my $start = -unpack("Q", pack("p", $buffer)) % ${BLOCK_BYTES};
substr($buffer, $start, length $text) = $text;
sysopen(my $disk, $path, O_DIRECT | ($verb eq "write" ? O_WRONLY | O_DSYNC : O_RDONLY)) or die "open: $!\\n";
sysseek($disk, $at * ${BLOCK_BYTES}, 0) or die "seek: $!\\n";
if ($verb eq "write") { syswrite($disk, $buffer, $size, $start) == $size or die "write: $!\\n"; exit }
defined(my $length = sysread($disk, $buffer, $size, $start)) or die "read: $!\\n";
print substr($buffer, $start, $length)`;

/**
 * Reads requests from its input, and answers each with the messages of dd(1) and a last line `= RESULT`. Direct I/O,
 * because the page cache would hide what other hosts write. A missing device must not become a file: the dd of BusyBox
 * has no `nocreat`, so a read comes first.
 */
const script = `
exec 3>&1 2>&1
${findGnuDd}
get() { "$dd" if="$1" bs=${BLOCK_BYTES} skip="$2" count="$3" iflag=direct status=none; }
write() { "$dd" of="$1" bs=${BLOCK_BYTES} seek="$2" count=1 iflag=fullblock "$3" "$4" status=none; }
if [ -n "$dd" ]; then
  put() { write "$1" "$2" conv=sync,notrunc,nocreat oflag=direct,dsync; }
elif dd --help 2>&1 | grep -q BusyBox; then
  dd='dd'
  put() { get "$1" 0 1 >/dev/null && write "$1" "$2" conv=sync,notrunc,fsync oflag=direct; }
elif command -v perl >/dev/null; then
  blocks='${perlBlocks}'
  get() { perl -e "$blocks" read "$@"; }
  put() { perl -e "$blocks" write "$@" 1; }
else
  get() { echo 'the dd of this host has no direct I/O; install perl, or the coreutils of GNU' >&2; false; }
  put() { get; }
fi
while read -r verb at rest; do
  if [ "$verb" = read ]; then
    printf '= %s\\n' "$({ get "$1" 0 1 && get "$1" "$at" "$rest"; } 2>&3 | base64 -w 0)"
  else
    printf '%s\\n' "$rest" | put "$1" "$at"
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
