import type { ClusterConfig, PrimitiveConfig, TicketRule } from '../config.ts';
import { primitiveOf, type ResourceId } from '../ids.ts';
import { primitivesNamed } from '../rules/primitives-named.ts';
import type { RunRecord } from './run-record.ts';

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

/** Whether a run needs a ticket in its present role, also if it has left the configuration. */
export function usesTicket(
  config: ClusterConfig,
  ticket: string,
  { instance, isPromoted, former }: Pick<RunRecord, 'instance' | 'isPromoted' | 'former'>,
): boolean {
  const user =
    former?.tickets.find((it) => it.ticket === ticket) ??
    usersOf(config, ticket).get(primitiveOf(instance));
  return user !== undefined && (!user.isPromotedOnly || isPromoted === true);
}
