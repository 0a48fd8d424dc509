import { didYouMean } from '../../../base/nearest-word.ts';
import { type ClusterConfig, FOREVER_MS } from '../../../model/config.ts';
import { spanText } from '../../../model/text/duration.ts';
import type { SectionWrite } from '../../../sections/section-request.ts';
import { type Contact, holderOf, isUnbacked, type TicketWish } from '../model/records.ts';
import { otherSites, type SiteConfig, type TicketConfig } from '../model.ts';
import type { SiteCommand, SiteState } from './site-state.ts';

type Write = SectionWrite<SiteCommand>;
type Refusal = Extract<Write, { kind: 'refuse' }>;
type Asked = Omit<TicketWish, 'epoch'>;

export function refusal(code: Refusal['code'], message: string, hint?: string): Refusal {
  return { kind: 'refuse', code, message, ...(hint !== undefined && { hint }) };
}

export function unknownName(what: string, name: string, known: readonly string[]): Refusal {
  const hint = didYouMean(name, known) ?? 'holdfast site status';
  return refusal('not-found', `there is no ${what} ${name}`, hint);
}

/** Takes what a person asks for into the log, or says why it would not work. Safety does not depend on these checks. */
export function wishWrite(state: SiteState, config: ClusterConfig, asked: Asked): Write {
  const { tickets = [] } = config;
  const ticket = tickets.find(({ id }) => id === asked.ticket);
  const names = tickets.map(({ id }) => id);
  if (ticket === undefined) return unknownName('entry in tickets: for', asked.ticket, names);
  const last = state.records.get(ticket.id)?.last;
  const objection = checks[asked.action]({ state, config, ticket, asked, holder: holderOf(last) });
  const withMajority =
    (asked.off.length > 0 && isReturnSafe(state, config, ticket.id)) || undefined;
  const wish = { ...asked, epoch: last?.epoch ?? 0, withMajority };
  return objection ?? { kind: 'append', command: { kind: 'wish', wish } };
}

/** Whether a site may return at any time after a confirmation that it is off, because a majority takes part in that (K8). */
export function isReturnSafe(state: SiteState, config: ClusterConfig, ticket: string): boolean {
  const { last, vote } = state.records.get(ticket) ?? {};
  const reported = [...state.contacts.values()].flatMap(({ tickets }) => tickets);
  const isManualElsewhere =
    (vote?.holdMs ?? 0) >= FOREVER_MS || reported.some((it) => it.ticket === ticket && it.isManual);
  if (isManualElsewhere || isUnbacked(last) || state.electorates.length !== 1) return false;
  return !needsEveryCluster(state, config, ticket);
}

function needsEveryCluster(state: SiteState, config: ClusterConfig, ticket: string): boolean {
  const { last, isUninformed = false } = state.records.get(ticket) ?? {};
  const isManual = config.tickets?.find(({ id }) => id === ticket)?.failover !== 'automatic';
  const hasMajority = 2 * silentSites(state, config).length < (config.sites?.length ?? 0);
  return isManual || last === undefined || isUninformed || !hasMajority;
}

function silentSites(state: SiteState, config: ClusterConfig): readonly SiteConfig[] {
  return otherSites(config).filter(({ id }) => !isHeard(state.contacts.get(id)));
}

interface Case {
  readonly state: SiteState;
  readonly config: ClusterConfig;
  readonly ticket: TicketConfig;
  readonly asked: Asked;
  readonly holder: string | undefined;
}

const checks: Readonly<Record<Asked['action'], (given: Case) => Write | undefined>> = {
  grant: checkGrant,
  move: checkMove,
  revoke: checkRevoke,
};

function checkRevoke({ state, config, ticket: { id }, holder }: Case): Write | undefined {
  const last = state.records.get(id)?.last;
  if (last === undefined || holder === config.name) return undefined;
  if (last.end?.isRevoked === true) return { kind: 'unchanged' };
  return holder === undefined
    ? refusal('conflict', `no site has ticket ${id}`, 'holdfast site status')
    : refusal('conflict', `${holder} has ticket ${id}`, `revoke it on ${holder}`);
}

