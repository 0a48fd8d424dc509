import type { NodeId } from '../../../model/ids.ts';
import { PortProtocol } from '../../../model/port-protocol.ts';
import { itemsIn } from '../../../model/readiness/lacks.ts';
import type { MemberStatus } from '../../../model/status.ts';
import type { CoordinationConfig } from '../model.ts';

/** A server publishes the addresses at which it listens for clients, and the servers that it cannot connect to. */
export type ClientPortItem = { readonly listens: string } | { readonly closed: NodeId };

export const clientPortAttribute = 'coordination-ports';

/** The watch follows the applied state by itself, so there are no calls. */
export const clientPortProtocol: PortProtocol<
  never,
  { readonly items: readonly ClientPortItem[] }
> = new PortProtocol('coordination-ports');

type Publisher = Pick<MemberStatus, 'node' | 'attributes'>;

/** With TLS, the plain port is often closed on purpose. */
export function watchedPort({ port, tls }: CoordinationConfig): number {
  return tls?.port ?? port;
}

export function clientAddressesOf(server: Publisher): readonly string[] {
  return itemsOf(server).flatMap(({ listens }) => (typeof listens === 'string' ? listens : []));
}

/** The fault may be that of the node that asks, so a port counts as closed only if all other servers say so. */
export function isClosedToAll(node: NodeId, serving: readonly Publisher[]): boolean {
  const others = serving.filter((it) => it.node !== node);
  return (
    others.length > 0 && others.every((it) => itemsOf(it).some(({ closed }) => closed === node))
  );
}

function itemsOf({ attributes }: Publisher): readonly { listens?: unknown; closed?: unknown }[] {
  return itemsIn(attributes?.[clientPortAttribute]);
}
