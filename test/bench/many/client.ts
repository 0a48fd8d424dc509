import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Lab } from '../../lab/lab.ts';
import { LabError } from '../../lab/lab-error.ts';
import type { Service } from './services.ts';

export interface Question {
  readonly services: readonly Service[];
  /** The answers of this host do not count. */
  readonly notFrom?: string | undefined;
  readonly limitMs: number;
}

export interface Answer extends Service {
  readonly host: string;
  readonly pid: string;
  /** By the wall clock, which the journals have too. */
  readonly atMs: number;
}

/** The first answer of each service that gives one within the limit, oldest first. */
export type Client = (question: Question) => Promise<readonly Answer[]>;

/** Starts the client outside the cluster. It ends with the lab. */
export function startClient(lab: Lab): Client {
  const program = [process.execPath, join(import.meta.dirname, 'client-program.ts')];
  const { argv, env } = lab.outsideCommand('client', program, 'exec:client');
  const child = spawn(argv[0] ?? '', argv.slice(1), { env, stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return async (question) => {
    child.stdin.write(`${JSON.stringify(question)}\n`);
    const { done, value } = await lines.next();
    if (done) throw new LabError('the client has ended');
    return JSON.parse(value);
  };
}
