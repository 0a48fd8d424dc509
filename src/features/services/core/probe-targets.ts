import { isIpv4 } from '../../../model/network/ip-address.ts';
import { networkOf } from '../../../model/network/networks.ts';
import type { CatalogNode } from '../model/catalog.ts';

/** An address of this host, with the length of its network. */
export interface OwnAddress {
  readonly address: string;
  readonly prefix: number;
}

/**
 * Whether a program may have an address probed: it is this host, a node of the cluster, or a neighbour in one of the
 * networks between the nodes. Otherwise each program that may register could look into networks that only this host
 * reaches.
 */
export function mayProbe(
  address: string,
  own: readonly OwnAddress[],
  nodes: readonly Pick<CatalogNode, 'address'>[],
): boolean {
  if (own.some((item) => item.address === address)) return true;
  if (nodes.some((node) => node.address === address)) return true;
  return own.some((item) => {
    const isNeighbour = (other: string): boolean => isIn(other, item);
    return isNeighbour(address) && nodes.some((node) => isNeighbour(node.address));
  });
}

function isIn(address: string, { address: own, prefix }: OwnAddress): boolean {
  return isIpv4(address) === isIpv4(own) && networkOf(address, prefix) === networkOf(own, prefix);
}
