import { setTimeout as pause } from 'node:timers/promises';
import type { StatusReport } from '../../src/api/requests.ts';
import type { Prng } from '../../src/base/prng.ts';
import { setNodeAttribute } from '../../src/model/config-file/edits/edit-config.ts';
import type { TestCluster } from '../e2e/cluster.ts';
import type { Host } from '../lab/host.ts';
import type { Turns } from './turns.ts';

const everyMs = 700;
const attributeNode = 'alpha';
const counterPattern = /\bwrites: "?(\d+)"?/;

/**
 * Counts in the configuration, through whichever node answers: reads, adds one, and writes on the condition that the version is
 * still the same. Also keeps an attribute, as an agent would, and remembers what the log was seen to have of it.
 */
export class Writer {
  /** What did not hold, in words. */
  readonly broken: string[] = [];
  acknowledged = 0;
  /** Writes without an answer: each may have happened, or not. */
  unanswered = 0;
  readonly #cluster: TestCluster;
  readonly #prng: Prng;
  #lastAcknowledged = 0;
  #kept = 0;
  /** By host: what others were seen to have of the attribute that is set on it. */
  readonly #seen = new Map<string, number>();
  #isEnding = false;
  #done: Promise<void> = Promise.resolve();

  readonly #turns: Turns;

  constructor(cluster: TestCluster, prng: Prng, turns: Turns) {
    this.#cluster = cluster;
    this.#prng = prng;
    this.#turns = turns;
  }

  start(): void {
    this.#done = this.#run();
  }

  async stop(): Promise<void> {
    this.#isEnding = true;
    await this.#done;
  }

  /** What was acknowledged and is not on a node. For a node that has all that is committed. */
  async lackingOn(host: Host): Promise<readonly string[]> {
    const atLeast = this.#lastAcknowledged;
    const seen = [...this.#seen];
    const text = await this.#text(host);
    const status = await this.#cluster.status(host);
    if (text === undefined || status === undefined) return [];
    const count = counterIn(text.source);
    return [
      ...(count < atLeast ? [`${host.name} has write ${count}, and ${atLeast} was done`] : []),
      ...(count > this.acknowledged + this.unanswered
        ? [`${host.name} has ${count} writes, and no more than ${this.acknowledged} were done`]
        : []),
      ...seen
        .filter(([setOn, value]) => keptIn(status, setOn) < value)
        .map(([setOn, value]) => `${host.name} lacks ${value} of the attribute set on ${setOn}`),
    ];
  }

  async #run(): Promise<void> {
    while (!this.#isEnding) {
      await pause(everyMs);
      const { running } = this.#cluster;
      if (running.length === 0) continue;
      const host = this.#prng.pick(running);
      try {
        if (this.#prng.chance(0.25)) await this.#keep(host);
        else await this.#turns.take(() => this.#write(host));
      } catch {
        // The host went away under it.
      }
    }
  }

  async #write(host: Host): Promise<void> {
    const before = await this.#text(host);
    if (before === undefined) return;
    const next = counterIn(before.source) + 1;
    const text = setNodeAttribute(before.source, attributeNode, 'writes', String(next));
    const atLeast = this.#lastAcknowledged;
    this.unanswered += 1;
    const result = await this.#cluster.configureIf(text, before.version, host);
    if (result?.kind === 'error' && result.code === 'conflict') this.unanswered -= 1;
    if (result?.kind !== 'done') return;
    this.unanswered -= 1;
    this.acknowledged += 1;
    // An unanswered write may have been done by now, so more than the last one is no wonder.
    if (next <= atLeast) this.broken.push(`write ${next} was done, and so was ${atLeast} before`);
    this.#lastAcknowledged = Math.max(this.#lastAcknowledged, next);
  }

  /** Taken by the node immediately; it counts as written from when another node shows it. */
  async #keep(host: Host): Promise<void> {
    this.#kept += 1;
    const value = this.#kept;
    const name = attributeOf(host.name);
    const body = { node: attributeNode, name, value: String(value), scope: 'kept' };
    const answer = await this.#cluster.post('/v1/attributes', body, host);
    if (answer?.kind !== 'done') return;
    const other = this.#prng.pick(this.#cluster.running);
    const status = await this.#cluster.status(other);
    if (other === host || status === undefined) return;
    if (keptIn(status, host.name) === value) this.#seen.set(host.name, value);
  }

  async #text(
    host: Host,
  ): Promise<{ readonly version: number; readonly source: string } | undefined> {
    const answer = await this.#cluster.get('/v1/config', host);
    if (answer?.kind !== 'config') return undefined;
    return { version: answer.version, source: answer.source ?? '' };
  }
}

function counterIn(source: string): number {
  return Number(counterPattern.exec(source)?.[1] ?? 0);
}

function attributeOf(host: string): string {
  return `chaos-${host}`;
}

function keptIn({ facts }: StatusReport, setOn: string): number {
  return Number(facts.kept?.[attributeNode]?.[attributeOf(setOn)] ?? 0);
}
