import { setTimeout as sleep } from 'node:timers/promises';
import { didYouMean } from '../../../base/nearest-word.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { spanText } from '../../../model/text/duration.ts';
import { WISH_MS } from '../model/records.ts';
import type { SharedTicket, SitesReport } from '../problems.ts';

const POLL_MS = 100;
const STATUS = 'holdfast site status';
/** The time of a move without `--wait`. */
export const MOVE_MS = 300_000;

export async function sitesOf(client: ControlClient): Promise<SitesReport> {
  const { otherSites } = await client.status();
  if (otherSites !== undefined) return otherSites;
  throw new UserError('not-found', 'this cluster has no sites:', 'holdfast config edit');
}

export function ticketIn({ tickets }: SitesReport, name: string): SharedTicket {
  const found = tickets.find(({ ticket }) => ticket === name);
  if (found !== undefined) return found;
  const known = tickets.map(({ ticket }) => ticket);
  throw new UserError('not-found', `${name} is not in tickets:`, didYouMean(name, known) ?? STATUS);
}

/** Waits until a ticket is in a state. `what` says what has not happened then. */
export async function untilTicket(
  client: ControlClient,
  name: string,
  holds: (ticket: SharedTicket) => boolean,
  { what, waitMs }: { readonly what: string; readonly waitMs: number },
): Promise<SharedTicket> {
  const endsAt = performance.now() + waitMs;
  for (;;) {
    const ticket = ticketIn(await sitesOf(client), name);
    if (holds(ticket)) return ticket;
    if (performance.now() > endsAt) {
      throw new UserError('timeout', `${what} within ${spanText(waitMs)}`, STATUS);
    }
    await sleep(POLL_MS);
  }
}

/** The times are counted from the request, in ms. */
export interface Move {
  readonly ticket: string;
  readonly from: string | undefined;
  readonly to: string;
  readonly changed: boolean;
  /** The resources had stopped, and the other site had the ticket. */
  readonly grantedMs: number;
  readonly runningMs: number;
}

/** Moves a ticket, and waits until its resources run on the other site. */
export async function moveTicket(
  client: ControlClient,
  asked: { readonly ticket: string; readonly to: string; readonly force: boolean },
  waitMs: number,
): Promise<Move> {
  const { ticket, to, force } = asked;
  const report = await sitesOf(client);
  const { holder: from, sites, last } = ticketIn(report, ticket);
  // Of other sites, the leader checks that.
  const unfit = to === report.self && to !== from && !force ? sites[0]?.unfit : undefined;
  if (unfit !== undefined) {
    throw new UserError('unsafe', `${to} is not fit: ${unfit}`, 'to move it anyway, add --force');
  }
  const began = performance.now();
  const elapsed = (): number => Math.round(performance.now() - began);
  const { changed } = await client.changeSection('sites', 'move', asked);
  if (!changed) return { ticket, from, to, changed, grantedMs: 0, runningMs: 0 };
  const hasBegun = (it: SharedTicket): boolean =>
    it.holder !== from || it.sites.some(({ site, isRunning }) => site === from && !isRunning);
  const beginning = { what: `${from} has not begun to stop`, waitMs: Math.min(waitMs, WISH_MS) };
  await untilTicket(client, ticket, hasBegun, beginning);
  const isTaken = (it: SharedTicket): boolean => it.last?.epoch !== last?.epoch;
  const taking = { what: `${from} has not passed the ticket to ${to}`, waitMs };
  const { last: now } = await untilTicket(client, ticket, isTaken, taking);
  if (now?.site !== to) {
    throw new UserError('conflict', `${now?.site} has taken ticket ${ticket}, not ${to}`, STATUS);
  }
  const grantedMs = elapsed();
  const runs = (it: SharedTicket): boolean => it.sites.some((at) => at.site === to && at.isRunning);
  const starting = { what: `${to} has the ticket, and has not started its resources`, waitMs };
  await untilTicket(client, ticket, runs, starting);
  return { ticket, from, to, changed, grantedMs, runningMs: elapsed() };
}

export function moveText({ ticket, from, to, changed, grantedMs, runningMs }: Move): string {
  if (!changed) return `unchanged: ${to} has ticket ${ticket}`;
  return `ticket ${ticket} moved from ${from} to ${to} in ${spanText(grantedMs)}; its resources ran after ${spanText(runningMs)}`;
}
