import { addMs, earliest, type Instant, msBetween } from '../../../base/instant.ts';
import type { TicketAnswer } from '../model/messages.ts';
import {
  type Claim,
  type Electorate,
  laterTenure,
  type TenureEnd,
  type TicketRecord,
  type TicketWish,
} from '../model/records.ts';
import { ROUNDS_PER_LEASE } from '../model/ticket-times.ts';
import { SILENT_MS } from './site-contacts.ts';
import type { SiteView, TicketFacts } from './site-view.ts';
import { isQuorum, type Quorum, type Term, Votes } from './votes.ts';

/** A site whose resources have not run for this long gives an automatic ticket to a fit one. */
export const GIVE_UP_MS = 60_000;
/** For this long it does not get the ticket back in the same way. */
export const GAVE_UP_MS = 600_000;
/** A new leader tries for at least this long to renew a lease. */
const RENEW_MS = 2000;

/** All that one decision about a ticket depends on. */
export interface Situation {
  readonly view: SiteView;
  readonly facts: TicketFacts;
  readonly record: TicketRecord;
  readonly wish: TicketWish | undefined;
  /** The site to which the vote of this one belongs. */
  readonly boundTo: string | undefined;
  /** The newest answer of another site; undefined: it is silent, or does not know the ticket. */
  answerOf(site: string): TicketAnswer | undefined;
  readonly now: Instant;
}

/**
 * The way of one ticket at one site, as its leader steers it. Each step is an entry of the log:
 *
 *   no claim -> claiming -> holding -> stopping or lapsed -> no claim
 */
export class TicketCourse {
  #votes = new Votes();
  /** The claim for which the votes are, and since when this leader has needed a lease for it. */
  #followed: { readonly key: string; readonly epoch: number; readonly since: Instant } | undefined;
  /** The end of the lease as the nodes know it from an earlier leader. */
  #reportedEnd: Instant | undefined;
  #freeSince: Instant | undefined;
  #pausedUntil: Instant | undefined;
  #failingSince: Instant | undefined;
  #deadline: Instant | undefined;

  /** The end of the lease. All else can wait for the next round. */
  deadline(): Instant | undefined {
    return this.#deadline;
  }

  votesFor(epoch: number): Votes | undefined {
    return this.#followed?.epoch === epoch ? this.#votes : undefined;
  }

  nodeKnows(leaseUntil: Instant): void {
    this.#reportedEnd = earliest(this.#reportedEnd, leaseUntil);
  }

  term({ view, facts, now }: Situation, claim: Claim, off: readonly string[] = claim.off): Term {
    const votes = this.votesFor(claim.epoch) ?? new Votes();
    return votes.term(electoratesOf(view), [view.self, ...off], facts.times, now);
  }

  /** The next record; the same object if nothing is to be done. */
  next(situation: Situation): TicketRecord {
    const { view, record, facts, now } = situation;
    const { claim } = record;
    this.#follow(claim, now);
    const heard = view.electorate.voters.map((site) => situation.answerOf(site)?.last);
    const last = heard.reduce(laterTenure, record.last);
    // K7: a site that is new to a ticket learns of it as a voter first.
    if (last !== undefined && record.epoch === 0) return record;
    if (last !== record.last) return { ...record, last };
    if (claim === undefined) return this.#claim(situation);
    if (claim.phase === 'claiming') return this.#acquire(situation, claim);
    if (claim.phase !== 'holding' && !facts.isActive && facts.local === 'revoked') {
      // K4: only now the voters learn that they are free.
      const isOwn = last?.epoch === claim.epoch && last.site === view.self;
      return withClaim(isOwn ? { ...record, last: { ...last, end: claim.end ?? {} } } : record);
    }
    if (claim.phase === 'lapsed') return record;
    const loss = this.#loss(situation, claim);
    if (loss !== undefined) return withClaim(record, { ...claim, phase: 'lapsed', by: loss });
    return claim.phase === 'holding' ? this.#hold(situation, claim) : record;
  }

