import { addMs, earliest, type Instant, latest, msBetween } from '../../../base/instant.ts';
import type { Veto } from '../../../core/executor/executor-io.ts';
import { FOREVER_MS } from '../../../model/config.ts';
import type { LeaseAnswer, SiteCall, StopDeadline } from '../model/protocol.ts';
import type { Claim } from '../model/records.ts';
import { ROUNDS_PER_LEASE, type TicketTimes } from '../model/ticket-times.ts';

/** A ticket of which this node runs a resource, or is ordered to start one, by its applied log. */
export interface TicketUse {
  readonly ticket: string;
  readonly claim: Claim | undefined;
  readonly times: TicketTimes;
  readonly isActive: boolean;
  /** The scheduler has the ticket. */
  readonly isGranted: boolean;
}

export interface GuardView {
  /** 0: the node does not know it yet, or is no member. */
  readonly incarnation: number;
  /** The node has applied all that its log contains. */
  readonly isCurrent: boolean;
  readonly uses: readonly TicketUse[];
}

export type GuardEffect =
  | Extract<SiteCall, { kind: 'lease' | 'remember' }>
  /** Everything of this incarnation must be killed now. Only a heart that keeps no deadlines must be asked. */
  | { readonly kind: 'kill'; readonly ticket: string; readonly incarnation: number };

interface Lease extends StopDeadline {
  /** Until then starts may begin; undefined: the leader has not answered this process. */
  readonly startUntil: Instant | undefined;
  /** The deadline has passed: when the kill is repeated. */
  readonly againAt?: Instant | undefined;
}

/** While a start waits for the answer. */
const RETRY_MS = 200;
const QUESTIONS_KEPT = 32;

/**
 * K5: every node ends the resources of a ticket by its own clock. It asks its leader how long the lease lasts, starts nothing
 * without the answer, and gives the heart the deadline, at which that kills everything. So a site whose leader, log, agent or
 * resource agent hangs still keeps its word.
 */
export class TicketGuard {
  readonly #leases = new Map<string, Lease>();
  /** When each recent question was sent. */
  readonly #questions = new Map<number, Instant>();
  #nextId = 0;
  #askedAt: Instant | undefined;
  #askAt: Instant | undefined;
  #isSaved = true;

  get isIdle(): boolean {
    return this.#leases.size === 0 && this.#isSaved && this.#askAt === undefined;
  }

