import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { clientName } from '../../lab/topology.ts';
import { type Answer, nowMs, twoPrimaries } from './answers.ts';
import { sql, waitFor } from './servers.ts';

/** Clients outside the cluster. They note each confirmed commit, and which servers are writable by their own addresses. */
export class Writer {
  readonly commits: Answer[] = [];
  readonly #sightings: Answer[] = [];
  readonly #clients: readonly ChildProcess[];

  constructor(lab: Lab, addresses: readonly string[]) {
    const nodes = lab.hosts.map((host) => host.address());
    this.#clients = [
      startClient(lab, ['write', ...addresses], this.commits),
      startClient(lab, ['watch', ...nodes], this.#sightings),
    ];
  }

  stop(): void {
    for (const client of this.#clients) client.stdin?.end();
  }

  since(ms: number): readonly Answer[] {
    return this.commits.slice(this.commits.findLastIndex(({ sentMs }) => sentMs < ms) + 1);
  }

  /** The newest answer of a writable server, if it is from the last two seconds. */
  get writable(): Answer | undefined {
    const last = this.#sightings.at(-1);
    return last !== undefined && nowMs() - last.sentMs < 2000 ? last : undefined;
  }

  /** Waits for so many commits that begin after this call, and returns the last one. */
  next(count: number = 1): Promise<Answer> {
    const begunMs = nowMs();
    return waitFor('a commit is confirmed', async () => this.since(begunMs)[count - 1]);
  }

  /** The longest time without a commit, from before an event until commits have resumed after it. */
  async gapMs(event: () => Promise<unknown>): Promise<number> {
    const { sentMs } = await this.next();
    await event();
    await this.next(10);
    const times = this.since(sentMs).map(({ doneMs }) => doneMs);
    return Math.round(Math.max(...times.map((ms, index) => ms - (times[index - 1] ?? ms))));
  }

  /** Of the first `count` confirmed commits, those that a copy lacks. */
  async lackingOn(host: Host, count: number = this.commits.length): Promise<readonly Answer[]> {
    const rows = new Set((await sql(host, 'table entries')).split('\n'));
    return this.commits.slice(0, count).filter(({ id }) => !rows.has(String(id)));
  }

  /** Throws if two servers were ever writable at the same time, or if the primary lacks a confirmed commit. */
  async check(primary: Host): Promise<void> {
    const pairs = twoPrimaries([...this.commits, ...this.#sightings]);
    if (pairs.length > 0) throw new Error(`two writable primaries: ${pairs.join('; ')}`);
    const lost = await this.lackingOn(primary);
    if (lost.length === 0) return;
    throw new Error(
      `${lost.length} confirmed commits are lost on ${primary.name}, the first: ${JSON.stringify(lost[0])}`,
    );
  }

  /** For a loss that a person has accepted. */
  forget(lost: readonly Answer[]): void {
    for (const commit of lost) this.commits.splice(this.commits.indexOf(commit), 1);
  }
}

/** The client exits when its input is closed. */
export function startClient(
  lab: Lab,
  words: readonly string[],
  answers: Answer[] = [],
): ChildProcess {
  const program = [process.execPath, join(import.meta.dirname, './client.ts'), ...words];
  const { argv, env } = lab.outsideCommand(clientName, program, 'exec:client');
  const child = spawn(argv[0] ?? '', argv.slice(1), { env, stdio: ['pipe', 'pipe', 'inherit'] });
  createInterface(child.stdout).on('line', (line) => answers.push(JSON.parse(line)));
  return child;
}
