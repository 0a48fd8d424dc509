import { createHash } from 'node:crypto';
import { isIpv6, isLoopback } from '../../../../model/network/ip-address.ts';
import type { CatalogNode } from '../../model/catalog.ts';
import type { EtcdFile } from '../../model/etcd.ts';
import { allowsRemoteWrites } from './access.ts';

export interface MemberQuestion {
  readonly self: string;
  readonly nodes: readonly Pick<CatalogNode, 'node' | 'address'>[];
  /** The addresses at which this node listens. */
  readonly open: readonly string[];
  /** The address that the client has connected to, and its header `Host`. */
  readonly asked: string;
  readonly host: string | undefined;
}

/**
 * etcd's list of members. Patroni replaces its `hosts` by these URLs, so other nodes are named only if the client can probably
 * use them as it uses this one.
 */
export function membersOf(settings: EtcdFile, question: MemberQuestion): readonly object[] {
  const { self, nodes, open, asked, host } = question;
  if (settings.advertise.length > 0) {
    return settings.advertise.map((url) => member(new URL(url).hostname, url));
  }
  const scheme = settings.tls === undefined ? 'http' : 'https';
  const urlOf = (address: string): string =>
    `${scheme}://${isIpv6(address) ? `[${address}]` : address}:${settings.port}`;
  const own = nodes.find(({ node }) => node === self)?.address;
  const isOpen = [own, '0.0.0.0', '::'].some((address) => open.some((it) => it === address));
  const reachesOthers = isLoopback(asked) ? isOpen && allowsRemoteWrites(settings) : asked === own;
  const others = reachesOthers ? nodes.filter(({ node }) => node !== self) : [];
  return [
    member(self, host === undefined ? urlOf(asked) : `${scheme}://${host}`),
    ...others.map(({ node, address }) => member(node, urlOf(address))),
  ];
}

function member(name: string, url: string): object {
  return { ID: numberOf(name), name, clientURLs: [url] };
}

/** etcd has numbers of 64 bits for clusters and members. */
export function numberOf(name: string): bigint {
  return createHash('sha256').update(name).digest().readBigUInt64BE();
}
