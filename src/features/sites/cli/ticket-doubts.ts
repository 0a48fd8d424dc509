import type { FeatureDoubts } from '../../../cli/feature-commands.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import type { StopTimes } from '../../../model/fencing/watchdog.ts';
import { usersOf } from '../../../model/runs/ticket-users.ts';
import { spanText } from '../../../model/text/duration.ts';
import { longestStop, ticketTimes } from '../model/ticket-times.ts';
import type { TicketConfig } from '../model.ts';

/** What a change of the configuration means for tickets. */
export function ticketDoubts(
  before: ClusterConfig | undefined,
  after: ClusterConfig,
  members: readonly StopTimes[] = [],
): FeatureDoubts {
  const known = new Set(before === undefined ? [] : remarksOn(before, members));
  const removed = (before?.tickets ?? [])
    .filter(({ id }) => after.tickets?.some((ticket) => ticket.id === id) !== true)
    .map(({ id }) => `ticket ${id} leaves tickets: if this site has it, its resources stop here`);
  return {
    lines: [...removed, ...remarksOn(after, members).filter((it) => !known.has(it))],
    agents: [],
  };
}

function remarksOn(config: ClusterConfig, members: readonly StopTimes[]): readonly string[] {
  return (config.tickets ?? []).flatMap((ticket) => {
    const { id, failover } = ticket;
    if (usersOf(config, id).size === 0) return [`no rule names ticket ${id}: it protects nothing`];
    return failover === 'automatic' ? [takeoverText(config, ticket, members)] : [];
  });
}

function takeoverText(
  config: ClusterConfig,
  ticket: TicketConfig,
  members: readonly StopTimes[],
): string {
  const { holdMs } = ticketTimes(config, ticket, members);
  const text = `ticket ${ticket.id}: another site takes over after ${Math.ceil(holdMs / 1000)} s`;
  const { ms, resources } = longestStop(config, ticket.id);
  if (ticket.stopWithinMs !== undefined || ms === 0) return text;
  return `${text}, because ${resources.join(' and then ')} may need ${spanText(ms)} to stop (stop-within limits that)`;
}
