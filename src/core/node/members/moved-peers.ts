import type { NodeId } from '../../../model/ids.ts';
import { withAddresses } from '../../../model/network/member-links.ts';
import type { MemberAddress } from '../../../model/status.ts';

/** Addresses of another node that an operator has set on this machine while the cluster could not announce them. */
export interface MovedPeer {
  readonly node: NodeId;
  /** The addresses: only the changed ones; other paths stay as they are. */
  readonly addresses: readonly MemberAddress[];
}

/**
 * Addresses of the other nodes: as in the log, or as set by an operator
 * until the log shows that the node has returned.
 */
export class MovedPeers {
  readonly #moved: readonly MovedPeer[];
  /** Incarnations that the log contained when this agent started. */
  readonly #known = new Map<NodeId, number>();

  constructor(moved: readonly MovedPeer[]) {
    this.#moved = moved;
  }

  get isEmpty(): boolean {
    return this.#moved.length === 0;
  }

  addressesOf(member: {
    readonly node: NodeId;
    readonly addresses: readonly MemberAddress[];
    readonly incarnation?: number;
  }): readonly MemberAddress[] {
    const moved = this.#moved.find(({ node }) => node === member.node);
    if (moved === undefined) return member.addresses;
    const incarnation = member.incarnation ?? 0;
    const known = this.#known.get(member.node) ?? incarnation;
    this.#known.set(member.node, known);
    return incarnation > known
      ? member.addresses
      : withAddresses(member.addresses, moved.addresses);
  }
}
