import type { ClusterConfig, PrimitiveConfig, TicketRule } from '../../../model/config.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { primitivesNamed } from '../../../model/primitives-named.ts';
import type { TicketConfig } from '../model.ts';

/** A primitive that needs a ticket. */
export interface TicketUser {
  readonly primitive: PrimitiveConfig;
  /** Only its promoted role does. */
  readonly isPromotedOnly: boolean;
}

export type TicketUsers = ReadonlyMap<ResourceId, TicketUser>;

/** Made once for each configuration, which never changes. */
const known = new WeakMap<ClusterConfig, Map<string, TicketUsers>>();

export function usersOf(config: ClusterConfig, ticket: string): TicketUsers {
  const byTicket = known.get(config) ?? new Map<string, TicketUsers>();
  known.set(config, byTicket);
  const users = byTicket.get(ticket) ?? findUsers(config, ticket);
  byTicket.set(ticket, users);
  return users;
}

function findUsers(config: ClusterConfig, ticket: string): TicketUsers {
  const users = new Map<ResourceId, TicketUser>();
  for (const { resources, onLoss } of rulesOf(config, ticket)) {
    for (const { resource, role } of resources) {
      for (const primitive of primitivesNamed(config, resource)) {
        const isWhole = users.get(primitive.id)?.isPromotedOnly === false;
        const isPromotedOnly = role === 'promoted' && onLoss !== 'stop' && !isWhole;
        users.set(primitive.id, { primitive, isPromotedOnly });
      }
    }
  }
  return users;
}

export function rulesOf({ rules }: ClusterConfig, ticket: string): readonly TicketRule[] {
  return rules.flatMap((rule) => (rule.kind === 'ticket' && rule.ticket === ticket ? [rule] : []));
}

/** The primitives that keep this site's copy of the data, also while another site has the ticket. */
export function dataOf(config: ClusterConfig, ticket: TicketConfig): readonly PrimitiveConfig[] {
  if (ticket.data !== undefined) return ticket.data.flatMap((id) => primitivesNamed(config, id));
  const users = [...usersOf(config, ticket.id).values()];
  return users.filter((user) => user.isPromotedOnly).map((user) => user.primitive);
}
