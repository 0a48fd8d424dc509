import { addMs, earliest, type Instant, msBetween } from '../../../base/instant.ts';
import {
  type Claim,
  hasNewestData,
  holderOf,
  isUnbacked,
  leap,
  type Tenure,
  type TenureEnd,
  type TicketRecord,
} from '../model/records.ts';
import { ROUNDS_PER_LEASE } from '../model/ticket-times.ts';
import { LeaseStart } from './lease-start.ts';
import { SILENT_MS } from './site-contacts.ts';
import { clustersOf, electoratesOf, newestTenure, type Situation } from './situation.ts';
import { isQuorum, noTerm, type Quorum, type Term, Votes } from './votes.ts';

/** A site whose resources have not run for this long gives an automatic ticket to a fit one. */
export const GIVE_UP_MS = 60_000;
/** For this long it does not get the ticket back in the same way. */
export const GAVE_UP_MS = 600_000;
/** A new leader tries for at least this long to renew a lease. */
const RENEW_MS = 2000;

/**
 * The way of one ticket at one site, as its leader steers it. Each step is an entry of the log:
 *
 *   no claim -> claiming -> holding -> stopping or lapsed -> no claim
 */
export class TicketCourse {
  readonly #start = new LeaseStart();
  #votes = new Votes();
  /** A majority has voted for the claim, so the sites that were confirmed to be off count no longer (K8). */
  #isBacked = false;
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

  /** K10 */
  get isInformed(): boolean {
    return this.#start.isInformed;
  }

  votesFor(epoch: number): Votes | undefined {
    return this.#followed?.epoch === epoch ? this.#votes : undefined;
  }

  /** A node has this much left of the lease. */
  nodeKnows(leftMs: number, now: Instant): void {
    const leaseUntil = addMs(now, leftMs);
    this.#reportedEnd = earliest(this.#reportedEnd, leaseUntil);
    if (leftMs > 0) this.#start.hold(leaseUntil);
  }

