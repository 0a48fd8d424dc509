import { sortedTexts } from '../../base/order.ts';
import type { Rule } from '../../model/config.ts';
import type { TicketElsewhere, TicketStatus } from '../../model/status.ts';
import { spanText } from '../../model/text/duration.ts';
import type { Screen } from '../../screen/status-screen.ts';
import { tableLines } from '../../screen/table.ts';

export interface TicketView {
  readonly ticket: string;
  readonly state: 'granted' | 'standby' | 'revoked' | 'never granted';
  /** Wall clock, ms since 1970; undefined: it was never granted. */
  readonly sinceMs: number | undefined;
  readonly resources: readonly string[];
  /** Present if it is revoked here because the sites have decided so. */
  readonly elsewhere?: TicketElsewhere | undefined;
}

/** Every ticket that a rule names or that was granted once, by name. */
export function ticketViews(
  rules: readonly Rule[],
  known: readonly TicketStatus[],
): readonly TicketView[] {
  const named = rules.flatMap((rule) => (rule.kind === 'ticket' ? [rule] : []));
  const names = [...named.map((rule) => rule.ticket), ...known.map((item) => item.ticket)];
  return sortedTexts(new Set(names)).map((ticket): TicketView => {
    const status = known.find((item) => item.ticket === ticket);
    const resources = named
      .filter((rule) => rule.ticket === ticket)
      .flatMap((rule) => rule.resources.map(({ resource }) => resource));
    const { sinceMs, elsewhere } = status ?? {};
    return { ticket, state: stateOf(status), sinceMs, resources, ...(elsewhere && { elsewhere }) };
  });
}

function stateOf(status: TicketStatus | undefined): TicketView['state'] {
  if (status === undefined) return 'never granted';
  if (!status.granted) return 'revoked';
  return status.standby ? 'standby' : 'granted';
}

function stateText({ state, elsewhere }: TicketView): string {
  if (elsewhere === undefined) return state;
  return elsewhere.site === undefined ? 'not on this site' : `on site ${elsewhere.site}`;
}

export function ticketLines(
  tickets: readonly TicketView[],
  wallMs: number,
  { width, paint }: Pick<Screen, 'width' | 'paint'>,
): readonly string[] {
  if (tickets.length === 0) return [paint('dim', 'no rule names a ticket')];
  const rows = tickets.map((view) => {
    const { ticket, state, sinceMs, resources, elsewhere } = view;
    const isWell = state === 'granted' || elsewhere?.site !== undefined;
    return [
      ticket,
      { text: stateText(view), mood: isWell ? ('good' as const) : ('warn' as const) },
      sinceMs === undefined ? '-' : spanText(wallMs - sinceMs),
      resources.length === 0 ? '-' : resources.join(' '),
    ];
  });
  return tableLines(['TICKET', 'STATE', 'SINCE', 'NEEDED BY'], rows, width, paint);
}
