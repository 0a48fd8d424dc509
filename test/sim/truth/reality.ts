import { unreachable } from '../../../src/base/assert.ts';
import type { Claim, Statement } from './statements.ts';

/** An answer may be this old. */
export const ANSWER_AGE_MS = 3000;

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
}

/** What really runs on each host, as seen from outside by the simulator or by a test on real hosts. */
export class Reality {
  readonly #nodes: readonly string[];
  readonly #detectMs: number;
  /** By node, and by node and resource. What is not listed has never been so. */
  readonly #facts = new Map<string, Fact>();
  readonly #lateUntilMs = new Map<string, number>();
  readonly #hiddenUntilMs = new Map<string, number>();
  readonly #frozenAtMs = new Map<string, number>();

  /** `detectMs`: how much later than by default the cluster notices a silent node. */
  constructor(nodes: readonly string[], detectMs = 0) {
    this.#nodes = nodes;
    this.#detectMs = detectMs;
  }

  power(node: string, isOn: boolean, atMs: number): void {
    if (isOn === this.#was(node, true, Number.POSITIVE_INFINITY)) return;
    this.#set(node, isOn, atMs);
    // News that is still late at a power-off never comes, so the others must first notice the silence.
    const lateMs = this.#lateUntilMs.get(node) ?? Number.NEGATIVE_INFINITY;
    const heldMs = Math.max(lateMs, Math.min(this.#hiddenUntilMs.get(node) ?? lateMs, atMs));
    if (isOn) this.#lateUntilMs.set(node, Math.min(lateMs, atMs));
    else if (heldMs >= atMs - ANSWER_AGE_MS) this.#lateUntilMs.set(node, heldMs + this.#detectMs);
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

  /** News between this host and the others may be late until that time. */
  delay(node: string, untilMs: number): void {
    this.#lateUntilMs.set(node, untilMs);
  }

  /** The first statement that was not true at any moment of the last three seconds, as a sentence. */
  firstFalse(statements: readonly Statement[], question: Question): string | undefined {
    for (const { said, claim, via } of statements) {
      const truth = this.#contradiction(claim, question, via);
      if (truth !== undefined) return `${question.node} says in ${said}, but ${truth}`;
    }
    return undefined;
  }

  #contradiction(
    claim: Claim,
    { node: asked, atMs, isQuiet }: Question,
    via?: string,
  ): string | undefined {
    const fromMs = isQuiet ? Number.POSITIVE_INFINITY : atMs - ANSWER_AGE_MS;
    const oldestMs = (node: string): number =>
      node === asked && (via ?? asked) === asked ? fromMs : fromMs - this.#detectMs;
    const lasts = (untilMs: number | undefined): boolean =>
      untilMs !== undefined && untilMs >= fromMs;
    const isLate = (node: string): boolean =>
      node !== asked && (lasts(this.#lateUntilMs.get(node)) || lasts(this.#lateUntilMs.get(asked)));
    const isUnreported =
      via !== undefined &&
      (lasts(this.#hiddenUntilMs.get(via)) || lasts(this.#lateUntilMs.get(via)) || isLate(via));
    const may = (isSo: boolean, node: string, resource: string): boolean =>
      this.#was(`${node} ${resource}`, isSo, oldestMs(node)) ||
      lasts(this.#hiddenUntilMs.get(node)) ||
      lasts(this.#hiddenUntilMs.get(`${node} ${resource}`)) ||
      isLate(node) ||
      isUnreported;
    const didNotAnswer = (node: string): boolean =>
      via !== undefined && (this.#frozenAtMs.get(node) ?? Number.NaN) >= oldestMs(node);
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
        return this.#was(claim.node, true, oldestMs(claim.node))
          ? undefined
          : `${claim.node} is off`;
      case 'nodes-up': {
        const up = this.#nodes.filter((node) => this.#was(node, true, oldestMs(node))).length;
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
