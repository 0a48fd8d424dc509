import { type Instant, msBetween } from '../../../base/instant.ts';
import type { BallotAnswer, TicketAnswer } from '../model/messages.ts';
import {
  type Contact,
  type Electorate,
  isSameElectorate,
  type Readiness,
} from '../model/records.ts';
import type { SiteCommand } from '../state/site-state.ts';
import type { SiteView } from './site-view.ts';

/** A site that has not answered for this long is silent. */
export const SILENT_MS = 5000;

interface Heard {
  readonly answer: BallotAnswer;
  /** When the ballot was sent. */
  readonly sentAt: Instant;
}

/** What the leader has heard of the other sites. */
export class SiteContacts {
  readonly #startedAt: Instant;
  readonly #heard = new Map<string, Heard>();
  readonly #troubles = new Map<string, string>();
  /** Since when all clusters have had the configured electorate. */
  #agreed: { readonly electorate: Electorate; readonly since: Instant } | undefined;

  constructor(now: Instant) {
    this.#startedAt = now;
  }

  take(site: string, sentAt: Instant, answer: BallotAnswer | string): void {
    if (typeof answer === 'string') this.#troubles.set(site, answer);
    else if (sentAt >= (this.#heard.get(site)?.sentAt ?? sentAt)) {
      this.#heard.set(site, { answer, sentAt });
      this.#troubles.delete(site);
    }
  }

  /** Its newest answer; undefined: it is silent. */
  answerOf(site: string, now: Instant): BallotAnswer | undefined {
    const heard = this.#heard.get(site);
    return heard && msBetween(heard.sentAt, now) < SILENT_MS ? heard.answer : undefined;
  }

  about(site: string, ticket: string, now: Instant): TicketAnswer | undefined {
    return this.answerOf(site, now)?.tickets.find((item) => item.ticket === ticket);
  }

  /** Whether each of these sites has answered, or has had the time for it. */
  hasAsked(sites: readonly string[], now: Instant): boolean {
    const isLong = msBetween(this.#startedAt, now) >= SILENT_MS;
    return isLong || sites.every((site) => this.#heard.has(site));
  }

  /** The entries that bring the log up to date. */
  news(view: SiteView, now: Instant): readonly SiteCommand[] {
    const others = view.electorate.voters.filter((site) => site !== view.self);
    const contacts = others.flatMap((site) => this.#changedContact(site, view, now) ?? []);
    const electorates = this.#changedElectorates(view, now);
    return [
      ...contacts.map((contact) => ({ kind: 'contact', contact }) as const),
      ...(electorates === undefined ? [] : [{ kind: 'electorates', electorates } as const]),
    ];
  }

  #changedContact(site: string, { state, wallMs }: SiteView, now: Instant): Contact | undefined {
    const known = state.contacts.get(site);
    const wasHeard = known !== undefined && known.trouble === undefined;
    const answer = this.answerOf(site, now);
    if (answer !== undefined) {
      const tickets = answer.tickets.flatMap(({ readiness }) => readiness ?? []);
      const sinceMs = wasHeard ? known.sinceMs : Math.round(wallMs);
      const contact = { site, sinceMs, electorate: answer.electorate, tickets };
      return wasHeard && isSameReport(known, contact) ? undefined : contact;
    }
    if (msBetween(this.#startedAt, now) < SILENT_MS || (known !== undefined && !wasHeard)) {
      return undefined;
    }
    const lastAt = this.#heard.get(site)?.sentAt ?? this.#startedAt;
    const sinceMs = known && Math.round(wallMs - msBetween(lastAt, now));
    const trouble = this.#troubles.get(site) ?? 'no answer';
    return { tickets: [], ...known, site, sinceMs, trouble };
  }

  /**
   * K6: an earlier electorate is dropped when every cluster has needed the configured one for longer than a ticket
   * is held. A cluster that was taken out of `sites:` counts until a person has removed it.
   */
  #changedElectorates(view: SiteView, now: Instant): readonly Electorate[] | undefined {
    const { self, state, electorate, tickets } = view;
    const known = state.electorates;
    const isListed = known.some((item) => isSameElectorate(item, electorate));
    if (known.length > 0 && !isListed && electorate.voters.length > 0) {
      return [...known, electorate];
    }
    const former = known.flatMap(({ clusters }) => clusters).filter((it) => state.trusted.has(it));
    const answers = [...new Set([...electorate.clusters, ...former])]
      .filter((site) => site !== self)
      .map((site) => this.answerOf(site, now));
    const isAgreed = answers.every((it) => it && isSameElectorate(it.electorate, electorate));
    if (!isAgreed || answers.length === 0 || known.length === 1) {
      this.#agreed = undefined;
      return undefined;
    }
    if (this.#agreed === undefined || !isSameElectorate(this.#agreed.electorate, electorate)) {
      this.#agreed = { electorate, since: now };
    }
    if (known.length === 0) return answers.some((it) => it?.isChanging) ? undefined : [electorate];
    const waitMs = Math.max(SILENT_MS, ...tickets.map(({ times }) => times.holdMs)) + SILENT_MS;
    return msBetween(this.#agreed.since, now) >= waitMs ? [electorate] : undefined;
  }
}

function isSameReport(a: Contact, b: Contact): boolean {
  const isSame = (one: Readiness, other: Readiness | undefined): boolean =>
    readinessKeys.every((key) => one[key] === other?.[key]);
  return (
    isSameElectorate(a.electorate, b.electorate) &&
    a.tickets.length === b.tickets.length &&
    a.tickets.every((readiness, i) => isSame(readiness, b.tickets[i]))
  );
}

const readinessKeys = ['ticket', 'isManual', 'unfit', 'lag', 'holdMs', 'isRunning'] as const;
