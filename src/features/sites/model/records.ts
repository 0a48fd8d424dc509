/*
 * What a site or an arbiter keeps on disk. The rules K1 to K12 that these records serve are in docs/dev/model/tickets.md.
 */

/** A time for which one site has, or had, a ticket. Every site passes on the newest one that it knows. */
export interface Tenure {
  /** Higher than that of every earlier tenure. */
  readonly epoch: number;
  readonly site: string;
  /** Wall clock of that site, for display. */
  readonly sinceMs: number;
  /** Present if it began without a majority (K8). confirmation: the site still needs none. majority: now it does. */
  readonly basis?: 'confirmation' | 'majority' | undefined;
  /** Present once the site has stopped everything and given the ticket up. */
  readonly end?: TenureEnd | undefined;
}

export interface TenureEnd {
  /** The site that should get the ticket. */
  readonly next?: string | undefined;
  /** No site takes the ticket until a person grants it. */
  readonly isRevoked?: boolean | undefined;
  /** The site has lost its log, or has an old one: its data may not be that of this tenure (K12). */
  readonly isForgotten?: boolean | undefined;
}

/**
 * claiming: it asks for votes. holding: resources may run. stopping: they stop in order, and the lease is renewed until
 * they have. lapsed: they must stop, because the lease has ended or another site has the ticket.
 */
export type ClaimPhase = 'claiming' | 'holding' | 'stopping' | 'lapsed';

/** The hold of this site on a ticket. While it has one, it votes for no other site (K2). */
export interface Claim {
  readonly epoch: number;
  readonly phase: ClaimPhase;
  /** It asks for votes that never expire. */
  readonly isManual: boolean;
  /** Resources run only with a lease. Differs from `!isManual` until the votes that never expire have arrived. */
  readonly isLeased: boolean;
  /** Sites of which a person has confirmed that they are off: they count as votes (K8). */
  readonly off: readonly string[];
  /** As in the wish. */
  readonly withMajority?: boolean | undefined;
  /** Who or what caused this phase, for the history. */
  readonly by: string;
  readonly end?: TenureEnd | undefined;
}

/** The site for which a voter has voted last. */
export interface Vote {
  /** Empty: the voter is new, and an earlier one of its name may have voted for any site (K7). */
  readonly site: string;
  /** The newest `serial` of that site. */
  readonly serial: number;
  /** The longest time that it has promised with one answer, in ms. */
  readonly holdMs: number;
}

export interface TicketRecord {
  readonly ticket: string;
  /** The highest epoch that was claimed or voted for here. */
  readonly epoch: number;
  /** Grows with each change of `claim`, so that voters recognise late messages (K4). */
  readonly serial: number;
  readonly claim?: Claim | undefined;
  readonly vote?: Vote | undefined;
  readonly last?: Tenure | undefined;
  /** When this site gave the ticket away because its resources did not run; wall clock. */
  readonly gaveUpMs?: number | undefined;
  /** The site takes the ticket only after every cluster has answered (K10). For display and advice. */
  readonly isUninformed?: boolean | undefined;
}

/** What a person has asked for. It is void after `WISH_MS`. */
export interface TicketWish {
  readonly ticket: string;
  readonly action: 'grant' | 'move' | 'revoke';
  /** The tenure that the person saw; 0: none. */
  readonly epoch: number;
  readonly to?: string | undefined;
  readonly off: readonly string[];
  /** The sites in `off` are no votes, and only free the votes that they had. So they may return at any time (K8). */
  readonly withMajority?: boolean | undefined;
  /** Also to a site that is not fit. */
  readonly isForced: boolean;
  readonly by: string;
  readonly atMs: number;
}

export const WISH_MS = 20_000;

/** The sites that vote, and those of them that are clusters. Both are sorted. */
export interface Electorate {
  readonly voters: readonly string[];
  readonly clusters: readonly string[];
}

/** Whether a site could take a ticket over. */
export interface Readiness {
  readonly ticket: string;
  readonly isManual: boolean;
  /** Why it could not; undefined: it could. */
  readonly unfit?: string | undefined;
  /** How far its copy of the data may be behind while it is fit, as configured: `16MB`. */
  readonly lag?: string | undefined;
  /** How long the others wait after its loss, in ms; undefined below feature level 13. */
  readonly holdMs?: number | undefined;
  /** It has the ticket, and the resources run. */
  readonly isRunning: boolean;
}

/** What the leader last noted of another site. It goes into the log only when it changes. */
export interface Contact {
  readonly site: string;
  /** Why it does not answer; undefined: it does. */
  readonly trouble?: string | undefined;
  /** Since when it answers, or when it answered last; undefined: never. Wall clock. */
  readonly sinceMs?: number | undefined;
  /** Its `sites:`; undefined for an arbiter. */
  readonly electorate?: Electorate | undefined;
  readonly tickets: readonly Readiness[];
}

export function emptyRecord(ticket: string): TicketRecord {
  return { ticket, epoch: 0, serial: 0 };
}

/** The later of two tenures. All sites choose the same one. */
export function laterTenure(a: Tenure | undefined, b: Tenure | undefined): Tenure | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  if (a.epoch !== b.epoch) return a.epoch > b.epoch ? a : b;
  if (a.site !== b.site) return a.site < b.site ? a : b;
  return progressOf(b) > progressOf(a) ? b : a;
}

/** A site of feature level 12 passes a tenure on without its basis, so that is the earliest form. */
function progressOf({ basis, end }: Tenure): number {
  if (end !== undefined) return 3;
  return [undefined, 'confirmation', 'majority'].indexOf(basis);
}

/** No copy of the data is newer than that of the last holder, unless that site was restored or set up again. */
export function hasNewestData(last: Tenure, site: string): boolean {
  return last.site === site && last.end?.isForgotten !== true;
}

/** The site of this tenure runs the resources whether or not it reaches a majority. */
export function isUnbacked(last: Tenure | undefined): boolean {
  return last?.basis === 'confirmation' && last.end === undefined;
}

/** More than the steps that a counter makes unnoticed. */
const LEAP = 1_000_000;

/** K11: a number above all that a counter may have reached elsewhere. Of two leaps the later one is higher, if the clocks are right. */
export function leap(known: number, wallMs: number): number {
  return Math.max(known + LEAP, Math.round(wallMs));
}

/** The site that has the ticket, as far as is known. */
export function holderOf(last: Tenure | undefined): string | undefined {
  return last?.end === undefined ? last?.site : undefined;
}

export function isSameElectorate(a: Electorate | undefined, b: Electorate | undefined): boolean {
  if (a === b) return true;
  return String(a?.voters) === String(b?.voters) && String(a?.clusters) === String(b?.clusters);
}

/** The `unfit` of a site that starts and stops nothing. Its resources may run although `isRunning` is false. */
export const IN_MAINTENANCE = 'the cluster is in maintenance';