  deadline(): Instant | undefined {
    return earliest(this.#askAt, ...[...this.#leases.values()].map(killAt));
  }

  /** Those of automatic tickets. */
  stopDeadlines(now: Instant): readonly StopDeadline[] {
    return [...this.#leases.values()].filter((lease) => !isEndless(lease, now)).map(deadlineOf);
  }

  /** What keeps a start from beginning now; undefined: nothing. */
  veto({ ticket, claim, isGranted }: TicketUse, now: Instant): Veto | undefined {
    if (isGranted && (claim?.phase === 'holding' || claim?.phase === 'stopping')) {
      return this.#hasLease(ticket, claim.epoch, now) ? undefined : { kind: 'wait' };
    }
    // With a lease, a former agent may have begun the start.
    const kind = this.#leases.has(ticket) ? 'cancelled' : 'refused';
    return { kind, reason: `this site has lost ticket ${ticket}` };
  }

  recalled(deadlines: readonly StopDeadline[]): void {
    for (const deadline of deadlines) {
      if (this.#leases.get(deadline.ticket)?.startUntil !== undefined) continue;
      this.#leases.set(deadline.ticket, { ...deadline, startUntil: undefined });
    }
  }

  /** The effect comes before any start that the answer allows. */
  answered(id: number, answer: LeaseAnswer, view: GuardView): readonly GuardEffect[] {
    const sentAt = this.#questions.get(id);
    const { incarnation, uses } = view;
    if (sentAt === undefined || incarnation === 0) return [];
    for (const { ticket, epoch, startWithinMs, stopWithinMs = FOREVER_MS } of answer.tickets) {
      if (uses.find((use) => use.ticket === ticket)?.claim?.epoch !== epoch) continue;
      const known = this.#leases.get(ticket);
      const start = addMs(sentAt, startWithinMs);
      const stop = addMs(sentAt, stopWithinMs);
      const isContinued = known?.epoch === epoch && !isEndless(known, sentAt);
      const at = isContinued ? latest(known.at, stop) : stop;
      const startUntil = isContinued ? latest(known.startUntil ?? start, start) : start;
      this.#leases.set(ticket, { ticket, incarnation, epoch, at, startUntil });
      this.#isSaved = false;
    }
    return this.#save();
  }

  advance(view: GuardView, now: Instant): readonly GuardEffect[] {
    this.#follow(view, now);
    const over = [...this.#leases.values()].filter((lease) => killAt(lease) <= now);
    const kills = over.map((lease): GuardEffect => {
      // Repeated until the incarnation is over: an agent that has just started cannot reach its heart yet.
      const { ticket, incarnation } = lease;
      this.#leases.set(ticket, { ...lease, againAt: addMs(now, RETRY_MS), startUntil: undefined });
      return { kind: 'kill', ticket, incarnation };
    });
    return [...kills, ...this.#save(), ...this.#ask(view, now)];
  }

  #follow({ incarnation, isCurrent, uses }: GuardView, now: Instant): void {
    if (incarnation === 0) return;
    for (const lease of [...this.#leases.values()]) {
      // An agent that has just started may not have applied the entry that started the resource.
      const isKnown = isCurrent || lease.startUntil !== undefined;
      const isUnused = isKnown && !uses.some(({ ticket }) => ticket === lease.ticket);
      if (isUnused || lease.incarnation !== incarnation) this.#drop(lease.ticket);
    }
    for (const { ticket, claim, times, isActive } of uses) {
      const known = this.#leases.get(ticket);
      if (!isActive || claim?.isLeased !== true) continue;
      if (known !== undefined && !isEndless(known, now)) continue;
      // It was found running, or the ticket has just become automatic.
      const at = addMs(now, times.leaseMs + times.stopMs);
      this.#leases.set(ticket, {
        ticket,
        incarnation,
        epoch: claim.epoch,
        at,
        startUntil: undefined,
      });
      this.#isSaved = false;
    }
  }

  #ask({ uses }: GuardView, now: Instant): readonly GuardEffect[] {
    const held = uses.filter(({ claim }) => claim !== undefined);
    const pauses = held.map(({ ticket, claim, times }) =>
      this.#hasLease(ticket, claim?.epoch ?? 0, now) ? times.leaseMs / ROUNDS_PER_LEASE : RETRY_MS,
    );
    const pauseMs = Math.min(...pauses);
    this.#askAt = held.length === 0 ? undefined : addMs(this.#askedAt ?? now, pauseMs);
    if (this.#askAt === undefined || (this.#askedAt !== undefined && now < this.#askAt)) return [];
    this.#askedAt = now;
    this.#askAt = addMs(now, pauseMs);
    this.#nextId += 1;
    this.#questions.set(this.#nextId, now);
    this.#questions.delete(this.#nextId - QUESTIONS_KEPT);
    const tickets = held.map(({ ticket, times }) => {
      const known = this.#leases.get(ticket);
      return { ticket, leftMs: known && msBetween(now, known.at) - times.stopMs };
    });
    return [{ kind: 'lease', id: this.#nextId, question: { tickets } }];
  }

  #hasLease(ticket: string, epoch: number, now: Instant): boolean {
    const lease = this.#leases.get(ticket);
    return lease?.epoch === epoch && lease.startUntil !== undefined && now < lease.startUntil;
  }

  #drop(ticket: string): void {
    this.#leases.delete(ticket);
    this.#isSaved = false;
  }

  #save(): readonly GuardEffect[] {
    if (this.#isSaved) return [];
    this.#isSaved = true;
    return [{ kind: 'remember', deadlines: [...this.#leases.values()].map(deadlineOf) }];
  }
}

function deadlineOf({ ticket, incarnation, epoch, at }: Lease): StopDeadline {
  return { ticket, incarnation, epoch, at };
}

function killAt({ at, againAt }: Lease): Instant {
  return againAt ?? at;
}

function isEndless({ at }: StopDeadline, now: Instant): boolean {
  return msBetween(now, at) > FOREVER_MS / 2;
}