function checkGrant(given: Case): Write | undefined {
  const { state, config, ticket, asked, holder } = given;
  const others = otherSites(config).map(({ id }) => id);
  if (holder === config.name) return { kind: 'unchanged' };
  for (const site of asked.off) {
    if (!others.includes(site)) return unknownName('other site', site, others);
    if (isHeard(state.contacts.get(site))) {
      const hint = `holdfast ticket move ${ticket.id} ${config.name}`;
      return refusal('unsafe', `${site} is not off: it answers`, hint);
    }
  }
  if (holder !== undefined && isHeard(state.contacts.get(holder))) {
    const hint = `holdfast ticket move ${ticket.id} ${config.name}`;
    return refusal('conflict', `${holder} has ticket ${ticket.id}`, hint);
  }
  const silent = neededButSilent(given).filter((site) => !asked.off.includes(site));
  if (silent.length > 0) {
    const flags = [...asked.off, ...silent].map((site) => `--is-off ${site}`).join(' ');
    const reasons = silent.map((site) => silenceText(state, site, asked.atMs)).join('; ');
    const hint = `if you have checked that it is off: holdfast ticket grant ${ticket.id} ${flags}`;
    return refusal('unsafe', `${reasons}. It may be running the resources of ${ticket.id}`, hint);
  }
  if (state.electorates.length > 0) return undefined;
  const message = 'the clusters have not confirmed yet that they have the same sites:';
  return refusal('conflict', message, 'holdfast site status');
}

/** The sites that do not answer, and without which this one cannot get the ticket now. */
function neededButSilent({ state, config, ticket, holder }: Case): readonly string[] {
  const needsAll = needsEveryCluster(state, config, ticket.id);
  return silentSites(state, config)
    .filter(({ id, arbiter }) => (needsAll ? !arbiter : id === holder))
    .map(({ id }) => id);
}

function checkMove(given: Case): Write | undefined {
  const { state, config, ticket, asked, holder } = given;
  const { to = '', isForced, atMs } = asked;
  const clusters = (config.sites ?? []).filter(({ arbiter }) => !arbiter).map(({ id }) => id);
  if (!clusters.includes(to)) return unknownName('cluster in sites: with the name', to, clusters);
  if (holder === to) return { kind: 'unchanged' };
  if (holder === undefined) {
    const hint = `on ${to}: holdfast ticket grant ${ticket.id}`;
    return refusal('conflict', `no site has ticket ${ticket.id}`, hint);
  }
  const silent = [holder, to, ...neededButSilent(given)].find(
    (site) => site !== config.name && !isHeard(state.contacts.get(site)),
  );
  if (silent !== undefined) {
    const grant = `if ${holder} is off, on ${to}: holdfast ticket grant ${ticket.id} --is-off ${holder}`;
    const hint = silent === holder ? grant : 'holdfast site status';
    return refusal('conflict', silenceText(state, silent, atMs), hint);
  }
  if (to === config.name) return undefined;
  const readiness = state.contacts.get(to)?.tickets.find((item) => item.ticket === ticket.id);
  if (readiness === undefined) {
    return refusal('conflict', `${to} has no ticket ${ticket.id}`, `add it to tickets: on ${to}`);
  }
  return readiness.unfit === undefined || isForced ? undefined : unfitRefusal(to, readiness.unfit);
}

function unfitRefusal(site: string, unfit: string): Refusal {
  return refusal('unsafe', `${site} is not fit: ${unfit}`, 'to move it anyway, add --force');
}

function isHeard(contact: Contact | undefined): boolean {
  return contact !== undefined && contact.trouble === undefined;
}

function silenceText(state: SiteState, site: string, wallMs: number): string {
  const sinceMs = state.contacts.get(site)?.sinceMs;
  if (sinceMs === undefined) return `${site} has never answered`;
  return `${site} does not answer, the last contact was ${spanText(wallMs - sinceMs)} ago`;
}
