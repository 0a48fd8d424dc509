import { setTimeout as pause } from 'node:timers/promises';
import { exitCodes } from '../../../api/exit-codes.ts';
import type { StatusReport } from '../../../api/requests.ts';
import { errorWords, RemoteCluster } from '../../../provision/remote/cluster-side.ts';
import { SshError } from '../../../provision/ssh/ssh-error.ts';
import { type AdoptedHost, lookAt } from './adopted-host.ts';
import type { AdoptionRecord } from './adoption-record.ts';
import type { FormerManager } from './former-manager.ts';

/** A step has failed. The message says in which state the cluster is, and what to do. */
export class HandoverError extends Error {
  override readonly name = 'HandoverError';
}

/** A busy host needs seconds for a step. The keepalive of SSH notices one that is off after 20 s. */
const stepMs = 30_000;
/** Longer than `detect.max`. */
const silenceMs = 7_000;
const lookMs = 250;

/** The hosts of an adopted cluster while `adopt finish` or `adopt undo` works on them. */
export class Handover {
  readonly manager: FormerManager;
  readonly record: AdoptionRecord;
  readonly say: (line: string) => void;
  #hosts: readonly AdoptedHost[];
  readonly #lost: string[];

  constructor(options: {
    readonly manager: FormerManager;
    readonly record: AdoptionRecord;
    readonly hosts: readonly AdoptedHost[];
    /** Nodes whose hosts were not reached. */
    readonly lost: readonly string[];
    readonly say: (line: string) => void;
  }) {
    this.manager = options.manager;
    this.record = options.record;
    this.say = options.say;
    // The first host is asked first, and a witness knows nothing of the former manager.
    const isWitness = ({ node }: AdoptedHost): number =>
      Number(this.record.witnesses.includes(node));
    this.#hosts = options.hosts.toSorted((a, b) => isWitness(a) - isWitness(b));
    this.#lost = [...options.lost];
  }

  /** The reached hosts that have the former manager, as they were at the last look. */
  get managed(): readonly AdoptedHost[] {
    return this.#hosts.filter(({ node }) => !this.record.witnesses.includes(node));
  }

  /** The same with the witnesses. */
  get reached(): readonly AdoptedHost[] {
    return this.#hosts;
  }

  /** The nodes whose hosts do not answer. */
  get lost(): readonly string[] {
    return this.#lost;
  }

  async look(): Promise<void> {
    const looked = await this.#onEach(this.#hosts, (host) => lookAt(host, this.manager, stepMs));
    this.#hosts = looked.results;
    if (looked.errors.length > 0) await this.#excuse(looked.errors);
  }

  /** From now on a node with a quorum is asked first. One that was away, or was removed, has an old picture of the cluster. */
  async preferQuorate(): Promise<void> {
    const reports = await Promise.all(
      this.#hosts.map(({ remote }) => new RemoteCluster(remote).status().catch(() => undefined)),
    );
    const quorate = this.#hosts.filter((_, index) => reports[index]?.raft.quorate === true);
    this.#hosts = [...new Set([...quorate, ...this.#hosts])];
  }

  /** Runs a script on hosts simultaneously. Throws if one fails, after all have ended. */
  async all(
    hosts: readonly AdoptedHost[],
    script: (host: AdoptedHost) => string,
    timeoutMs: number = stepMs,
  ): Promise<readonly string[]> {
    const { results, errors } = await this.#run(hosts, script, timeoutMs);
    if (errors.length > 0) throw failure(errors);
    return results;
  }

  /** The same, but the work continues without a host that is off. */
  async each(
    hosts: readonly AdoptedHost[],
    script: (host: AdoptedHost) => string,
    timeoutMs: number = stepMs,
  ): Promise<readonly string[]> {
    const { results, errors } = await this.#run(hosts, script, timeoutMs);
    if (errors.length > 0) await this.#excuse(errors);
    return results;
  }

  /** Runs `holdfast WORDS --json` on a node, and on the next one if that host or its agent does not answer. */
  async holdfast<T>(words: string, timeoutMs: number, way: 'sh' | 'read' = 'sh'): Promise<T> {
    let trouble = 'no host can be reached';
    for (const host of this.#hosts) {
      const ask = ({ remote }: AdoptedHost) => remote[way](`holdfast ${words} --json`, timeoutMs);
      const [result] = (await this.#onEach([host], ask)).results;
      if (result === undefined) continue;
      if (result.exitCode === 0) return JSON.parse(result.stdout) as T;
      trouble = `${host.host}: ${errorWords(result.stdout) ?? result.stderr.trim()}`;
      if (result.exitCode !== exitCodes.unavailable) break;
    }
    throw new HandoverError(trouble);
  }

  /**
   * Throws unless the nodes have lost contact with the unreached hosts too. A host that only lacks SSH may have a manager
   * that acts, or an address that none watches.
   */
  async assertLostAreSilent(): Promise<void> {
    const end = performance.now() + silenceMs;
    while (this.#lost.length > 0) {
      const reports = await Promise.all(
        this.#hosts.map(({ remote }) => new RemoteCluster(remote).status()),
      );
      const hears =
        (node: string) =>
        ({ peers }: StatusReport) =>
          peers.some((peer) => peer.node === node && peer.heard);
      const heard = this.#lost.filter((node) => reports.some(hears(node)));
      if (heard.length === 0) return;
      if (performance.now() > end)
        throw new HandoverError(`${heard.join(', ')} does not answer by SSH, but is running`);
      await pause(lookMs);
    }
  }

  async #excuse(errors: readonly HostError[]): Promise<void> {
    const others = errors.filter(({ error }) => !(error instanceof SshError));
    if (others.length > 0) throw failure(others);
    await this.assertLostAreSilent();
  }

  #run(
    hosts: readonly AdoptedHost[],
    script: (host: AdoptedHost) => string,
    timeoutMs: number,
  ): Promise<Outcome<string>> {
    const present = hosts.filter(({ node }) => !this.#lost.includes(node));
    return this.#onEach(present, (host) =>
      host.remote.shOrThrow('a step has failed', script(host), timeoutMs),
    );
  }

  /** A host whose connection fails is left out from then on. */
  async #onEach<T>(
    hosts: readonly AdoptedHost[],
    work: (host: AdoptedHost) => Promise<T>,
  ): Promise<Outcome<T>> {
    const errors: HostError[] = [];
    const results = await Promise.all(
      hosts.map(async (host): Promise<readonly T[]> => {
        try {
          return [await work(host)];
        } catch (error) {
          if (!(error instanceof Error)) throw error;
          errors.push({ host: host.host, error });
          if (error instanceof SshError) this.#lose(host);
          return [];
        }
      }),
    );
    return { results: results.flat(), errors };
  }

  #lose({ node, host }: AdoptedHost): void {
    this.say(`${host} does not answer`);
    this.#lost.push(node);
    this.#hosts = this.#hosts.filter((other) => other.node !== node);
  }
}

interface HostError {
  readonly host: string;
  readonly error: Error;
}

interface Outcome<T> {
  readonly results: readonly T[];
  readonly errors: readonly HostError[];
}

function failure(errors: readonly HostError[]): HandoverError {
  const texts = errors.map(
    ({ host, error }) =>
      `${host}: ${error instanceof SshError ? 'the connection was lost' : error.message}`,
  );
  return new HandoverError(texts.join('; '));
}
