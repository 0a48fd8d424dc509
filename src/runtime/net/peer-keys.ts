import { type DatagramKey, pairGeneration } from './datagram-seal.ts';
import { ReplayWindow } from './replay-window.ts';

/** Time that a peer has to change to a new key. */
export const formerKeyMs = 60_000;

/** A key in use with one peer. */
export class PeerKey {
  readonly key: DatagramKey;
  /** By link number. Each key has its own, so that a counter under a replaced key cannot block the next key. */
  readonly #windows = new Map<number, ReplayWindow>();

  constructor(key: DatagramKey) {
    this.key = key;
  }

  window(link: number): ReplayWindow {
    const window = this.#windows.get(link) ?? new ReplayWindow();
    this.#windows.set(link, window);
    return window;
  }

  /** Forgets all counters, for a new run of the peer. */
  reset(): void {
    for (const window of this.#windows.values()) window.reset();
  }
}

/**
 * The keys of the datagrams between this node and one peer, and the change from one key to the next (ADR 70). During a
 * change each packet is sent under both keys and accepted under both, until the peer uses the new one. Times are in ms of
 * a monotonic clock.
 */
export class PeerKeys {
  #shared: PeerKey | undefined;
  #pair: PeerKey | undefined;
  /** The peer has used the key of the pair, so it no longer accepts the shared one. */
  #isPaired = false;
  #current: PeerKey | undefined;
  #former: PeerKey | undefined;
  #formerUntilMs = 0;
  #heardAtMs = Number.NEGATIVE_INFINITY;
  #sealing: readonly PeerKey[] = [];
  #opening: readonly PeerKey[] = [];

  /** `shared`: undefined in a cluster that has only keys of pairs. `pair`: undefined until the peer is known. */
  configure(shared: DatagramKey | undefined, pair: DatagramKey | undefined, nowMs: number): void {
    this.#shared = this.#withCounters(shared);
    this.#pair = this.#withCounters(pair);
    this.#select(nowMs);
  }

  /** The keys under which a packet is sent, the current one first. */
  sealing(nowMs: number): readonly PeerKey[] {
    this.#expire(nowMs);
    return this.#sealing;
  }

  /** The keys under which a datagram is accepted. */
  opening(nowMs: number): readonly PeerKey[] {
    this.#expire(nowMs);
    return this.#opening;
  }

  /** Other machines may know a replaced key, so it only continues the run that this node already hears. */
  isReplaced(key: PeerKey): boolean {
    return key === this.#former;
  }

  /** Notes a genuine datagram. */
  heard(key: PeerKey, nowMs: number): void {
    this.#heardAtMs = nowMs;
    if (key === this.#former) return;
    if (key.key.generation === pairGeneration && !this.#isPaired) {
      this.#isPaired = true;
      this.#select(nowMs);
    }
    this.#endFormer();
  }

  /** Forgets all counters, for a new run of the peer. */
  reset(): void {
    for (const key of this.#opening) key.reset();
  }

  #withCounters(key: DatagramKey | undefined): PeerKey | undefined {
    if (key === undefined) return undefined;
    const isSame = ({ key: known }: PeerKey): boolean =>
      known.generation === key.generation && known.key.equals(key.key);
    return this.#opening.find(isSame) ?? new PeerKey(key);
  }

  #select(nowMs: number): void {
    this.#expire(nowMs);
    const next = this.#isPaired ? this.#pair : (this.#shared ?? this.#pair);
    if (next !== this.#current) {
      const replaced = this.#current ?? this.#former;
      // A silent peer has no lease that depends on this node.
      const isHeard = nowMs - this.#heardAtMs < formerKeyMs;
      this.#former = isHeard && replaced !== next ? replaced : undefined;
      // The time begins when there is a key to change to.
      this.#formerUntilMs = next === undefined ? Number.POSITIVE_INFINITY : nowMs + formerKeyMs;
      this.#current = next;
    }
    this.#list();
  }

  #expire(nowMs: number): void {
    if (nowMs >= this.#formerUntilMs) this.#endFormer();
  }

  #endFormer(): void {
    if (this.#former === undefined) return;
    this.#former = undefined;
    this.#list();
  }

  #list(): void {
    const present = (keys: readonly (PeerKey | undefined)[]): readonly PeerKey[] =>
      [...new Set(keys)].filter((key) => key !== undefined);
    this.#sealing = present([this.#current, this.#former]);
    // The peer may learn before this node that the shared key has ended.
    this.#opening = present([...this.#sealing, this.#pair]);
  }
}
