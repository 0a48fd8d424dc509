import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Lab } from '../../lab/lab.ts';

/** A connection to a database from outside the cluster: one client program, which answers each statement by one line. */
export class StatementClient {
  readonly #child: ChildProcess;
  #waiting: PromiseWithResolvers<string> | undefined;
  #complaint = '';
  #hasEnded = false;

  constructor(lab: Lab, command: readonly string[], variables: NodeJS.ProcessEnv) {
    const { argv, env } = lab.outsideCommand('client', command, 'sql');
    const [file = '', ...args] = argv;
    this.#child = spawn(file, args, { env: { ...env, ...variables }, stdio: 'pipe' });
    this.#child.stdin?.on('error', () => {});
    this.#child.stderr?.on('data', (data) => {
      this.#complaint = String(data).trim();
    });
    if (this.#child.stdout !== null) {
      createInterface({ input: this.#child.stdout }).on('line', (line) => this.#answer(line));
    }
    this.#child.once('error', (error) => this.#end(error.message));
    this.#child.once('close', () => this.#end(this.#complaint || 'the connection ended'));
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** The one line that a statement answers. Throws where it fails, or is not answered in time. */
  async ask(statement: string, timeoutMs: number): Promise<string> {
    if (this.#hasEnded) throw new Error(this.#complaint);
    this.#waiting = Promise.withResolvers<string>();
    const { promise } = this.#waiting;
    const timer = setTimeout(() => this.#end('no answer in time'), timeoutMs);
    this.#child.stdin?.write(`${statement};\n`);
    try {
      return await promise;
    } finally {
      clearTimeout(timer);
    }
  }

  close(): void {
    this.#end('closed');
  }

  #answer(line: string): void {
    this.#waiting?.resolve(line);
  }

  #end(reason: string): void {
    this.#hasEnded = true;
    this.#complaint ||= reason;
    this.#waiting?.reject(new Error(reason));
    this.#child.kill('SIGKILL');
  }
}
