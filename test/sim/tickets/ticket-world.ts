import { type Instant, instant } from '../../../src/base/instant.ts';
import { Prng } from '../../../src/base/prng.ts';
import type { Ballot, BallotAnswer } from '../../../src/features/sites/model/messages.ts';
import { EventQueue } from '../event-queue.ts';
import { between } from '../random-streams.ts';

export const TICKET = 'shop';
/** The stop timeout of the one resource. */
export const STOP_MS = 5000;

/** A cluster or an arbiter, as the other sites reach it. */
export interface Voter {
  readonly name: string;
  receive(from: string, ballot: Ballot, reply: (answer: BallotAnswer) => void): void;
}

/** Mistakes of the simulated cluster and its ports, which the product's own classes cannot be given. */
export type PortBug = 'unconfirmed-leader' | 'answer-before-write' | 'deadline-forgotten';

/** A clock with a rate within the bound of R16, and an origin of its own. */
export class DriftingClock {
  readonly #queue: EventQueue;
  readonly #rate: number;
  readonly #originMs: number;

  constructor({ queue, prng }: TicketWorld) {
    this.#queue = queue;
    this.#rate = 1 + prng.pick([-0.001, 0, 0.001]);
    this.#originMs = prng.integer(0, 1_000_000);
  }

  get now(): Instant {
    return instant(this.#originMs + this.#queue.now * this.#rate);
  }

  /** True time until the clock has passed that instant. */
  msUntil(at: Instant): number {
    return Math.max(0, (at - this.now) / this.#rate) + 0.01;
  }
}

/** Runs an action at the deadline of a machine. A deadline that moves later costs one early call, and no event. */
export class Alarm {
  readonly #queue: EventQueue;
  readonly #action: () => void;
  #atMs = Number.POSITIVE_INFINITY;

  constructor(queue: EventQueue, action: () => void) {
    this.#queue = queue;
    this.#action = action;
  }

  set(clock: DriftingClock, deadline: Instant | undefined): void {
    if (deadline === undefined) return;
    const atMs = this.#queue.now + clock.msUntil(deadline);
    if (atMs >= this.#atMs - 0.001) return;
    this.#atMs = atMs;
    this.#queue.call(atMs, () => {
      if (this.#atMs !== atMs) return;
      this.#atMs = Number.POSITIVE_INFINITY;
      this.#action();
    });
  }
}

/** Time, the lines between the sites, and the truth about where the resource is active. */
export class TicketWorld {
  readonly queue: EventQueue = new EventQueue();
  readonly prng: Prng;
  readonly voters: Map<string, Voter> = new Map();
  readonly bug: PortBug | undefined;
  /** Lines that pass nothing, as `from to`, with the number of faults that cut each. */
  readonly cuts: Map<string, number> = new Map();
  /** The longest time for one way. */
  delayMaxMs = 100;
  /** Share of the ballots that arrive up to a minute late. */
  lateShare = 0;
  failure: string | undefined;
  /** How often the resource has begun on another site than before. */
  takeovers = 0;
  readonly #active = new Map<object, string>();
  readonly #trace: ((line: string) => void) | undefined;
  #lastSite: string | undefined;

  constructor(seed: number, bug?: PortBug, trace?: (line: string) => void) {
    this.prng = new Prng(seed);
    this.bug = bug;
    this.#trace = trace;
  }

  get activeSites(): readonly string[] {
    return [...new Set(this.#active.values())];
  }

  note(text: () => string): void {
    this.#trace?.(`${(this.queue.now / 1000).toFixed(3).padStart(9)} ${text()}`);
  }

  /** The check: the resource is never active on two sites. */
  setActive(node: object, site: string, isActive: boolean): void {
    if (isActive === this.#active.has(node)) return;
    this.note(() => `${site}: ${isActive ? '+' : '-'} resource`);
    if (!isActive) return void this.#active.delete(node);
    this.#active.set(node, site);
    if (this.#lastSite !== undefined && this.#lastSite !== site) this.takeovers += 1;
    this.#lastSite = site;
    if (this.activeSites.length > 1) {
      this.failure ??= `two sites: ${this.activeSites.join(' and ')} at ${Math.round(this.queue.now)} ms`;
    }
  }

  ask(from: string, to: string, ballot: Ballot, answered: (answer: BallotAnswer) => void): void {
    const isLate = this.lateShare > 0 && this.prng.chance(this.lateShare);
    const lateMs = isLate ? between(this.prng, 0, 60_000) : 0;
    this.#carry(from, to, lateMs, () =>
      this.voters.get(to)?.receive(from, ballot, (answer) => {
        this.#carry(to, from, 0, () => answered(answer));
      }),
    );
  }

  #carry(from: string, to: string, lateMs: number, arrive: () => void): void {
    if (this.cuts.size > 0 && (this.cuts.get(`${from} ${to}`) ?? 0) > 0) return;
    this.queue.after(lateMs + between(this.prng, 1, this.delayMaxMs), arrive);
  }

  run(ms: number, isDone: () => boolean = () => false): void {
    this.queue.runUntil(this.queue.now + ms, () => this.failure !== undefined || isDone());
  }
}
