import { didYouMean } from '../../base/nearest-word.ts';
import { sortedEntries } from '../../base/order.ts';
import { applied, type Outcome, unchanged } from '../../model/outcome.ts';
import type { TicketElsewhere, TicketStatus } from '../../model/status.ts';
import type { Section, SectionEntry } from '../section.ts';
import { type SectionWrite, type WriteAround, writeRequest } from '../section-request.ts';

/** The tickets by name: all that were ever granted or revoked. */
type Tickets = Map<string, TicketStatus>;

/** The log entry that grants a ticket to this cluster, or takes it back. */
interface SetTicket {
  readonly kind: 'ticket';
  readonly ticket: string;
  readonly granted: boolean;
  readonly standby: boolean;
  readonly elsewhere?: TicketElsewhere | undefined;
  readonly by: string;
}

const states = ['granted', 'standby', 'revoked'] as const;

/** The tickets of this cluster: rights to run resources that only one of several sites may run. */
export const tickets: Section<Tickets, SetTicket, readonly [string, TicketStatus]> = {
  name: 'tickets',
  level: 1,
  requests: {
    ticket: writeRequest({
      route: 'POST /v1/tickets/{ticket}',
      role: 'operate',
      args: { ticket: { nameOf: 'ticket' }, state: { choice: states } },
      text: ({ ticket, state }) => `ticket ${ticket}: ${state}`,
      write: set,
    }),
  },
  released: { kinds: ['ticket'], key: 'tickets', isForScheduler: true },

  empty: () => new Map(),
  apply,
  save: (state) => sortedEntries(state),
  load(state, items): void {
    for (const [name, ticket] of items) state.set(name, ticket);
  },
};

/** Sets only a ticket that a rule names, or that was set before: a mistyped one would silently do nothing. */
function set(
  state: Tickets,
  { ticket, state: wanted }: { readonly ticket: string; readonly state: (typeof states)[number] },
  { config, by }: Pick<WriteAround<unknown>, 'config' | 'by'>,
): SectionWrite<SetTicket> {
  const named = config.rules.flatMap((rule) => (rule.kind === 'ticket' ? [rule.ticket] : []));
  if (!named.includes(ticket) && !state.has(ticket)) {
    const hint = didYouMean(ticket, named) ?? 'see "holdfast rule list"';
    return { kind: 'refuse', code: 'not-found', message: `no rule names a ticket ${ticket}`, hint };
  }
  const granted = wanted !== 'revoked';
  const isShared = config.tickets?.some(({ id }) => id === ticket) === true;
  if (isShared && !(granted && state.get(ticket)?.granted === true)) {
    const message = `the sites decide together which of them has ticket ${ticket}`;
    return { kind: 'refuse', code: 'conflict', message, hint: 'holdfast site status' };
  }
  const standby = wanted === 'standby';
  return { kind: 'append', command: { kind: 'ticket', ticket, granted, standby, by } };
}

function apply(
  state: Tickets,
  { ticket, granted, standby, elsewhere, by }: SetTicket,
  { atMs, record }: SectionEntry,
): Outcome {
  const before = state.get(ticket);
  const isSame = before?.granted === granted && before.standby === standby;
  const isNote = elsewhere !== undefined || before?.elsewhere !== undefined;
  if (isSame && !isNote) return unchanged;
  const sinceMs = isSame ? before.sinceMs : atMs;
  state.set(ticket, { ticket, granted, standby, sinceMs, ...(elsewhere && { elsewhere }) });
  // A change of the other site is no event of this cluster.
  if (isSame || elsewhere !== undefined) return applied;
  const kind = granted ? (standby ? 'ticket-standby' : 'ticket-granted') : 'ticket-revoked';
  record({ kind, ticket, by });
  return applied;
}
