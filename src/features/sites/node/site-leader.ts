import { addMs, earliest, type Instant, msBetween } from '../../../base/instant.ts';
import { FOREVER_MS } from '../../../model/config.ts';
import type { Ballot, BallotAnswer, TicketAnswer, TicketBallot } from '../model/messages.ts';
import type { LeaseAnswer, LeaseQuestion, SiteCall } from '../model/protocol.ts';
import {
  emptyRecord,
  holderOf,
  type TicketRecord,
  type TicketWish,
  WISH_MS,
} from '../model/records.ts';
import { LEASE_MS, ROUNDS_PER_LEASE, type TicketTimes } from '../model/ticket-times.ts';
import { TicketVoter } from '../model/ticket-voter.ts';
import type { SiteCommand } from '../state/site-state.ts';
import { SILENT_MS, SiteContacts } from './site-contacts.ts';
import type { LocalState, SiteView, TicketFacts } from './site-view.ts';
import { newestTenure, type Situation } from './situation.ts';
import { TicketCourse } from './ticket-course.ts';

export type LeaderEffect =
  | Extract<SiteCall, { kind: 'ballot' | 'reply' }>
  | { readonly kind: 'append'; readonly command: SiteCommand }
  /** The entry by which the scheduler learns of the ticket. */
  | {
      readonly kind: 'set-local';
      readonly ticket: string;
      readonly state: LocalState;
      readonly by: string;
    };

interface Sent {
  readonly site: string;
  readonly at: Instant;
  readonly asked: readonly { readonly ballot: TicketBallot; readonly times: TicketTimes }[];
}

interface Received {
  readonly id: number;
  readonly from: string;
  readonly ballot: Ballot;
}

/** Ballots that wait for the log. More come only while it takes no entries, and the older ones have timed out then. */
const RECEIVED_MAX = 64;

/**
 * The leader of a cluster as the voice of its site: it asks the other sites for votes, gives its own, and steers each
 * ticket. It is made when a node begins to lead. All that must outlast it is in the log.
 */
export class SiteLeader {
  readonly #voter: TicketVoter;
  readonly #contacts: SiteContacts;
  readonly #upSince: Instant;
  readonly #courses = new Map<string, TicketCourse>();
  readonly #sent = new Map<number, Sent>();
  #received: readonly Received[] = [];
  #nextId: number;
  #roundAt: Instant;
  /** The claims and tenures in the last round. When they change, the next round is immediate. */
  #announced = '';

  /** `upSince`: the start of this agent. */
  constructor(now: Instant, upSince: Instant, firstId: number) {
    this.#voter = new TicketVoter(now, upSince);
    this.#upSince = upSince;
    this.#contacts = new SiteContacts(now);
    this.#nextId = firstId;
    this.#roundAt = now;
  }

  /** The id of the last ballot. */
  get lastId(): number {
    return this.#nextId;
  }

