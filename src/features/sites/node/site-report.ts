import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { holderOf, isSameElectorate } from '../model/records.ts';
import { otherSites } from '../model.ts';
import type { SharedTicket, SiteStatus, SitesReport } from '../problems.ts';
import type { SiteState } from '../state/site-state.ts';
import { isReturnSafe } from '../state/wishes.ts';
import { sites } from '../state.ts';
import { electorateOf, ticketFacts } from './cluster-facts.ts';
import { SILENT_MS } from './site-contacts.ts';

/** The sites and their tickets as the applied log has them. */
export function sitesReport(
  state: ClusterState,
  config: ClusterConfig,
  wallMs: number,
): SitesReport {
  const { identity, trusted, contacts, electorates } = state.sections.of(sites);
  const electorate = electorateOf(config);
  const others = otherSites(config).map(({ id: site, arbiter: isArbiter }): SiteStatus => {
    const contact = contacts.get(site);
    const { sinceMs, trouble } = contact ?? {};
    if (!trusted.has(site)) return { site, isArbiter, state: 'not-joined' };
    if (contact === undefined || trouble !== undefined) {
      return { site, isArbiter, state: 'silent', sinceMs, trouble };
    }
    const theirs = contact.electorate;
    const isSame = isArbiter ? theirs === undefined : isSameElectorate(theirs, electorate);
    return { site, isArbiter, state: isSame ? 'connected' : 'differs', sinceMs };
  });
  const former = electorates.flatMap(({ clusters }) => clusters);
  return {
    self: config.name,
    fingerprint: identity?.fingerprint,
    others,
    leftOver: [...new Set(former)].filter(
      (it) => trusted.has(it) && !electorate.voters.includes(it),
    ),
    tickets: (config.tickets ?? []).map(({ id }) => sharedTicket(state, config, id, wallMs)),
  };
}

/** The sites that were confirmed to be off, and can still start the resources if they return. */
function keepOff(state: SiteState, config: ClusterConfig, ticket: string): readonly string[] {
  const { claim, last } = state.records.get(ticket) ?? {};
  if (claim?.phase !== 'holding' || last === undefined) return [];
  if (!claim.isManual) return claim.off;
  // A manual ticket needs every cluster, so one that has been silent since before the grant was confirmed.
  const wasOff = (site: string): boolean => {
    const { trouble, sinceMs = 0 } = state.contacts.get(site) ?? {};
    return trouble !== undefined && sinceMs + SILENT_MS <= last.sinceMs;
  };
  return otherSites(config).flatMap(({ id, arbiter }) => (!arbiter && wasOff(id) ? [id] : []));
}

function sharedTicket(
  state: ClusterState,
  config: ClusterConfig,
  ticket: string,
  wallMs: number,
): SharedTicket {
  const known = state.sections.of(sites);
  const { records, contacts } = known;
  const { last, claim, isUninformed } = records.get(ticket) ?? {};
  const { times, readiness, local } = ticketFacts(state, config, ticket, wallMs);
  const theirs = otherSites(config).flatMap(({ id: site }) => {
    const found = contacts.get(site)?.tickets.find((item) => item.ticket === ticket);
    return found === undefined ? [] : [{ site, ...found }];
  });
  return {
    ticket,
    failover: readiness.isManual ? 'manual' : 'automatic',
    holder: holderOf(last),
    last,
    phase: claim?.phase,
    isGranted: local !== 'revoked',
    takeoverMs: readiness.isManual ? undefined : times.holdMs,
    isUninformed,
    isReturnSafe: isReturnSafe(known, config, ticket),
    keepOff: keepOff(known, config, ticket),
    sites: [{ site: config.name, ...readiness }, ...theirs].map(({ ticket: _, ...site }) => site),
  };
}
