import { once } from 'node:events';
import { createInterface, type Interface } from 'node:readline';
import type { Host, HostProcess } from '../lab/host.ts';

/** Locks a file, and answers each line of its input with the result of a synced write. After the loss of the lock that is EIO. */
const program = `use Fcntl ':flock'; use IO::Handle; $| = 1;
open(my $file, '>>', $ARGV[0]) or die "$!\\n";
flock($file, LOCK_EX) or die "$!\\n";
while (<STDIN>) { print syswrite($file, $_) && $file->sync ? "written\\n" : "$!\\n" }`;

/** A program that holds a lock on a file, on a host that has mounted it. */
export class LockHolder {
  readonly #process: HostProcess;
  readonly #answers: Interface;

  constructor(host: Host, file: string) {
    this.#process = host.spawn(['perl', '-e', program, file]);
    const { stdout } = this.#process.child;
    if (stdout === null) throw new Error('the program has no output');
    this.#answers = createInterface({ input: stdout });
  }

  /** Waits for as long as the server is away. */
  async write(line: string): Promise<string> {
    const answer = once(this.#answers, 'line').then(([text]) => String(text));
    this.#process.child.stdin?.write(`${line}\n`);
    return await Promise.race([answer, this.#process.ended.then(({ stderr }) => stderr)]);
  }
}
