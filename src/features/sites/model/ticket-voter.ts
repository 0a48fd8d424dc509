import { addMs, type Instant, latest, msBetween } from '../../../base/instant.ts';
import { FOREVER_MS } from '../../../model/config.ts';
import type { TicketAnswer, TicketBallot } from './messages.ts';
import { emptyRecord, laterTenure, type TicketRecord, type Vote } from './records.ts';

/** K8: a voter that has heard a site within this time, two of its rounds, does not believe that it is off. */
const HEARD_MS = 3000;

/** What a voter does with the ballot for one ticket. */
export interface Verdict {
  /** Must be durable before the answer leaves (K3); undefined: nothing has changed. */
  readonly write: TicketRecord | undefined;
  readonly answer: TicketAnswer;
}

/** A site that was set up again counts its messages from the beginning. */
export function withoutSerial(record: TicketRecord, site: string): TicketRecord {
  const { vote } = record;
  return vote?.site === site ? { ...record, vote: { ...vote, serial: 0 } } : record;
}

/**
 * The vote of a site or an arbiter: for one site at a time. Whom it votes for is on disk; until when is only in memory, so
 * that renewals write nothing. A new object therefore assumes that it has just renewed every vote (K3).
 */
export class TicketVoter {
  readonly #startedAt: Instant;
  readonly #upSince: Instant;
  readonly #boundUntil = new Map<string, Instant>();
  readonly #heardAt = new Map<string, Instant>();

  /** `upSince`: the start of the process. Its disk may have been replaced by an old one before that (K9). */
  constructor(now: Instant, upSince: Instant) {
    this.#startedAt = now;
    this.#upSince = upSince;
  }

  /** The site to which the vote still belongs; undefined: it is free. */
  boundTo({ ticket, vote }: TicketRecord, now: Instant): string | undefined {
    return vote !== undefined && now < this.#endOf(ticket, vote) ? vote.site : undefined;
  }

  /**
   * The caller passes no further ballot until the write is durable.
   * @param user the name of this site if it uses or claims the ticket itself (K2)
   */
  judge(
    known: TicketRecord | undefined,
    from: string,
    ballot: TicketBallot,
    user: string | undefined,
    now: Instant,
  ): Verdict {
    const before = this.#introduced(known ?? emptyRecord(ballot.ticket), ballot, now);
    const last = laterTenure(before.last, ballot.last);
    const isLate = before.vote?.site === from && ballot.serial < before.vote.serial;
    const bound = this.boundTo(before, now);
    this.#heardAt.set(from, now);
    const isOff = bound !== undefined && this.isOff(bound, ballot.off, now);
    const boundTo = user ?? (bound === from || isOff ? undefined : bound);
    const isOver = last !== undefined && ballot.epoch < last.epoch;
    const isGranted = ballot.stand === 'asks' && boundTo === undefined && !isLate && !isOver;
    const isReleased = ballot.stand === 'none' && before.vote?.site === from && !isLate;
    const kept = isReleased ? undefined : before.vote;
    const vote = isGranted ? this.#renew(before, from, ballot, now) : kept;
    const epoch = Math.max(before.epoch, last?.epoch ?? 0, isGranted ? ballot.epoch : 0);
    const isSame = vote === before.vote && last === before.last && epoch === before.epoch;
    const serial = isLate ? before.vote?.serial : undefined;
    const upMs = Math.floor(msBetween(this.#upSince, now));
    return {
      write: isSame && before === known ? undefined : { ...before, vote, last, epoch },
      answer: { ticket: before.ticket, isGranted, boundTo, epoch, last, serial, upMs },
    };
  }

  /** Whether a confirmation frees the vote for this site. */
  isOff(site: string, off: readonly string[], now: Instant): boolean {
    if (site === '') return off.length > 0;
    const heardAt = this.#heardAt.get(site) ?? this.#startedAt;
    return off.includes(site) && msBetween(heardAt, now) >= HEARD_MS;
  }

  /** K7: a voter that hears of a ticket in use for the first time may replace one that has lost its disk. */
  #introduced(record: TicketRecord, { last, holdMs }: TicketBallot, now: Instant): TicketRecord {
    if (record.epoch > 0 || last === undefined || holdMs >= FOREVER_MS) return record;
    this.#boundUntil.set(record.ticket, addMs(now, holdMs));
    return { ...record, vote: { site: '', serial: 0, holdMs } };
  }

  #renew({ ticket, vote }: TicketRecord, site: string, ballot: TicketBallot, now: Instant): Vote {
    const { serial, holdMs } = ballot;
    // A shorter time does not end a longer one that was promised before, unless a manual ticket becomes automatic.
    const isContinued = vote?.site === site && (vote.holdMs < FOREVER_MS || vote.serial === serial);
    const until = addMs(now, holdMs);
    this.#boundUntil.set(ticket, isContinued ? latest(until, this.#endOf(ticket, vote)) : until);
    if (!isContinued) return { site, serial, holdMs };
    const isSame = vote.serial === serial && vote.holdMs >= holdMs;
    return isSame ? vote : { site, serial, holdMs: Math.max(holdMs, vote.holdMs) };
  }

  #endOf(ticket: string, { holdMs }: Vote): Instant {
    return this.#boundUntil.get(ticket) ?? addMs(this.#startedAt, holdMs);
  }
}
