import type { ClusterConfig } from '../config.ts';
import type { NodeId } from '../ids.ts';
import type { MemberStatus } from '../status.ts';

/** The cluster keeps the CA key on at least this number of nodes, if it has them. */
export const KEY_COPIES = 2;

export type AuthorityMember = Pick<
  MemberStatus,
  'node' | 'number' | 'presence' | 'level' | 'isSharedWitness'
>;

export interface KeyTrouble {
  readonly text: string;
  /** Other users of the host could read or replace the key. */
  readonly isExposed: boolean;
}

/** The CA of the cluster and the copies of its key, as one node knows them. */
export interface AuthorityStatus {
  /** SHA-256 of its certificate, hexadecimal. */
  readonly fingerprint: string;
  /** The nodes that had the key at their last report. */
  readonly holders: readonly NodeId[];
  /** The nodes that should have it and have not reported: they are off, or run an older program. */
  readonly unknown: readonly NodeId[];
  /** The nodes that cannot read or write their copy. */
  readonly troubles: readonly (KeyTrouble & { readonly node: NodeId })[];
  /** Copies have been missing for longer than it takes to make them. */
  readonly lacksCopies: boolean;
}

/**
 * The nodes that should have the CA key: the voters, and further nodes until there are two. Never a shared witness
 * (docs/dev/adr/0145).
 */
export function keyKeepers(
  members: readonly AuthorityMember[],
  voters: readonly NodeId[],
): readonly NodeId[] {
  const nodes = members.filter(({ isSharedWitness }) => isSharedWitness !== true);
  const voting = nodes.filter(({ node }) => voters.includes(node));
  if (voting.length >= KEY_COPIES) return voting.map(({ node }) => node);
  const rank = ({ presence }: AuthorityMember): number => Number(presence !== 'joined');
  const others = nodes
    .filter((member) => !voting.includes(member))
    .toSorted((a, b) => rank(a) - rank(b) || a.number - b.number);
  return [...voting, ...others].slice(0, KEY_COPIES).map(({ node }) => node);
}

/** What a new CA means for programs outside the cluster that rely on the present one; undefined: there are none. */
export function clientsOfAuthority(config: ClusterConfig | undefined): string | undefined {
  const tls = config?.coordination?.tls;
  if (tls === undefined) return undefined;
  const needs = [
    ...(tls.certificate === undefined ? ['the new /etc/holdfast/authority.pem'] : []),
    ...(tls.authority === undefined
      ? ['new certificates, if the former CA has signed theirs']
      : []),
  ];
  if (needs.length === 0) return undefined;
  return `with a new CA, TLS clients of the coordination service need ${needs.join(' and ')}`;
}
