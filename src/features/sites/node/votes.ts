import { addMs, earliest, type Instant, instant, latest } from '../../../base/instant.ts';
import type { Electorate } from '../model/records.ts';
import type { TicketTimes } from '../model/ticket-times.ts';

/** Which votes a claim needs. */
export interface Quorum {
  readonly electorates: readonly Electorate[];
  readonly needsMajority: boolean;
  /** Those of these clusters, each of them. */
  readonly clusters: readonly string[];
}

export function isQuorum(quorum: Quorum, votes: (site: string) => boolean): boolean {
  const { electorates, needsMajority, clusters } = quorum;
  const isMajority = ({ voters }: Electorate): boolean =>
    2 * voters.filter(votes).length > voters.length;
  return clusters.every(votes) && (!needsMajority || electorates.every(isMajority));
}

/** What votes allow, on the clock of the leader that asked for them. */
export interface Term {
  readonly leaseUntil: Instant;
  readonly stopBy: Instant;
}

interface Granted extends Term {
  readonly serial: number;
}

const past = instant(Number.NEGATIVE_INFINITY);

export const noTerm: Term = { leaseUntil: past, stopBy: past };

/** The votes that a leader has collected for one claim. */
export class Votes {
  readonly #granted = new Map<string, Granted>();

  /** K1: a vote counts from the sending of the ballot. */
  add(site: string, sentAt: Instant, serial: number, { leaseMs, stopMs }: TicketTimes): void {
    const before = this.#granted.get(site);
    this.#granted.set(site, {
      serial: Math.max(serial, before?.serial ?? 0),
      leaseUntil: latest(addMs(sentAt, leaseMs), before?.leaseUntil ?? past),
      stopBy: latest(addMs(sentAt, leaseMs + stopMs), before?.stopBy ?? past),
    });
  }

  /** Whether that site has voted for the claim in this form. */
  has(site: string, serial: number): boolean {
    return (this.#granted.get(site)?.serial ?? -1) >= serial;
  }

  /** Whether the vote of that site still counts. */
  isValid(site: string, now: Instant): boolean {
    return now < (this.#granted.get(site)?.leaseUntil ?? past);
  }

  /**
   * How long a majority of each electorate stands behind the claim.
   * @param given sites whose vote is certain at present: this one, and those that are off
   */
  term(
    electorates: readonly Electorate[],
    given: readonly string[],
    { leaseMs, stopMs }: TicketTimes,
    now: Instant,
  ): Term {
    const end = (key: keyof Term, fromNowMs: number): Instant => {
      const timeOf = (site: string): Instant =>
        given.includes(site) ? addMs(now, fromNowMs) : (this.#granted.get(site)?.[key] ?? past);
      const ends = electorates.map(({ voters }) => {
        const newestFirst = voters.map(timeOf).toSorted((a, b) => Number(a < b) - Number(a > b));
        return newestFirst[Math.floor(voters.length / 2)] ?? past;
      });
      return earliest(...ends) ?? past;
    };
    return { leaseUntil: end('leaseUntil', leaseMs), stopBy: end('stopBy', leaseMs + stopMs) };
  }
}
