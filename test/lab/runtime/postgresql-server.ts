import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

export const programs = '/usr/lib/postgresql/15/bin';

/** A server that only answers at its socket. */
export class Server {
  readonly directory: string;
  readonly #socketDirectory: string;
  readonly port: number;

  constructor(root: string, port: number) {
    this.directory = join(root, String(port));
    this.#socketDirectory = root;
    this.port = port;
  }

  run(program: string, ...args: readonly string[]): string {
    const argv = ['-u', 'postgres', '--', join(programs, program), ...args];
    return execFileSync('runuser', argv, { cwd: '/', encoding: 'utf8', stdio: 'pipe' }).trim();
  }

  get place(): string {
    return `host=${this.#socketDirectory} port=${this.port} dbname=postgres`;
  }

  start(): void {
    const options = `-c listen_addresses= -c fsync=off -k ${this.#socketDirectory} -p ${this.port}`;
    const log = join(this.directory, 'log');
    this.run('pg_ctl', '-D', this.directory, '-l', log, '-w', '-o', options, 'start');
  }

  stop(mode: 'fast' | 'immediate' = 'immediate'): void {
    this.run('pg_ctl', '-D', this.directory, '-w', '-m', mode, 'stop');
  }

  sql(statement: string): string {
    return this.run('psql', '-XqAt', '-d', this.place, '-c', statement);
  }

  /** Writes that much into the log. */
  write(bytes: number): void {
    this.sql(`select pg_logical_emit_message(false, 'x', repeat('x', ${bytes}))`);
  }
}
