import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Host, HostProcess } from '../../lab/host.ts';
import { nodePath, projectRoot } from '../../lab/project.ts';
import { untilReady } from './products.ts';
import type { WriterLine } from './steady-writer.ts';

/**
 * The start of a shell script: its session gets a fifth of the usual share of the processors. Linux may weigh whole sessions
 * (`autogroup`) or single processes.
 */
const yieldProcessor =
  '[ ! -e /proc/self/autogroup ] || echo 7 > /proc/self/autogroup; renice -n 7 $$ > /dev/null;';

export interface WriterLoad {
  readonly connections: number;
  /** On each connection. */
  readonly inFlight: number;
  readonly pauseMs: number;
}

/** Clients that write to the server on their host until they are ended. */
export class HostWriter {
  readonly #lines: WriterLine[] = [];
  readonly #running: HostProcess;

  private constructor(host: Host, { connections, inFlight, pauseMs }: WriterLoad) {
    const program = join(projectRoot, 'test/bench/coordination/steady-writer.ts');
    // Clients have machines of their own: here they must take little from the cluster.
    const yielding = ['setsid', '/bin/sh', '-c', `${yieldProcessor} exec "$0" "$@"`];
    const numbers = [connections, inFlight, pauseMs].map(String);
    this.#running = host.spawn([...yielding, nodePath, program, ...numbers]);
    const { stdout, stderr } = this.#running.child;
    if (stdout === null) throw new Error('the output of the clients cannot be read');
    createInterface({ input: stdout }).on('line', (line) => this.#lines.push(JSON.parse(line)));
    stderr?.on('data', (text) => process.stderr.write(text));
  }

  /** Resolves when writes are confirmed. */
  static async start(host: Host, load: WriterLoad): Promise<HostWriter> {
    const writer = new HostWriter(host, load);
    try {
      await writer.untilWriting();
      return writer;
    } catch (error) {
      await writer.end();
      throw error;
    }
  }

  async untilWriting(): Promise<void> {
    await untilReady('confirmed writes', async () => (this.#lines.at(-1)?.writes ?? 0) > 0);
  }

  /** All that has happened since a time of the wall clock. */
  since(atMs: number): Omit<WriterLine, 'atMs'> {
    const lines = this.#lines.filter((line) => line.atMs >= atMs);
    return {
      writes: lines.reduce((sum, { writes }) => sum + writes, 0),
      longestMs: Math.max(0, ...lines.map(({ longestMs }) => longestMs)),
      lost: lines.reduce((sum, { lost }) => sum + lost, 0),
    };
  }

  /** Confirmed writes a second since a time of the wall clock. */
  perSecondSince(atMs: number): number {
    return Math.round((this.since(atMs).writes * 1000) / (Date.now() - atMs));
  }

  async end(): Promise<void> {
    this.#running.kill('SIGKILL');
    await this.#running.ended;
  }
}
