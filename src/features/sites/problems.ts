import type { FeatureStatus } from '../../api/feature-status.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { spanText } from '../../model/text/duration.ts';
import {
  type ClaimPhase,
  hasNewestData,
  isUnbacked,
  type Readiness,
  type Tenure,
} from './model/records.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** Undefined: the configuration has no `sites:`. */
    readonly otherSites?: SitesReport;
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly sites: SiteProblemCode;
  }
}

type SiteProblemCode =
  | 'site-not-joined'
  | 'site-silent'
  | 'sites-differ'
  | 'site-unfit'
  | 'ticket-unbacked'
  | 'ticket-unheld';

export interface SitesReport {
  readonly self: string;
  /** Of the certificate of this site; undefined for a moment after `sites:` was added. */
  readonly fingerprint: string | undefined;
  readonly others: readonly SiteStatus[];
  /** Clusters that were taken out of `sites:`, and whose votes still count. */
  readonly leftOver: readonly string[];
  readonly tickets: readonly SharedTicket[];
}

export interface SiteStatus {
  readonly site: string;
  readonly isArbiter: boolean;
  /** differs: it answers, and has other `sites:`. */
  readonly state: 'not-joined' | 'silent' | 'differs' | 'connected';
  /** Since when it answers, or when it answered last; undefined: never. Wall clock. */
  readonly sinceMs?: number | undefined;
  readonly trouble?: string | undefined;
}

export interface SharedTicket {
  readonly ticket: string;
  readonly failover: 'manual' | 'automatic';
  /** As far as this site knows: a silent one may have lost it. */
  readonly holder: string | undefined;
  readonly last: Tenure | undefined;
  /** Of the claim of this site. */
  readonly phase: ClaimPhase | undefined;
  /** The scheduler of this cluster has it. */
  readonly isGranted: boolean;
  /** For how long the others wait after the loss of this site, in ms. */
  readonly takeoverMs: number | undefined;
  /** This site takes the ticket only after every cluster has answered, or is confirmed to be off. */
  readonly isUninformed?: boolean | undefined;
  /** A site may return at any time after `--is-off`. Otherwise it must reach this one before it starts anything. */
  readonly isReturnSafe?: boolean | undefined;
  /** The sites that a person has confirmed to be off, and that may not know yet that this site has the ticket. */
  readonly keepOff?: readonly string[] | undefined;
  /** The clusters that know the ticket, as they last reported. */
  readonly sites: readonly (Omit<Readiness, 'ticket'> & { readonly site: string })[];
}

const STATUS = 'holdfast site status';

export const featureStatus: FeatureStatus<SiteProblemCode> = {
  problems: ({ otherSites: report, wallMs }) =>
    report === undefined
      ? []
      : [
          ...report.tickets.flatMap((ticket) => ticketProblems(ticket, report)),
          ...report.others.flatMap((site) => siteProblem(site, report.self, wallMs) ?? []),
          ...report.leftOver.map(leftOverProblem),
        ],
  meanings: {
    'site-not-joined': 'a site is in `sites:`, and this cluster does not know its certificate yet.',
    'site-silent': 'another site or an arbiter does not answer.',
    'sites-differ': 'the clusters do not have the same `sites:` and `tickets:`.',
    'site-unfit': 'no other site could take an automatic ticket over.',
    'ticket-unbacked':
      'this site took a ticket with `--is-off`, and the site that was off may start the resources too if it returns without a line to this one.',
    'ticket-unheld': 'no site that answers has a ticket, so its resources may run nowhere.',
  },
  line: ({ otherSites: report }) =>
    report === undefined || report.tickets.length === 0
      ? undefined
      : `tickets: ${report.tickets.map((it) => `${it.ticket} ${placeText(it, report)}`).join(', ')}`,
  names: { argument: 'site', inConfig: ({ sites = [] }) => sites.map(({ id }) => id) },
};

function placeText({ holder, phase }: SharedTicket, report: SitesReport): string {
  if (holder === undefined || phase === 'lapsed') return 'on no site';
  return isSilent(holder, report) ? `last on ${holder}` : `on ${holder}`;
}

export function isSilent(site: string | undefined, { others }: SitesReport): boolean {
  return others.some((it) => it.site === site && ['silent', 'not-joined'].includes(it.state));
}

