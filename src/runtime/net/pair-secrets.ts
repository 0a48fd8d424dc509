import {
  createPrivateKey,
  diffieHellman,
  hkdfSync,
  type KeyObject,
  type X509Certificate,
} from 'node:crypto';
import type { PeerAddress } from '../../core/node/node-io.ts';
import type { ClusterSecrets } from '../../model/command.ts';
import type { NodeId } from '../../model/ids.ts';
import type { NodeFile } from '../identity/node-file.ts';
import type { HeartNetwork } from './heart-network.ts';
import { type KnownPeer, KnownPeersFile, knownPeer, publicKeyOf } from './known-peers-file.ts';

/** A new node meets all its peers within a moment: the heart gets their secrets together. */
const gatherMs = 10;
/** A report of many peers takes longer, so it is made less often. */
const gatherPerPeerMs = 0.25;

export interface PairSecretsOptions {
  readonly node: Pick<NodeFile, 'clusterId' | 'number'>;
  /** The key of this node's certificate. */
  readonly keyPem: string;
  readonly stateDirectory: string;
  /** Called in `configure`, and when another peer has got its secret. */
  readonly onNetwork: (network: HeartNetwork) => void;
  /** Called with a line for the journal. */
  readonly onTrouble: (text: string) => void;
}

/**
 * Derives a secret for each peer from the keys of the two certificates, by ECDH (ADR 70). Both nodes compute the same one
 * and no third member can, so it is in no message and not in the log.
 */
export class PairSecrets {
  readonly #options: PairSecretsOptions;
  readonly #privateKey: KeyObject;
  readonly #file: KnownPeersFile;
  /** By member number, which is never given to another node. */
  readonly #known: Map<number, KnownPeer>;
  readonly #derived = new WeakMap<KnownPeer, string>();
  /** Once true it stays so: after a crash the log may be applied to an earlier entry for a while. */
  #isPairsOnly: boolean;
  #peers: readonly PeerAddress[] = [];
  #secrets: ClusterSecrets = { datagramKeys: [] };
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(options: PairSecretsOptions) {
    const { node, stateDirectory, onTrouble } = options;
    this.#options = options;
    this.#privateKey = createPrivateKey(options.keyPem);
    this.#file = new KnownPeersFile(stateDirectory, node.clusterId, onTrouble);
    const { isPairsOnly, peers } = this.#file.load();
    this.#isPairsOnly = isPairsOnly;
    this.#known = new Map(peers.map((peer) => [peer.number, peer]));
  }

  /** Takes the members and the shared keys of the applied state. */
  configure(peers: readonly PeerAddress[], secrets: ClusterSecrets): void {
    this.#peers = peers;
    this.#secrets = secrets;
    if (!this.#isPairsOnly && secrets.datagramKeys.length === 0) {
      this.#isPairsOnly = true;
      this.#store();
    }
    this.#report();
  }

  /** Takes the certificate that a member has proven on a stream. */
  meet(node: NodeId, certificate: X509Certificate): void {
    const member = this.#peers.find((peer) => peer.node === node);
    if (member === undefined || this.#isClosed) return;
    const met = knownPeer(member.number, certificate);
    const known = this.#known.get(member.number);
    if (known?.fingerprint === met.fingerprint && known.publicKey === met.publicKey) return;
    this.#known.set(member.number, met);
    this.#store();
    const waitMs = Math.max(gatherMs, gatherPerPeerMs * this.#peers.length);
    this.#timer ??= setTimeout(() => this.#report(), waitMs);
  }

  /** The secret with a present member; undefined if this node has never met it. */
  secretWith(number: number): Buffer | undefined {
    const peer = this.#peers.find((item) => item.number === number);
    const secret = peer && this.#secretOf(peer);
    return secret === undefined ? undefined : Buffer.from(secret, 'base64');
  }

  /** Waits until the file is written. */
  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#file.close();
  }

  #report(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const peers = this.#peers.map((peer) => {
      const pairSecretBase64 = this.#secretOf(peer);
      return pairSecretBase64 === undefined ? peer : { ...peer, pairSecretBase64 };
    });
    const secrets = this.#isPairsOnly ? { datagramKeys: [] } : this.#secrets;
    this.#options.onNetwork({ peers, secrets });
  }

  #secretOf({ number, fingerprint }: PeerAddress): string | undefined {
    const known = this.#known.get(number);
    if (known === undefined) return undefined;
    if (fingerprint !== undefined && fingerprint !== known.fingerprint) return undefined;
    const secret = this.#derived.get(known) ?? this.#derive(known);
    if (secret !== undefined) this.#derived.set(known, secret);
    return secret;
  }

  #derive(peer: KnownPeer): string | undefined {
    const { clusterId, number } = this.#options.node;
    const info = `holdfast pair ${Math.min(number, peer.number)} ${Math.max(number, peer.number)}`;
    try {
      const agreed = diffieHellman({ privateKey: this.#privateKey, publicKey: publicKeyOf(peer) });
      return Buffer.from(hkdfSync('sha256', agreed, clusterId, info, 32)).toString('base64');
    } catch {
      return undefined; // The file was damaged: the next stream brings the key again.
    }
  }

  /** Removed members are left out. Those after the newest member stay, because the applied state may be behind. */
  #store(): void {
    const numbers = new Set(this.#peers.map(({ number }) => number));
    const newest = Math.max(...numbers);
    const peers = [...this.#known.values()].filter(
      ({ number }) => numbers.has(number) || number > newest,
    );
    this.#file.store({ isPairsOnly: this.#isPairsOnly, peers });
  }
}
