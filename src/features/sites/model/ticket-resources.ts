import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import { primitivesNamed } from '../../../model/rules/primitives-named.ts';
import { usersOf } from '../../../model/runs/ticket-users.ts';
import type { TicketConfig } from '../model.ts';

/** The primitives that keep this site's copy of the data, also while another site has the ticket. */
export function dataOf(config: ClusterConfig, ticket: TicketConfig): readonly PrimitiveConfig[] {
  if (ticket.data !== undefined) return ticket.data.flatMap((id) => primitivesNamed(config, id));
  const users = [...usersOf(config, ticket.id).values()];
  return users.filter((user) => user.isPromotedOnly).map((user) => user.primitive);
}