function siteProblem(status: SiteStatus, self: string, wallMs: number): StatusProblem | undefined {
  const { site, state, sinceMs, trouble } = status;
  switch (state) {
    case 'not-joined':
      return problem('warning', 'site-not-joined', site, `site ${site} has not joined`, STATUS);
    case 'silent': {
      const since = sinceMs === undefined ? 'yet' : `for ${spanText(wallMs - sinceMs)}`;
      const why = trouble === undefined ? '' : ` (${trouble})`;
      const text = `site ${site} has not answered ${since}${why}`;
      return problem('warning', 'site-silent', site, text, STATUS);
    }
    case 'differs': {
      const text = `${site} and ${self} have different entries under "sites:" in their configurations`;
      return problem('warning', 'sites-differ', site, text, 'holdfast config edit');
    }
    case 'connected':
      return undefined;
  }
}

function leftOverProblem(site: string): StatusProblem {
  const text = `${site} was removed from "sites:", but its vote still counts until you confirm that it can no longer take a ticket`;
  return problem('warning', 'sites-differ', site, text, `holdfast site remove ${site}`);
}

function ticketProblems(shared: SharedTicket, report: SitesReport): readonly StatusProblem[] {
  const { ticket, failover, holder, sites } = shared;
  const heard = report.others.filter((it) => !it.isArbiter && !isSilent(it.site, report));
  const differing = heard.filter(
    ({ site }) => sites.find((it) => it.site === site)?.isManual !== (failover === 'manual'),
  );
  const problems = differing.map(({ site }) => {
    const text = `the configuration of ${site} does not have ticket ${ticket} with "failover: ${failover}"`;
    return problem('warning', 'sites-differ', site, text, 'holdfast config edit');
  });
  const unheld = unheldProblem(shared, report) ?? unbackedProblem(shared, report);
  if (unheld !== undefined) return [unheld, ...problems];
  const spare = sites.filter(({ site }) => site !== holder && !isSilent(site, report));
  const [first] = spare;
  if (failover === 'manual' || first === undefined) return problems;
  if (spare.some(({ unfit }) => unfit === undefined)) return problems;
  const text = `${first.site} would not take ticket ${ticket} over: ${first.unfit}`;
  return [problem('warning', 'site-unfit', ticket, text, STATUS), ...problems];
}

function unbackedProblem(
  { ticket, keepOff = [] }: SharedTicket,
  { self }: SitesReport,
): StatusProblem | undefined {
  if (keepOff.length === 0) return undefined;
  const text = `ticket ${ticket} was taken with --is-off: ${keepOffText(keepOff, self)}`;
  return problem('warning', 'ticket-unbacked', ticket, text, STATUS);
}

/** The warning about a confirmation after which the sites cannot prevent a split brain. */
export function keepOffText(off: readonly string[], self: string): string {
  return `keep ${off.join(' and ')} off until the network connection to ${self} works, or both sites may run the resources`;
}

function unheldProblem(shared: SharedTicket, report: SitesReport): StatusProblem | undefined {
  const { ticket, failover, holder, last, phase, sites } = shared;
  const unheld = (text: string, next: string): StatusProblem =>
    problem('critical', 'ticket-unheld', ticket, `ticket ${ticket} ${text}`, next);
  const grant = `holdfast ticket grant ${ticket}`;
  if (phase === 'lapsed') return unheld('is lost: its resources are stopping here', STATUS);
  if (holder !== undefined && !isSilent(holder, report)) return undefined;
  if (last === undefined) return { ...unheld('is on no site yet', grant), severity: 'warning' };
  if (last.end?.isRevoked === true) return { ...unheld('is revoked', grant), severity: 'note' };
  const state = holder === undefined ? 'is on no site' : `was on ${holder}, which does not answer`;
  if (failover === 'manual') return unheld(state, grant);
  const silent = report.others.filter(({ site }) => isSilent(site, report));
  if (2 * silent.length > report.others.length) {
    return unheld(`${state}; this site reaches no majority, and another one may have it`, STATUS);
  }
  const clusters = silent.filter(({ isArbiter }) => !isArbiter).map(({ site }) => site);
  if (clusters.length > 0 && (shared.isUninformed === true || isUnbacked(last))) {
    const why = isUnbacked(last)
      ? `${last.site} took it with --is-off, and may still run it`
      : `the sites that answer now have all been down, and ${clusters.join(' or ')} may have taken it meanwhile`;
    return unheld(`${state}; this site does not take it by itself: ${why}`, grant);
  }
  const unfit = hasNewestData(last, report.self) ? undefined : sites[0]?.unfit;
  if (unfit !== undefined) return unheld(`${state}; this site does not take it: ${unfit}`, grant);
  return unheld(`${state}; a site takes it as soon as that is safe`, STATUS);
}
