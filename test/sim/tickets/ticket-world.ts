import { type Instant, instant } from '../../../src/base/instant.ts';
import { Prng } from '../../../src/base/prng.ts';
import type { Ballot, BallotAnswer } from '../../../src/features/sites/model/messages.ts';
import type { Tenure, TicketRecord } from '../../../src/features/sites/model/records.ts';
import { EventQueue } from '../event-queue.ts';
import { between } from '../random-streams.ts';

export const TICKET = 'shop';
/** The stop timeout of the one resource. */
export const STOP_MS = 5000;

/** A cluster or an arbiter, as the other sites reach it. */
export interface Voter {
  readonly name: string;
  /** Grows with each start. A ballot does not reach a later process than the one to which it was sent. */
  readonly run: number;
  receive(from: string, ballot: Ballot, reply: (answer: BallotAnswer) => void): void;
}

/** Mistakes of the simulated cluster and its ports, which the product's own classes cannot be given. */
export type PortBug =
  | 'unconfirmed-leader'
  | 'answer-before-write'
  | 'deadline-forgotten'
  | 'greets-first'
  | 'wall-clock-decides'
  | 'copy-unread';

/**
 * Why two sites may be active. false: a site was running when a person confirmed that it was off. warned: the command said
 * that the site must stay off. snapshot: a site was restored while a claim needed no majority.
 */
export type Excuse = 'false' | 'warned' | 'snapshot';

/** A clock with a rate within the bound of R16, and an origin of its own. */
export class DriftingClock {
  readonly #queue: EventQueue;
  readonly #rate: number;
  readonly #originMs: number;
  readonly #aheadMs: () => number;

  /** `aheadMs`: for the bug that makes it a wall clock. */
  constructor({ queue, prng }: TicketWorld, aheadMs: () => number = () => 0) {
    this.#aheadMs = aheadMs;
    this.#queue = queue;
    this.#rate = 1 + prng.pick([-0.001, 0, 0.001]);
    this.#originMs = prng.integer(0, 1_000_000);
  }

  get now(): Instant {
    return instant(this.#originMs + this.#queue.now * this.#rate + this.#aheadMs());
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

function ofLevel12(answer: BallotAnswer): BallotAnswer {
  const absent = { upMs: undefined, isUninformed: undefined, serial: undefined };
  return { ...answer, tickets: answer.tickets.map((ticket) => ({ ...ticket, ...absent })) };
}

function keyOf({ epoch, site }: Pick<Tenure, 'epoch' | 'site'>): string {
  return `${epoch} ${site}`;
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
  /** Answers lack the fields of K9, K10 and K12, as between feature levels 12 and 13. */
  isMixed = false;
  /** False: the hearts are below feature level 13, so the agents enforce the deadlines (K5). */
  heartsKeepDeadlines = false;
  failure: string | undefined;
  /** How often the resource has begun on another site than before. */
  takeovers = 0;
  /** How often a person has used `--is-off`. */
  confirmations = 0;
  excuse: Excuse | undefined;
  /** The excuse of each time that two sites were active. */
  readonly excused: Excuse[] = [];
  /** The order in which the tenures began. */
  readonly #tenures = new Map<string, number>();
  /** The tenures by a confirmation whose site knew of every earlier one. */
  readonly #seized = new Set<string>();
  #seizedEpoch = 0;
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
    if (this.activeSites.length < 2) return;
    if (this.excuse === undefined) this.fail(`two sites: ${this.activeSites.join(' and ')}`);
    else this.excused.push(this.excuse);
  }

  /** The check of K11: a site that has the ticket by a confirmation does not lose it to a tenure that began earlier. */
  recorded(site: string, before: TicketRecord | undefined, { claim, last }: TicketRecord): void {
    if (claim !== undefined && claim.off.length > 0 && before?.claim === undefined) {
      if ((last?.epoch ?? 0) >= this.#seizedEpoch) this.#seized.add(keyOf({ ...claim, site }));
      this.#seizedEpoch = Math.max(this.#seizedEpoch, claim.epoch);
    }
    if (last === undefined) return;
    if (!this.#tenures.has(keyOf(last))) this.#tenures.set(keyOf(last), this.#tenures.size);
    const former = before?.last;
    if (former?.site !== site || !this.#seized.has(keyOf(former)) || last.site === site) return;
    const rankOf = (tenure: Tenure): number => this.#tenures.get(keyOf(tenure)) ?? 0;
    if (rankOf(last) < rankOf(former)) this.fail(`old data: ${last.site} wins over ${site}`);
  }

  fail(text: string): void {
    this.failure ??= `${text} at ${Math.round(this.queue.now)} ms`;
  }

  ask(from: string, to: string, ballot: Ballot, answered: (answer: BallotAnswer) => void): void {
    const isLate = this.lateShare > 0 && this.prng.chance(this.lateShare);
    const lateMs = isLate ? between(this.prng, 0, 60_000) : 0;
    const voter = this.voters.get(to);
    const run = voter?.run;
    this.#carry(from, to, lateMs, () => {
      if (voter === undefined || voter.run !== run) return;
      voter.receive(from, ballot, (answer) =>
        this.#carry(to, from, 0, () => answered(this.isMixed ? ofLevel12(answer) : answer)),
      );
    });
  }

  #carry(from: string, to: string, lateMs: number, arrive: () => void): void {
    if (this.cuts.size > 0 && (this.cuts.get(`${from} ${to}`) ?? 0) > 0) return;
    this.queue.after(lateMs + between(this.prng, 1, this.delayMaxMs), arrive);
  }

  run(ms: number, isDone: () => boolean = () => false): void {
    this.queue.runUntil(this.queue.now + ms, () => this.failure !== undefined || isDone());
  }
}