  /** `isWriting`: as for `advance`. */
  deadline(isWriting: boolean): Instant | undefined {
    const ends = isWriting ? [] : [...this.#courses.values()].map((course) => course.deadline());
    return earliest(this.#roundAt, ...ends);
  }

  /** K3: call it only after a majority of the cluster has confirmed, since the ballot came, that this node leads. */
  received(id: number, from: string, ballot: Ballot): void {
    this.#received = [...this.#received, { id, from, ballot }].slice(-RECEIVED_MAX);
  }

  answered(id: number, answer: BallotAnswer | string): void {
    const sent = this.#sent.get(id);
    if (sent === undefined) return;
    this.#sent.delete(id);
    this.#contacts.take(sent.site, sent.at, answer);
    if (typeof answer === 'string') return;
    for (const { ballot, times } of sent.asked) {
      if (!answer.tickets.some((it) => it.ticket === ballot.ticket && it.isGranted)) continue;
      const votes = this.#courses.get(ballot.ticket)?.votesFor(ballot.epoch);
      votes?.add(sent.site, sent.at, ballot.serial, times);
    }
  }

  lease(question: LeaseQuestion, view: SiteView, now: Instant): LeaseAnswer {
    const tickets = question.tickets.flatMap(({ ticket, leftMs }): LeaseAnswer['tickets'] => {
      const facts = view.tickets.find((item) => item.ticket === ticket);
      const situation = facts && this.#situation(view, facts, now);
      const claim = situation?.record.claim;
      if (situation === undefined || claim === undefined || claim.phase === 'claiming') return [];
      const { epoch } = claim;
      if (!claim.isLeased) {
        // A site that returns asks first whether a person has given its manual ticket to another one.
        const last = newestTenure(situation);
        const isSure = situation.hasAsked && last?.epoch === epoch && holderOf(last) === view.self;
        const startWithinMs = isSure ? situation.facts.times.leaseMs : 0;
        return [{ ticket, epoch, startWithinMs, stopWithinMs: undefined }];
      }
      const course = this.#courseOf(ticket);
      if (leftMs !== undefined) course.nodeKnows(leftMs, now);
      const { leaseUntil, stopBy } = course.term(situation, claim);
      if (leaseUntil <= now) return [];
      const startWithinMs = msBetween(now, leaseUntil);
      const stopWithinMs = msBetween(now, stopBy);
      return [{ ticket, epoch, startWithinMs, stopWithinMs }];
    });
    return { tickets };
  }

  /** `isWriting`: entries that it asked for are not applied yet. It decides nothing then, and only renews its leases. */
  advance(view: SiteView, isWriting: boolean, now: Instant): readonly LeaderEffect[] {
    const effects = isWriting ? [] : this.#decide(view, now);
    return [...effects, ...this.#round(view, now)];
  }

  #decide(view: SiteView, now: Instant): readonly LeaderEffect[] {
    const effects: LeaderEffect[] = [];
    const append = (command: SiteCommand): number => effects.push({ kind: 'append', command });
    for (const [ticket] of this.#courses) {
      if (!view.tickets.some((facts) => facts.ticket === ticket)) this.#courses.delete(ticket);
    }
    const situations = view.tickets.map((facts) => this.#situation(view, facts, now));
    const records = situations.flatMap((situation) => {
      const next = this.#courseOf(situation.facts.ticket).next(situation);
      return next === situation.record && view.state.records.has(next.ticket) ? [] : [next];
    });
    if (records.length > 0) append({ kind: 'records', records });
    else effects.push(...situations.flatMap(localChange), ...this.#vote(view, now));
    for (const wish of view.state.wishes.values()) {
      if (!isOpen(wish, view)) append({ kind: 'wish-over', ticket: wish.ticket, atMs: wish.atMs });
    }
    for (const command of this.#contacts.news(view, now)) append(command);
    return effects;
  }

  /** Answers the ballots of other sites, up to the first one that changes a vote. That is judged again once it is applied. */
  #vote(view: SiteView, now: Instant): readonly LeaderEffect[] {
    const effects: LeaderEffect[] = [];
    const { state, electorate } = view;
    for (const { id, from, ballot } of this.#received) {
      const records: TicketRecord[] = [];
      const tickets = ballot.tickets.flatMap((asked): readonly TicketAnswer[] => {
        const facts = view.tickets.find(({ ticket }) => ticket === asked.ticket);
        if (facts === undefined) return [];
        const record = state.records.get(asked.ticket);
        const isUsed = record?.claim !== undefined || facts.isActive || facts.local !== 'revoked';
        const user = isUsed ? view.self : undefined;
        const { write, answer } = this.#voter.judge(record, from, asked, user, now);
        if (write !== undefined) records.push(write);
        const isUninformed = this.#isUninformed(view, asked.ticket);
        const move = moveOf(view, asked.ticket);
        return [{ ...answer, isUninformed, readiness: facts.readiness, move }];
      });
      if (records.length > 0) {
        return [...effects, { kind: 'append', command: { kind: 'records', records } }];
      }
      const isChanging = state.electorates.length > 1;
      effects.push({ kind: 'reply', id, answer: { tickets, electorate, isChanging } });
      this.#received = this.#received.slice(1);
    }
    return effects;
  }

  #round(view: SiteView, now: Instant): readonly LeaderEffect[] {
    const { self, state, electorate } = view;
    const asked = view.tickets.map((facts) => ({
      ballot: { ...ballotOf(view, facts), isUninformed: this.#isUninformed(view, facts.ticket) },
      times: facts.times,
    }));
    const announced = asked
      .map(({ ballot: { serial, last } }) => `${serial} ${last?.epoch} ${last?.end === undefined}`)
      .join();
    if (now < this.#roundAt && announced === this.#announced) return [];
    this.#announced = announced;
    const leaseMs = Math.min(LEASE_MS.default, ...asked.map(({ times }) => times.leaseMs));
    this.#roundAt = addMs(now, leaseMs / ROUNDS_PER_LEASE);
    for (const [id, { at }] of this.#sent)
      if (msBetween(at, now) > SILENT_MS) this.#sent.delete(id);
    const voters = [electorate, ...state.electorates].flatMap((item) => item.voters);
    const ballot = { tickets: asked.map((item) => item.ballot) };
    return [...new Set(voters)]
      .filter((site) => site !== self && state.trusted.has(site))
      .map((site) => {
        this.#nextId += 1;
        this.#sent.set(this.#nextId, { site, at: now, asked });
        return { kind: 'ballot', id: this.#nextId, site, ballot };
      });
  }

  #situation(view: SiteView, facts: TicketFacts, now: Instant): Situation {
    const { ticket } = facts;
    const record = view.state.records.get(ticket) ?? emptyRecord(ticket);
    const others = view.electorate.clusters.filter((site) => site !== view.self);
    return {
      view,
      facts,
      record,
      now,
      upSince: this.#upSince,
      hasAsked: this.#contacts.hasAsked(others, now),
      wish: openWish(view, ticket),
      boundTo: this.#voter.boundTo(record, now),
      answerOf: (site) => this.#contacts.about(site, ticket, now),
    };
  }

  /** K10. A tenure by confirmation that is about to begin is not in its ballots yet, so they inform no voter. */
  #isUninformed({ state }: SiteView, ticket: string): true | undefined {
    const claim = state.records.get(ticket)?.claim;
    const isSeizing = claim?.phase === 'claiming' && claim.off.length > 0;
    return isSeizing || !this.#courseOf(ticket).isInformed || undefined;
  }

  #courseOf(ticket: string): TicketCourse {
    const course = this.#courses.get(ticket) ?? new TicketCourse();
    this.#courses.set(ticket, course);
    return course;
  }
}

function ballotOf(view: SiteView, facts: TicketFacts): TicketBallot {
  const { ticket } = facts;
  const { serial, claim, last } = view.state.records.get(ticket) ?? emptyRecord(ticket);
  const isManual = claim?.isManual ?? facts.config?.failover === 'manual';
  const holdMs = isManual ? FOREVER_MS : facts.times.holdMs;
  const stand = claim === undefined ? 'none' : claim.phase === 'lapsed' ? 'keeps' : 'asks';
  // K8: a confirmation that has not led to a tenure ends with its wish, also while the log takes no entries.
  const isVoid = claim?.phase === 'claiming' && openWish(view, ticket) === undefined;
  const off = claim === undefined || isVoid ? [] : claim.off;
  return { ticket, serial, holdMs, stand, epoch: claim?.epoch ?? 0, off, last };
}

/** Makes the scheduler follow the claim. */
function localChange({ facts, record, wish }: Situation): readonly LeaderEffect[] {
  const { ticket, local, isActive } = facts;
  const { claim, last } = record;
  const set = (state: LocalState, by: string): readonly LeaderEffect[] =>
    state === local ? [] : [{ kind: 'set-local', ticket, state, by }];
  if (claim?.phase === 'holding') return local === 'revoked' ? set('granted', claim.by) : [];
  // Standby stops in order, whatever `on-loss` says.
  if (claim?.phase === 'stopping' && isActive && local !== 'revoked') {
    return set('standby', claim.by);
  }
  if (last !== undefined) return set('revoked', claim?.by ?? `site ${last.site}`);
  // It was granted by hand before it came into `tickets:`, and stays until the sites have agreed.
  return wish?.action === 'revoke' ? set('revoked', wish.by) : [];
}

function isOpen({ ticket, epoch, atMs }: TicketWish, { state, wallMs }: SiteView): boolean {
  const isSameTenure = epoch === (state.records.get(ticket)?.last?.epoch ?? 0);
  return isSameTenure && Math.abs(wallMs - atMs) < WISH_MS;
}

function openWish(view: SiteView, ticket: string): TicketWish | undefined {
  const wish = view.state.wishes.get(ticket);
  return wish !== undefined && isOpen(wish, view) ? wish : undefined;
}

function moveOf(view: SiteView, ticket: string): TicketAnswer['move'] {
  const wish = openWish(view, ticket);
  if (wish?.to === undefined) return undefined;
  return { epoch: wish.epoch, to: wish.to, isForced: wish.isForced };
}
