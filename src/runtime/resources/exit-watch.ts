import { type ChildProcessByStdio, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import type { Readable, Writable } from 'node:stream';

/** Its number on Linux for amd64 and arm64. */
const PIDFD_OPEN = 434;

/** Reads process ids. Prints `+PID` once the kernel will report the end of one, and `-PID` at that end. */
const script = `$| = 1; my (%files, $input);
for (;;) {
  my $ready = ''; vec($ready, $_, 1) = 1 for 0, map { fileno $_ } values %files;
  next if select($ready, undef, undef, undef) < 0;
  for my $pid (grep { vec($ready, fileno $files{$_}, 1) } keys %files) { delete $files{$pid}; print "-$pid\\n" }
  next unless vec($ready, 0, 1);
  sysread(STDIN, $input, 4096, length $input) or exit;
  while ($input =~ s/^(\\d+)\\n//) {
    my $pid = $1; my $number = syscall(${PIDFD_OPEN}, $pid + 0, 0);
    next if $number < 0 or !open(my $file, '<&=', $number);
    $files{$pid} = $file; print "+$pid\\n";
  }
}`;

/**
 * Has the kernel report the end of processes that are not children of this one. Node.js has no pidfd_open(2), so a process of
 * Perl waits for all of them. Without Perl, or before Linux 5.3, nothing is reported.
 */
export class ExitWatch {
  readonly #on: (pid: number, isCovered: boolean) => void;
  readonly #covered = new Set<number>();
  #child: ChildProcessByStdio<Writable, Readable, null> | undefined;

  /** @param on `isCovered`: its end will be reported. False: it has ended, or the helper has. */
  constructor(on: (pid: number, isCovered: boolean) => void) {
    this.#on = on;
  }

  follow(pid: number): void {
    try {
      this.#child ??= this.#start();
      this.#child.stdin.write(`${pid}\n`);
    } catch {
      // No memory for it now.
    }
  }

  close(): void {
    this.#covered.clear();
    this.#child?.stdin.end();
  }

  #start(): ChildProcessByStdio<Writable, Readable, null> {
    const child = spawn('/usr/bin/perl', ['-e', script], {
      env: {},
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    let partial = '';
    child.stdout.setEncoding('latin1').on('data', (text: string) => {
      const lines = (partial + text).split('\n');
      partial = lines.pop() ?? '';
      for (const line of lines) this.#set(Number(line.slice(1)), line.startsWith('+'));
    });
    const ended = (): void => {
      if (this.#child !== child) return;
      this.#child = undefined;
      for (const pid of [...this.#covered]) this.#set(pid, false);
    };
    child.stdin.on('error', () => {}); // Its end follows.
    child.on('error', ended).on('close', ended).unref();
    for (const stream of [child.stdin, child.stdout]) (stream as Socket).unref();
    return child;
  }

  #set(pid: number, isCovered: boolean): void {
    if (isCovered) this.#covered.add(pid);
    else this.#covered.delete(pid);
    this.#on(pid, isCovered);
  }
}