  #follow(claim: Claim | undefined, now: Instant): void {
    this.#deadline = undefined;
    const key = `${claim?.epoch} ${claim?.isLeased}`;
    if (key === this.#followed?.key) return;
    if (claim?.epoch !== this.#followed?.epoch) this.#votes = new Votes();
    this.#followed = { key, epoch: claim?.epoch ?? -1, since: now };
    this.#reportedEnd = undefined;
    this.#freeSince = undefined;
    this.#failingSince = undefined;
  }

  #claim(situation: Situation): TicketRecord {
    const { view, facts, record, wish, boundTo, now } = situation;
    const off = wish?.action === 'grant' ? wish.off : [];
    const by = reasonToClaim(situation);
    const isManual = facts.config?.failover === 'manual';
    // It asks only if it would win: a vote for a claim that fails is blocked for a while.
    const wouldVote = (site: string): boolean => {
      if (off.includes(site)) return true;
      const answer = site === view.self ? { boundTo } : situation.answerOf(site);
      const bound = answer?.boundTo;
      const isOff = bound === '' ? off.length > 0 : off.includes(bound ?? '');
      return answer !== undefined && (bound === undefined || isOff);
    };
    const isFree =
      view.state.electorates.length > 0 &&
      wouldVote(view.self) &&
      isQuorum(quorumOf(situation, isManual), wouldVote);
    if (by === undefined || !isFree) {
      this.#freeSince = undefined;
      return record;
    }
    this.#freeSince ??= now;
    const isPatient = msBetween(this.#freeSince, now) < facts.times.leaseMs / 2;
    if (now < (this.#pausedUntil ?? now)) return record;
    if (isPatient && wish?.action !== 'grant' && hasBetterSite(situation)) return record;
    const epochs = view.electorate.voters.map((site) => situation.answerOf(site)?.epoch ?? 0);
    const epoch = Math.max(record.epoch, record.last?.epoch ?? 0, ...epochs) + 1;
    const claim: Claim = { epoch, phase: 'claiming', isManual, isLeased: false, off, by };
    return withClaim({ ...record, epoch, vote: undefined }, claim);
  }

  #acquire(situation: Situation, claim: Claim): TicketRecord {
    const { view, facts, record, now } = situation;
    const { epoch, isManual } = claim;
    const hasLease = isManual || now < this.term(situation, claim).leaseUntil;
    const isOver = (record.last?.epoch ?? 0) >= epoch || facts.config === undefined;
    if (!isOver && hasLease && this.#isElected(situation, claim)) {
      const last = { epoch, site: view.self, sinceMs: Math.round(view.wallMs) };
      const off = isManual ? [] : claim.off;
      return withClaim(
        { ...record, last },
        { ...claim, phase: 'holding', isLeased: !isManual, off },
      );
    }
    if (!isOver && msBetween(this.#followed?.since ?? now, now) < SILENT_MS) return record;
    // Sites that have split the votes try again at different times.
    const rank = view.electorate.clusters.indexOf(view.self) + 1;
    this.#pausedUntil = addMs(now, (2 * rank * facts.times.leaseMs) / ROUNDS_PER_LEASE);
    return withClaim(record);
  }

  #isElected(situation: Situation, { isManual, off }: Claim): boolean {
    const { view, record } = situation;
    return isQuorum(
      quorumOf(situation, isManual),
      (site) => site === view.self || off.includes(site) || this.#votes.has(site, record.serial),
    );
  }

  /** Why the site has lost the ticket; undefined: it has not. */
  #loss(situation: Situation, claim: Claim): string | undefined {
    const { view, facts, record, now } = situation;
    const { last } = record;
    if (last?.epoch !== claim.epoch || last.site !== view.self) return `site ${last?.site}`;
    if (!claim.isLeased) return undefined;
    const { leaseUntil } = this.term(situation, claim);
    const since = this.#followed?.since ?? now;
    const knownMs = msBetween(since, this.#reportedEnd ?? addMs(since, facts.times.leaseMs));
    const firstEnd = addMs(since, Math.max(RENEW_MS, Math.min(knownMs, facts.times.leaseMs)));
    const end = Number.isFinite(leaseUntil) ? leaseUntil : firstEnd;
    if (now >= end) return 'the end of its lease';
    this.#deadline = end;
    return undefined;
  }

  #hold(situation: Situation, claim: Claim): TicketRecord {
    const { view, facts, record, wish, now } = situation;
    const stop = (end: TenureEnd, by: string): TicketRecord =>
      withClaim(record, { ...claim, phase: 'stopping', end, by });
    if (facts.config === undefined) return stop({}, 'its removal from tickets:');
    if (wish?.action === 'revoke') return stop({ isRevoked: true }, wish.by);
    const move = wantedMove(situation, claim);
    if (move !== undefined) return stop({ next: move.to }, move.by);
    const heir = this.#heir(situation);
    if (heir !== undefined) {
      const stopping = stop({ next: heir }, 'the cluster, because the resources do not run');
      return { ...stopping, gaveUpMs: view.wallMs };
    }
    if (claim.off.length > 0 && now < this.term(situation, claim, []).leaseUntil) {
      return withClaim(record, { ...claim, off: [] }); // K8: a majority answers again.
    }
    return this.#changeFailover(situation, claim);
  }

  /** The site that gets the ticket because the resources do not run here. */
  #heir(situation: Situation): string | undefined {
    const { view, facts, now } = situation;
    this.#failingSince = facts.isFailing ? (this.#failingSince ?? now) : undefined;
    if (facts.config?.failover !== 'automatic' || facts.isBusy) return undefined;
    if (msBetween(this.#failingSince ?? now, now) < GIVE_UP_MS) return undefined;
    return rankedSites(situation).find((site) => site !== view.self && isFit(situation, site));
  }

  /** The resources keep running, and one of the two protections is always in force. */
  #changeFailover(situation: Situation, claim: Claim): TicketRecord {
    const { view, facts, record } = situation;
    const isManual = facts.config?.failover === 'manual';
    const answers = (site: string): boolean =>
      site === view.self || situation.answerOf(site) !== undefined;
    if (isManual !== claim.isManual && isQuorum(quorumOf(situation, isManual), answers)) {
      return withClaim(record, { ...claim, isManual, isLeased: true });
    }
    const isComplete = claim.isManual && claim.isLeased && this.#isElected(situation, claim);
    return isComplete ? withClaim(record, { ...claim, isLeased: false }) : record;
  }
}

function withClaim(record: TicketRecord, claim?: Claim): TicketRecord {
  return { ...record, claim, serial: record.serial + 1 };
}

function electoratesOf({ state, electorate }: SiteView): readonly Electorate[] {
  return electorate.voters.length === 0 ? state.electorates : [...state.electorates, electorate];
}

/** A manual ticket needs every cluster. So does the first tenure: a cluster may have been granted the ticket by hand. */
function quorumOf({ view, record }: Situation, isManual: boolean): Quorum {
  const needsAll = isManual || record.last === undefined;
  const former = view.state.electorates.flatMap(({ clusters }) => clusters);
  const all = [...view.electorate.clusters, ...former.filter((it) => view.state.trusted.has(it))];
  return {
    electorates: electoratesOf(view),
    needsMajority: !isManual,
    clusters: needsAll ? all : [],
  };
}

/** Who or what wants the ticket here; undefined: this site does not ask for it. */
function reasonToClaim({ view, facts, record, wish }: Situation): string | undefined {
  const { last } = record;
  const { config, canRun, readiness } = facts;
  if (config === undefined) return undefined;
  if (wish?.action === 'grant' && wish.epoch === (last?.epoch ?? 0)) return wish.by;
  if (last?.end?.next === view.self) return `site ${last.site}`;
  if (last === undefined && facts.local !== 'revoked') return 'the sites';
  if (config.failover === 'manual' || last?.end?.isRevoked === true) return undefined;
  if (last === undefined) return config.prefer === view.self ? 'the sites' : undefined;
  // No copy of the data is newer than that of the last holder.
  const isReady = last.site === view.self ? canRun : readiness.unfit === undefined;
  return isReady ? 'the sites' : undefined;
}

/** The clusters in the order in which they should get a free ticket. */
function rankedSites({ view, facts, record: { last } }: Situation): readonly string[] {
  const first = [last?.end?.next ?? last?.site, facts.config?.prefer];
  return [...new Set([...first.filter((site) => site !== undefined), ...view.electorate.clusters])];
}

function hasBetterSite(situation: Situation): boolean {
  const { view, record } = situation;
  if (record.last === undefined) return false;
  const ranked = rankedSites(situation);
  return ranked
    .slice(0, ranked.indexOf(view.self))
    .some((site, i) => (i === 0 ? situation.answerOf(site) !== undefined : isFit(situation, site)));
}

function isFit(situation: Situation, site: string): boolean {
  const readiness = situation.answerOf(site)?.readiness;
  return readiness !== undefined && readiness.unfit === undefined;
}

/** A move that a person here or at another site has asked for, and that can succeed. */
function wantedMove(
  situation: Situation,
  { epoch }: Claim,
): { readonly to: string; readonly by: string } | undefined {
  const { view, wish } = situation;
  const own = wish?.action === 'move' ? [{ ...wish, to: wish.to ?? '' }] : [];
  const remote = view.electorate.clusters.flatMap((site) => {
    const move = situation.answerOf(site)?.move;
    return move === undefined ? [] : [{ ...move, by: `site ${site}` }];
  });
  return [...own, ...remote].find(
    ({ to, isForced, epoch: seen }) =>
      seen === epoch &&
      situation.answerOf(to)?.readiness !== undefined &&
      (isForced || isFit(situation, to)),
  );
}
