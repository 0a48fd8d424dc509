import { spanText } from '../../../model/text/duration.ts';
import { safeText } from '../../../screen/safe-text.ts';
import type { Screen } from '../../../screen/status-screen.ts';
import { type Row, tableLines } from '../../../screen/table.ts';
import { IN_MAINTENANCE } from '../model/records.ts';
import { isSilent, type SharedTicket, type SiteStatus, type SitesReport } from '../problems.ts';

/** The screen of `holdfast site status`. */
export function siteLines(
  report: SitesReport,
  wallMs: number,
  { width, paint }: Pick<Screen, 'width' | 'paint'>,
): readonly string[] {
  const { self, others, tickets } = report;
  const since = (ms: number | undefined): string => (ms ? spanText(wallMs - ms) : '-');
  const sites = others.map((it): Row => {
    const state = { text: stateWords[it.state], mood: moodOf(it.state === 'connected') };
    return [it.site, it.isArbiter ? 'arbiter' : 'cluster', state, since(it.sinceMs)];
  });
  const own = [self, 'cluster', 'this site', '-'];
  const held = tickets.flatMap((ticket) =>
    ticket.sites.map(({ site }, i): Row => {
      const state = ticketState(ticket, site, report);
      const isHolder = site === ticket.holder;
      const name = i === 0 ? [ticket.ticket, failoverText(ticket)] : ['', ''];
      return [...name, site, safeText(state), isHolder ? since(ticket.last?.sinceMs) : '-'];
    }),
  );
  const head = ['TICKET', 'FAILOVER', 'SITE', 'STATE', 'SINCE'];
  const notes = others.flatMap((site) => noteOn(site, self) ?? []);
  return [
    ...tableLines(['SITE', 'KIND', 'STATE', 'SINCE'], [own, ...sites], width, paint),
    ...(held.length === 0 ? [] : ['', ...tableLines(head, held, width, paint)]),
    ...(notes.length === 0 ? [] : ['', ...notes]),
  ];
}

const stateWords: Readonly<Record<SiteStatus['state'], string>> = {
  'not-joined': 'not joined',
  silent: 'silent',
  differs: 'has other sites:',
  connected: 'connected',
};

function moodOf(isGood: boolean): 'good' | 'warn' {
  return isGood ? 'good' : 'warn';
}

function failoverText({ takeoverMs }: SharedTicket): string {
  return takeoverMs === undefined ? 'manual' : `after ${Math.ceil(takeoverMs / 1000)} s`;
}

function ticketState(ticket: SharedTicket, site: string, report: SitesReport): string {
  const { holder, phase } = ticket;
  const known = ticket.sites.find((item) => item.site === site);
  if (isSilent(site, report)) return site === holder ? 'had it last' : 'unknown';
  if (site === report.self && phase === 'lapsed') return 'has lost it, stopping';
  if (site === report.self && phase === 'stopping') return 'has it, stopping';
  if (site !== holder) return dataText(ticket, site);
  if (known?.isRunning) return 'has it, running';
  return known?.unfit === IN_MAINTENANCE ? 'has it, in maintenance' : 'has it, not running';
}

/** Whether a site is fit, and how much data it may lack. */
export function dataText({ sites }: SharedTicket, site: string): string {
  const { unfit, lag } = sites.find((item) => item.site === site) ?? {};
  if (unfit !== undefined) return `not fit: ${unfit}`;
  return lag === undefined ? 'fit' : `fit, at most ${lag} behind`;
}

function noteOn(status: SiteStatus, self: string): string | undefined {
  const { site, state, trouble } = status;
  if (state === 'not-joined') return `to join ${site}, ${joinAdvice(status, self)}`;
  return trouble === undefined ? undefined : `${site}: ${safeText(trouble)}`;
}

/** The commands that join two sites. */
function joinAdvice({ site, isArbiter }: SiteStatus, self: string): string {
  const token = `holdfast ${isArbiter ? 'arbiter' : 'site'} token ${self}`;
  return `on ${site}: ${token}; then here: holdfast site join ${site} TOKEN`;
}
