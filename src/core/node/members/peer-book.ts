import { Basis } from '../../../base/basis.ts';
import { isSameData } from '../../../base/same-data.ts';
import type { NodeId } from '../../../model/ids.ts';
import { PAIR_KEYS_LEVEL } from '../../../model/levels.ts';
import type { MemberAddress } from '../../../model/status.ts';
import { isLarge, type NodeContext } from '../context.ts';
import type { NodeStart, PeerAddress } from '../node-io.ts';
import { MovedPeers } from './moved-peers.ts';

type Known = Pick<NodeStart, 'seeds' | 'secrets' | 'moved'>;

/** The nodes of the cluster and their addresses: as this node got them with its admission, then as the log says. */
export class PeerBook {
  readonly #start: Known;
  readonly #moved: MovedPeers;
  #peers: readonly PeerAddress[] = [];
  #voters: readonly NodeId[] = [];
  #reported: unknown;
  readonly #basis = new Basis();
  readonly #sharedBasis = new Basis();
  #shared: readonly PeerAddress[] = [];

  constructor(start: Known) {
    const { seeds, secrets } = start;
    this.#start = { seeds, secrets };
    this.#moved = new MovedPeers(start.moved ?? []);
  }

  /** Reports changes to the runtime. `isAdmitted`: the applied state knows this node. */
  advance(isAdmitted: boolean, context: NodeContext): void {
    const { state } = context;
    const isKnown = state.index > 0 && isAdmitted;
    const { addresses, presences } = state.memberMarks;
    // An address that an operator has set counts until its node has joined again.
    const moves = this.#moved.isEmpty ? undefined : presences;
    const voters = this.#votersOf(context);
    if (!this.#basis.isNew(isKnown, addresses, moves, state.secrets, state.level, voters)) return;
    const known: readonly PeerAddress[] = isKnown ? state.members() : this.#start.seeds;
    const hasWorkers = voters.length > 0 && isLarge(context);
    const isWorker = (peer: PeerAddress): boolean =>
      isKnown ? hasWorkers && !voters.includes(peer.node) : peer.isWorker === true;
    const shared = isKnown ? state.secrets : this.#start.secrets;
    const secrets = state.level >= PAIR_KEYS_LEVEL ? { datagramKeys: [] } : shared;
    const peers = known.map((member) => ({
      node: member.node,
      number: member.number,
      addresses: this.#moved.addressesOf(member),
      fingerprint: member.fingerprint,
      ...(member.isSharedWitness === true ? { isSharedWitness: true as const } : {}),
      ...(isWorker(member) ? { isWorker: true as const } : {}),
    }));
    if (isSameData([peers, secrets], this.#reported)) return;
    this.#reported = [peers, secrets];
    this.#peers = peers;
    context.emit({ kind: 'peers', peers, secrets });
  }

  /**
   * The voters by the log and by the heart. The heart's set may be newer; or older, and then leases still depend on it (R2).
   * The same array while they are.
   */
  #votersOf(context: NodeContext): readonly NodeId[] {
    if (!isLarge(context)) return this.#voters;
    const { voters } = context.raft.configurationStatus().configuration;
    const all = [...new Set([...voters, ...(context.view?.newest?.voters ?? [])])];
    if (!isSameData(all, this.#voters)) this.#voters = all;
    return this.#voters;
  }

  /**
   * The peers of the heart. A path that only one of two nodes has does not connect them: no node waits for it, or reports it
   * as missing.
   */
  sharedPaths(ownAddresses: readonly MemberAddress[], self?: NodeId): readonly PeerAddress[] {
    if (!this.#sharedBasis.isNew(this.#peers, ownAddresses)) return this.#shared;
    const own = ownAddresses.map(({ link }) => link);
    const isWorker = this.#peers.some((peer) => peer.node === self && peer.isWorker === true);
    const contacts = isWorker ? this.#peers.filter((peer) => peer.isWorker !== true) : this.#peers;
    this.#shared = contacts.map((peer) => ({
      ...peer,
      addresses: peer.addresses.filter(({ link }) => own.includes(link)),
    }));
    return this.#shared;
  }
}