  /** The lease of a claim. It begins or is extended with this call. */
  term(situation: Situation, claim: Claim): Term {
    const { view, facts, record, now } = situation;
    const votes = this.votesFor(claim.epoch);
    if (votes === undefined) return noTerm;
    const termWith = (off: readonly string[]): Term =>
      votes.term(electoratesOf(view), [view.self, ...off], facts.times, now);
    const backed = termWith([]);
    this.#isBacked ||= now < backed.leaseUntil;
    const term = this.#isBacked ? backed : termWith(votingOff(claim));
    if (term.leaseUntil <= now) return term;
    const isCurrent = claim.phase === 'claiming' || isTenureOf(claim, view.self, record.last);
    const mayHold =
      this.#start.isHeld(now) ||
      (isCurrent && this.#start.mayBegin(situation, claim, (site) => votes.isValid(site, now)));
    if (!mayHold) return noTerm;
    this.#start.hold(term.leaseUntil);
    return term;
  }

  /** The next record; the same object if nothing is to be done. */
  next(situation: Situation): TicketRecord {
    const { view, record, facts, now } = situation;
    const { claim } = record;
    this.#follow(claim, now);
    const last = newestTenure(situation);
    // K7: a site that is new to a ticket learns of it as a voter first.
    if (last !== undefined && record.epoch === 0) return record;
    if (last !== record.last) return { ...record, last };
    this.#start.listen(situation);
    const repaired = afterRestore(situation) ?? this.#withNotice(situation);
    if (repaired !== undefined) return repaired;
    if (claim === undefined) return this.#claim(situation);
    if (claim.phase === 'claiming') return this.#acquire(situation, claim);
    if (claim.phase !== 'holding' && !facts.isActive && facts.local === 'revoked') {
      // K4: only now the voters learn that they are free.
      const isOwn = last !== undefined && isTenureOf(claim, view.self, last);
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
    if (claim?.epoch !== this.#followed?.epoch) {
      this.#votes = new Votes();
      this.#isBacked = false;
      this.#start.release();
    }
    this.#followed = { key, epoch: claim?.epoch ?? -1, since: now };
    this.#reportedEnd = undefined;
    this.#freeSince = undefined;
    this.#failingSince = undefined;
  }

  /** Notes for `status` whether the site waits for every cluster (K10); undefined: the log is up to date. */
  #withNotice({ facts, record, hasAsked }: Situation): TicketRecord | undefined {
    const isIdle = facts.config?.failover === 'automatic' && record.claim === undefined;
    const isWaiting = isIdle && record.last !== undefined && !this.#start.isInformed;
    if (isWaiting === (record.isUninformed === true) || (isWaiting && !hasAsked)) return undefined;
    return { ...record, isUninformed: isWaiting || undefined };
  }

  #claim(situation: Situation): TicketRecord {
    const { view, facts, record, wish, boundTo, now } = situation;
    const { off = [], withMajority } = wish?.action === 'grant' ? wish : {};
    const by = reasonToClaim(situation);
    const isManual = facts.config?.failover === 'manual';
    // It asks only if it would win: a vote for a claim that fails is blocked for a while.
    const wouldVote = (site: string): boolean => {
      const answer = site === view.self ? { boundTo } : situation.answerOf(site);
      const bound = answer?.boundTo;
      const isOff = bound === '' ? off.length > 0 : off.includes(bound ?? '');
      return answer !== undefined && (bound === undefined || isOff);
    };
    const isFree =
      by !== undefined &&
      view.state.electorates.length > 0 &&
      wouldVote(view.self) &&
      isElected(situation, { isManual, off, withMajority }, wouldVote) &&
      (isManual || this.#start.mayBegin(situation, { off, withMajority }, wouldVote));
    if (!isFree) {
      this.#freeSince = undefined;
      return record;
    }
    this.#freeSince ??= now;
    const isPatient = msBetween(this.#freeSince, now) < facts.times.leaseMs / 2;
    if (now < (this.#pausedUntil ?? now)) return record;
    if (isPatient && wish?.action !== 'grant' && hasBetterSite(situation)) return record;
    const epochs = view.electorate.voters.map((site) => situation.answerOf(site)?.epoch ?? 0);
    const known = Math.max(record.epoch, record.last?.epoch ?? 0, ...epochs);
    const epoch = off.length > 0 ? leap(known, view.wallMs) : known + 1;
    return withClaim(
      { ...record, epoch, vote: undefined },
      { epoch, phase: 'claiming', isManual, isLeased: false, off, withMajority, by },
    );
  }

  #acquire(situation: Situation, claim: Claim): TicketRecord {
    const { view, facts, record, wish, now } = situation;
    const { epoch, isManual } = claim;
    const hasLease = isManual || now < this.term(situation, claim).leaseUntil;
    const isVoid = claim.off.length > 0 && wish === undefined;
    const isOver = (record.last?.epoch ?? 0) >= epoch || facts.config === undefined || isVoid;
    if (!isOver && hasLease && this.#isElected(situation, claim)) {
      const off = isManual || this.#isBacked ? [] : votingOff(claim);
      const basis = off.length > 0 ? 'confirmation' : undefined;
      const last: Tenure = { epoch, site: view.self, sinceMs: Math.round(view.wallMs), basis };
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

  #isElected(situation: Situation, claim: Claim): boolean {
    return isElected(situation, claim, (site) => this.#votes.has(site, situation.record.serial));
  }

  /** Why the site has lost the ticket; undefined: it has not. */
  #loss(situation: Situation, claim: Claim): string | undefined {
    const { view, facts, record, now } = situation;
    const { last } = record;
    if (!isTenureOf(claim, view.self, last)) return `site ${last?.site}`;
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
    const { view, facts, record, wish } = situation;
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
    const { last } = record;
    if (last !== undefined && this.#isBacked && (claim.off.length > 0 || isUnbacked(last))) {
      return withClaim({ ...record, last: { ...last, basis: 'majority' } }, { ...claim, off: [] });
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
    const staysManual = claim.isManual && facts.isOutsideLease === true;
    const isManual = staysManual || facts.config?.failover === 'manual';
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

function isTenureOf({ epoch }: Claim, self: string, last: Tenure | undefined): boolean {
  return last?.epoch === epoch && holderOf(last) === self;
}

/** K12: the record of a site that finds that its log is older than what the others know of it; undefined: it is not. */
function afterRestore({ view, facts, record, answerOf }: Situation): TicketRecord | undefined {
  const { claim, last, serial } = record;
  const counted = Math.max(...view.electorate.voters.map((site) => answerOf(site)?.serial ?? 0));
  if (counted > serial) return { ...record, serial: counted + 1 };
  if (claim !== undefined || last === undefined || holderOf(last) !== view.self) return undefined;
  if (facts.isActive || facts.local !== 'revoked') return undefined;
  // Voters of feature level 12 do not say which serial they have.
  const ended = { ...last, end: { isForgotten: true } };
  return { ...record, last: ended, serial: leap(serial, view.wallMs) };
}

/** The sites that are off and count as votes (K8). */
function votingOff({ off, withMajority }: Pick<Claim, 'off' | 'withMajority'>): readonly string[] {
  return withMajority === true ? [] : off;
}

/** `votes`: whether another site votes for the claim, or would. */
function isElected(
  situation: Situation,
  claim: Pick<Claim, 'isManual' | 'off' | 'withMajority'>,
  votes: (site: string) => boolean,
): boolean {
  const given = [situation.view.self, ...votingOff(claim)];
  return isQuorum(quorumOf(situation, claim.isManual), (it) => given.includes(it) || votes(it));
}

/** A manual ticket needs every cluster. So does the first tenure: a cluster may have been granted the ticket by hand. */
function quorumOf({ view, record }: Situation, isManual: boolean): Quorum {
  const needsAll = isManual || record.last === undefined;
  return {
    electorates: electoratesOf(view),
    needsMajority: !isManual,
    clusters: needsAll ? clustersOf(view) : [],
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
  const isReady = hasNewestData(last, view.self) ? canRun : readiness.unfit === undefined;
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
