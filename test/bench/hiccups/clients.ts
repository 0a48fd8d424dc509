import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { monotonicMs } from '../../chaos/freezes.ts';
import type { Lab } from '../../lab/lab.ts';
import { nodePath } from '../../lab/project.ts';
import { until } from '../../machines/machine-cluster.ts';

export type Protocol = 'http' | 'redis' | 'postgresql';

export interface Endpoint {
  readonly name: string;
  readonly protocol: Protocol;
  readonly address: string;
  readonly port: number;
  readonly everyMs: number;
}

/** The end of one request. Times are those of `monotonicMs`. */
export interface Reply {
  readonly name: string;
  /** The value that the request writes into a database. */
  readonly id: string;
  readonly sentMs: number;
  readonly atMs: number;
  readonly isGood: boolean;
  readonly isHeld: boolean;
}

/** Clients outside the cluster. Each request has a new connection, and does not wait for the one before it. */
export class Clients {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #replies: Reply[] = [];

  constructor(lab: Lab, endpoints: readonly Endpoint[]) {
    const program = [nodePath, join(import.meta.dirname, 'client-program.ts')];
    const command = [...program, JSON.stringify(endpoints)];
    const { argv, env } = lab.outsideCommand('client', command, 'clients');
    this.#child = spawn(argv[0] ?? '', argv.slice(1), { env });
    this.#child.stderr.pipe(process.stderr);
    createInterface(this.#child.stdout).on('line', (line) => this.#replies.push(JSON.parse(line)));
  }

  /** The successful requests to an endpoint, in the order of their answers. */
  answers({ name }: Endpoint): readonly Reply[] {
    return this.#replies.filter((reply) => reply.name === name && reply.isGood && !reply.isHeld);
  }

  /** Waits until each endpoint has answered a request that is sent from now on. */
  async untilAnswers(endpoints: readonly Endpoint[], timeoutMs?: number): Promise<void> {
    const nowMs = monotonicMs();
    const hasAnswered = (it: Endpoint) => this.answers(it).some(({ sentMs }) => sentMs >= nowMs);
    const names = endpoints.map(({ name }) => name).join(', ');
    await until(`answers of ${names}`, async () => endpoints.every(hasAnswered), timeoutMs);
  }

  /** Completes the requests that were begun at the start, and returns the endpoints that have answered them. */
  async completeHeld(endpoints: readonly Endpoint[]): Promise<readonly Endpoint[]> {
    const held = ({ name }: Endpoint) => this.#replies.find((it) => it.name === name && it.isHeld);
    this.#child.stdin.write('\n');
    await until('the held requests end', async () => endpoints.every(held));
    return endpoints.filter((endpoint) => held(endpoint)?.isGood);
  }

  stop(): void {
    this.#child.stdin.end();
  }
}
