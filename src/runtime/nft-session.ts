import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { programPath } from './run-program.ts';

/** nft prints nothing after most commands, so this one marks the end of an answer. */
const END_COMMAND = 'describe ct direction';
const END_OF_ANSWER = /ct expression, datatype ct_dir.*?\breply\s+1\n/s;
const ANSWER_MS = 10_000;

/** One running `nft`, which owns the tables that it makes. They end with it, and it ends with this process. */
export class NftSession {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #fail: (reason: string) => void;
  #output = '';
  #answer: ((text: string) => void) | undefined;

  /** `fail`: nft has ended, hangs or has refused a command, so the rules are not as they must be. */
  constructor(fail: (reason: string) => void) {
    this.#fail = fail;
    // Without a home directory it keeps no file of its commands.
    const env = { PATH: programPath, LANG: 'C', HOME: '/nonexistent' };
    this.#child = spawn('nft', ['--interactive'], { env });
    this.#child.on('error', ({ message }) => fail(`nft cannot be started: ${message}`));
    this.#child.on('exit', () => fail('nft has ended'));
    this.#child.stdin.on('error', () => {});
    createInterface({ input: this.#child.stderr }).on('line', (line) => {
      if (line.includes('Error')) fail(`nft: ${line}`);
    });
    this.#child.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.#output += text;
      if (END_OF_ANSWER.test(this.#output)) this.#answer?.(this.#output);
    });
  }

  /** One at a time. nft remembers each line that differs from the one before, so repeated questions must be equal. */
  async run(commands: string): Promise<string> {
    const { promise, resolve } = Promise.withResolvers<string>();
    this.#output = '';
    this.#answer = resolve;
    const timer = setTimeout(() => this.#fail('nft does not answer'), ANSWER_MS);
    this.#child.stdin.write(`${commands}; ${END_COMMAND}\n`);
    return await promise.finally(() => clearTimeout(timer));
  }

  /** Ends nft when it has run these commands too. */
  closeAfter(commands: string): void {
    this.#child.stdin.end(`${commands}\n`);
  }

  /** Ends nft, and with it its tables. `fail` is called for that too. */
  close(): void {
    this.#child.kill('SIGKILL');
  }
}
