import type { NodeId } from '../model/ids.ts';
import type { StreamRefusal } from '../runtime/net/stream-contract.ts';

/** Time after which the same refusal is reported again. */
const LOG_AGAIN_MS = 600_000;

export const refusalWords: Readonly<Record<StreamRefusal, string>> = {
  'no-certificate': 'it showed no certificate',
  'foreign-authority': 'its certificate belongs to another cluster',
  'certificate-expired': 'its certificate has expired',
  'certificate-not-yet-valid': 'its certificate is not valid yet: a clock is wrong',
  'no-identity': 'its certificate has no node name',
  'other-cluster': 'it belongs to another cluster',
  'not-a-member': 'it is not, or no longer, a member of the cluster',
  removed: 'it is not, or no longer, a member of the cluster',
  'certificate-replaced': 'it has joined again since then, with another certificate',
  'own-identity':
    'it uses the name of the node that it connects to: a copied machine, or a wrong address',
  'wrong-peer': 'a different node answered at this address',
  'wrong-protocol': 'it uses another protocol: another version, or another program',
};

const unproven: readonly StreamRefusal[] = ['no-certificate', 'foreign-authority', 'no-identity'];

const datesAdvice = 'correct the clock of the refusing node, or upgrade holdfast there';

/** Advice for the node that was refused. */
const advice: Partial<Readonly<Record<StreamRefusal, string>>> = {
  // A peer also says this of a node that has just joined, until its own log has that entry.
  'not-a-member':
    'that is normal just after a join; if it lasts, move its directories away and use a new token',
  removed: 'to join again, move its directories away and use a new token',
  'certificate-replaced': 'to join again, move its directories away and use a new token',
  // Only nodes of older versions check dates.
  'certificate-expired': datesAdvice,
  'certificate-not-yet-valid': datesAdvice,
};

/** Logs refused streams, without repetitions. */
export class Refusals {
  readonly #now: () => number;
  readonly #loggedAt = new Map<string, number>();
  /** Peers that refuse this node at present. */
  readonly #byPeer = new Map<NodeId, StreamRefusal>();

  /** `now`: monotonic, in ms. */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** This node refused a connection. The line for the journal, if it is news. */
  refused(claimed: NodeId | undefined, host: string, refusal: StreamRefusal): string | undefined {
    // A name that our CA did not sign can be any text: each new one would be news.
    const who = unproven.includes(refusal) ? 'a stranger' : claimed;
    if (!this.#isNews(`to ${who} ${host} ${refusal}`)) return undefined;
    return `refused a connection with ${claimed ?? 'an unknown host'} at ${host}: ${refusalWords[refusal]}`;
  }

  /** A peer refused this node. The line for the journal, if it is news. */
  refusedBy(peer: NodeId, refusal: StreamRefusal): string | undefined {
    this.#byPeer.set(peer, refusal);
    return this.#isNews(`by ${peer} ${refusal}`)
      ? `${peer} refuses this node: ${explained(refusal)}`
      : undefined;
  }

  accepted(peer: NodeId): void {
    this.#byPeer.delete(peer);
  }

  /** The problems for `status`, one sentence for each kind. */
  get trouble(): readonly string[] {
    const peersOf = new Map<StreamRefusal, NodeId[]>();
    for (const [peer, refusal] of this.#byPeer) {
      peersOf.set(refusal, [...(peersOf.get(refusal) ?? []), peer]);
    }
    return [...peersOf].map(([refusal, peers]) => {
      const who = peers.toSorted().join(', ');
      return `${who} ${peers.length > 1 ? 'refuse' : 'refuses'} this node: ${explained(refusal)}`;
    });
  }

  #isNews(key: string): boolean {
    const now = this.#now();
    for (const [known, at] of this.#loggedAt) {
      if (at <= now - LOG_AGAIN_MS) this.#loggedAt.delete(known);
    }
    if (this.#loggedAt.has(key)) return false;
    this.#loggedAt.set(key, now);
    return true;
  }
}

function explained(refusal: StreamRefusal): string {
  const help = advice[refusal];
  return help === undefined ? refusalWords[refusal] : `${refusalWords[refusal]}; ${help}`;
}
