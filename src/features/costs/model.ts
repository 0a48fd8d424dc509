import type { ResourceId } from '../../model/ids.ts';
import { PortProtocol } from '../../model/port-protocol.ts';

/** What a port has seen of a resource on this node. */
export type CostSign = { readonly resource: ResourceId } & (
  | { readonly kind: 'large' }
  /** The result of a health check, or of a search for its listening sockets. */
  | { readonly kind: 'silent' | 'answers'; readonly isOverloaded: boolean }
);

/** The ports of `health` and `exposed` give these answers too. There are no calls. */
export const costProtocol: PortProtocol<never, CostSign> = new PortProtocol('costs');
