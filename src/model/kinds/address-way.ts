import * as registry from '../../features/ways.ts';
import type { ConnectionState } from '../network/connections.ts';
import type { Wanted } from '../readiness/needs.ts';
import type { KindParameter, ParameterProblem, Texts } from './parameters.ts';

/**
 * A way by which packets find the node of a floating address, other than ARP: the parameter `via`. Such an address is routed:
 * it is on the loopback device unless `device` names another, and the node neither asks its neighbours for it nor announces it.
 * A feature exports its way from its `way.ts`, and does the work on the host in its `port.ts`. The agent and
 * `holdfast status` load that file, so it imports only small modules.
 */
export interface AddressWay {
  /** The values of `via` that it stands for. */
  readonly names: readonly string[];
  /** Packets may go to another node for a while, and a move does not help then. So other nodes do not judge a service by it. */
  readonly followsLater?: true;
  /** Only routers follow it, so a host in the same network as the address does not. */
  readonly missesNeighbours?: true;
  /** Further parameters of the address, each with its `level`. They are refused without one of `names`. */
  readonly parameters?: readonly KindParameter[];
  /** Mistakes in the values. Called only if `via` is one of `names`. */
  problems?(parameters: Texts): readonly ParameterProblem[];
  /** What a host must have for it. */
  needs?(parameters: Texts): readonly Wanted[];
  /** The attributes of nodes that `missing` reads. */
  readonly attributes?: readonly string[];
  /** What a node with these attributes lacks for the address, such as `BGP session`. The address prefers other nodes then. */
  missing?(
    parameters: Texts,
    attributes: Texts,
  ): { readonly state: ConnectionState; readonly what: string } | undefined;
}

export const addressWays: readonly AddressWay[] = Object.values<AddressWay>(registry);

/** Undefined: the address moves by ARP, or `via` is wrong. */
export function wayOf({ via }: Texts): AddressWay | undefined {
  return via === undefined ? undefined : addressWays.find(({ names }) => names.includes(via));
}
