import { type Instant, latest, msBetween } from '../../../base/instant.ts';
import { type Claim, isUnbacked } from '../model/records.ts';
import { clustersOf, electoratesOf, newestTenure, type Situation } from './situation.ts';
import { isQuorum } from './votes.ts';

/**
 * K9, K10: any majority renews a lease, because the lease itself shows that no other site has the ticket. To begin one takes
 * more, because voters may have returned with an old disk, or after a person has confirmed that they are off.
 */
export class LeaseStart {
  #isInformed = false;
  #heldUntil: Instant | undefined;

  /** This leader knows of any tenure that began by a confirmation while its site was off. */
  get isInformed(): boolean {
    return this.#isInformed;
  }

  /** Call it only when the log has the newest tenure of all answers. */
  listen({ view, answerOf }: Situation): void {
    const isSource = (site: string): boolean => {
      const answer = answerOf(site);
      return answer !== undefined && answer.isUninformed !== true;
    };
    this.#isInformed ||=
      view.electorate.voters.some(isSource) ||
      view.electorate.clusters.every((site) => site === view.self || answerOf(site) !== undefined);
  }

  /** The site has a lease until then. */
  hold(until: Instant): void {
    this.#heldUntil = latest(until, this.#heldUntil ?? until);
    this.#isInformed = true;
  }

  /** The next claim begins without a lease. */
  release(): void {
    this.#heldUntil = undefined;
  }

  isHeld(now: Instant): boolean {
    return this.#heldUntil !== undefined && now < this.#heldUntil;
  }

  /** `votes`: whether another site votes for this one, or would. */
  mayBegin(
    situation: Situation,
    { off, withMajority }: Pick<Claim, 'off' | 'withMajority'>,
    votes: (site: string) => boolean,
  ): boolean {
    const { view, record, hasAsked } = situation;
    const { last } = record;
    if (newestTenure(situation) !== last) return false;
    const isKnown = this.#isInformed && (!isUnbacked(last) || last?.site === view.self);
    const isOff = (site: string): boolean =>
      off.includes(site) && hasAsked && (isKnown || withMajority !== true);
    const agrees = (site: string): boolean => site === view.self || votes(site);
    // Each cluster knows for certain what it runs itself.
    if (clustersOf(view).every((site) => agrees(site) || isOff(site))) return true;
    const majority = { electorates: electoratesOf(view), needsMajority: true, clusters: [] };
    return isKnown && isQuorum(majority, (site) => agrees(site) && isSettled(situation, site));
  }
}

/** K9: whether a voter has run for the longest hold, so that any vote which it has forgotten is over. */
function isSettled({ view, facts, answerOf, upSince, now }: Situation, site: string): boolean {
  const holds = [...view.state.contacts.values()].map(
    ({ tickets }) => tickets.find(({ ticket }) => ticket === facts.ticket)?.holdMs ?? 0,
  );
  const longestMs = Math.max(facts.times.holdMs, ...holds);
  if (site === view.self) return msBetween(upSince, now) >= longestMs;
  const answer = answerOf(site);
  // A voter of feature level 12 does not say how long it has run.
  return answer !== undefined && (answer.upMs ?? longestMs) >= longestMs;
}
