import { unreachable } from '../../../src/base/assert.ts';
import type { Age, Claim, Statement } from './statements.ts';

/** An answer without an age may be this old. */
export const ANSWER_AGE_MS = 3000;
/** A node notices a change within this time: the rest of an operation, or the end of a process. */
const NOTICE_MS = 1000;
/** The longest delay on a poor path. An age counts from the arrival of its heartbeat. */
export const LATE_PACKET_MS = 1200;

interface Fact {
  readonly isSo: boolean;
  /** Until then the opposite was so, or could be believed. */
  readonly sinceMs: number;
}

/** When a node was asked, and which one. */
export interface Question {
  readonly node: string;
  readonly atMs: number;
  /** There has been no fault and no change for a while: the node must know everything. */
  readonly isQuiet: boolean;
  /** What its screens give, by node. */
  readonly ages: ReadonlyMap<string, Age>;
}

/** What really runs on each host, as seen from outside by the simulator or by a test on real hosts. */
export class Reality {
  readonly #nodes: readonly string[];
  readonly #detectMs: number;
  /** By node, and by node and resource. What is not listed has never been so. */
  readonly #facts = new Map<string, Fact>();
  readonly #delayedAtMs = new Map<string, number>();
  readonly #hiddenUntilMs = new Map<string, number>();
  readonly #frozenAtMs = new Map<string, number>();

  /** `detectMs`: how much later than by default the cluster notices a silent node. */
  constructor(nodes: readonly string[], detectMs = 0) {
    this.#nodes = nodes;
    this.#detectMs = detectMs;
  }

  power(node: string, isOn: boolean, atMs: number): void {
    this.#set(node, isOn, atMs);
  }

  resource(node: string, resource: string, isRunning: boolean, atMs: number): void {
    this.#set(`${node} ${resource}`, isRunning, atMs);
  }

  /** No node can know the state of this host's resources before that time, or of one of them. */
  hide(node: string, untilMs: number, resource?: string): void {
    const key = resource === undefined ? node : `${node} ${resource}`;
    this.#hiddenUntilMs.set(key, Math.max(untilMs, this.#hiddenUntilMs.get(key) ?? untilMs));
  }

  /** The host is frozen at that time: a balancer is right to call its back ends down. */
  frozen(node: string, atMs: number): void {
    this.#frozenAtMs.set(node, atMs);
  }

  /** Packets between this host and the others are delayed at that time. */
  delay(node: string, atMs: number): void {
    this.#delayedAtMs.set(node, atMs);
  }

  /** The first statement that was not true at any moment within its age, as a sentence. */
  firstFalse(statements: readonly Statement[], question: Question): string | undefined {
    for (const { said, claim, via } of statements) {
      const truth = this.#contradiction(claim, question, via);
      if (truth !== undefined) return `${question.node} says in ${said}, but ${truth}`;
    }
    return undefined;
  }

  #contradiction(
    claim: Claim,
    { node: asked, atMs, isQuiet, ages }: Question,
    via?: string,
  ): string | undefined {
    const since = (node: string, ageMs: number): number => {
      if (isQuiet) return Number.POSITIVE_INFINITY;
      if (node === asked) return atMs - ANSWER_AGE_MS;
      const isDelayed = [node, asked].some((one) => lasts(this.#delayedAtMs, one, atMs - ageMs));
      return atMs - ageMs - (isDelayed ? LATE_PACKET_MS : 0);
    };
    const heardMs = (node: string): number =>
      since(
        node,
        Math.max(ANSWER_AGE_MS + this.#detectMs, (ages.get(node)?.limitMs ?? 0) + NOTICE_MS),
      );
    const statedMs = (node: string): number => {
      const factsMs = ages.get(node)?.factsMs;
      return factsMs === undefined ? heardMs(node) : since(node, factsMs + NOTICE_MS);
    };
    // The node that reports about another one needs time to notice a change there.
    const oldestMs = (node: string): number =>
      via === undefined ? statedMs(node) : statedMs(via) - ANSWER_AGE_MS;
    const may = (isSo: boolean, node: string, resource: string): boolean =>
      this.#was(`${node} ${resource}`, isSo, oldestMs(node)) ||
      [node, `${node} ${resource}`, via ?? node].some((key) =>
        lasts(this.#hiddenUntilMs, key, oldestMs(node)),
      );
    const didNotAnswer = (node: string): boolean =>
      via !== undefined && lasts(this.#frozenAtMs, node, oldestMs(node));
    switch (claim.kind) {
      case 'runs':
        if (may(true, claim.node, claim.resource)) return undefined;
        return `${claim.resource} does not run on ${claim.node}`;
      case 'absent':
        if (may(false, claim.node, claim.resource) || didNotAnswer(claim.node)) return undefined;
        return `${claim.resource} runs on ${claim.node}`;
      case 'somewhere':
        if (this.#nodes.some((node) => may(true, node, claim.resource))) return undefined;
        return `${claim.resource} runs nowhere`;
      case 'nowhere': {
        const place = this.#nodes.find((node) => !may(false, node, claim.resource));
        return place && `${claim.resource} runs on ${place}`;
      }
      case 'unknown':
        if (isQuiet) return 'all is quiet';
        return may(false, asked, claim.resource) ? undefined : `${claim.resource} runs on ${asked}`;
      case 'unsettled':
      case 'away':
        return isQuiet ? 'all is quiet' : undefined;
      case 'up':
        return this.#was(claim.node, true, heardMs(claim.node))
          ? undefined
          : `${claim.node} is off`;
      case 'nodes-up': {
        const up = this.#nodes.filter((node) => this.#was(node, true, heardMs(node))).length;
        return claim.count > up || (isQuiet && claim.count < up) ? `${up} have power` : undefined;
      }
      default:
        return unreachable(claim);
    }
  }

  #was(key: string, isSo: boolean, fromMs: number): boolean {
    const fact = this.#facts.get(key);
    return fact === undefined ? !isSo : fact.isSo === isSo || fact.sinceMs >= fromMs;
  }

  #set(key: string, isSo: boolean, sinceMs: number): void {
    if ((this.#facts.get(key)?.isSo ?? false) !== isSo) this.#facts.set(key, { isSo, sinceMs });
  }
}

function lasts(untilMs: ReadonlyMap<string, number>, key: string, fromMs: number): boolean {
  return (untilMs.get(key) ?? Number.NEGATIVE_INFINITY) >= fromMs;
}
