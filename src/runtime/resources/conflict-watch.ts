import { addressIdentity, type PlacedAddress } from '../../model/network/address-identity.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import type { Network } from '../kernel/network.ts';
import { otherHolders } from './holder-questions.ts';

export interface ConflictWatchOptions {
  /** Another host answers for an address that this one has (`mac`: who), or no more. */
  readonly onChange: (held: HeldAddress, mac: string | undefined) => void;
  /** Asked whether it still answers, each time that it does. */
  readonly onConflict: (held: HeldAddress) => void;
  readonly network: Network;
  readonly intervalMs?: number;
}

const intervalDefaultMs = 10_000;
/** Answers get lost, and a busy host is late: a conflict is over after this many unanswered questions. */
const silencesMax = 2;
/** Number of addresses that are checked at the same time; hundreds take turns. */
const batchMax = 8;

/** Another host that has an address. */
interface Conflict {
  readonly mac: string;
  /** Recent questions that it has not answered. */
  readonly silences: number;
}

/**
 * Checks periodically whether another host has an address that this one has set: it may have been set there by hand,
 * or by a node that was away.
 */
export class ConflictWatch {
  readonly #options: ConflictWatchOptions;
  readonly #timer: NodeJS.Timeout;
  readonly #held = new Map<string, HeldAddress>();
  readonly #conflicts = new Map<string, Conflict>();
  #isAsking = false;

  constructor(options: ConflictWatchOptions) {
    this.#options = options;
    const { intervalMs = intervalDefaultMs } = options;
    this.#timer = setInterval(() => void this.#ask(), intervalMs).unref();
  }

  follow(held: HeldAddress): void {
    if (!this.#held.has(addressIdentity(held))) this.#held.set(addressIdentity(held), held);
  }

  forget(held: HeldAddress): void {
    const key = addressIdentity(held);
    this.#held.delete(key);
    this.#conflicts.delete(key);
  }

  /** The other host with that address. */
  holderOf(place: PlacedAddress): string | undefined {
    return this.#conflicts.get(addressIdentity(place))?.mac;
  }

  close(): void {
    clearInterval(this.#timer);
    this.#held.clear();
  }

  /** The next few; who was asked about goes to the end of the line. */
  async #ask(): Promise<void> {
    if (this.#isAsking) return;
    const asked = [...this.#held.values()].slice(0, batchMax);
    if (asked.length === 0) return;
    for (const item of asked) {
      this.#held.delete(addressIdentity(item));
      this.#held.set(addressIdentity(item), item);
    }
    this.#isAsking = true;
    const holders = await otherHolders(this.#options.network, asked);
    this.#isAsking = false;
    if (holders !== undefined) this.#judge(asked, holders);
  }

  #judge(asked: readonly HeldAddress[], holders: ReadonlyMap<string, string>): void {
    for (const item of asked) {
      if (!this.#held.has(addressIdentity(item))) continue; // It was taken away meanwhile.
      this.#judgeOne(item, holders.get(addressIdentity(item)));
    }
  }

  #judgeOne(item: HeldAddress, mac: string | undefined): void {
    const key = addressIdentity(item);
    const before = this.#conflicts.get(key);
    if (mac !== undefined) {
      this.#conflicts.set(key, { mac, silences: 0 });
      this.#options.onConflict(item);
      if (mac !== before?.mac) this.#options.onChange(item, mac);
    } else if (before !== undefined && before.silences + 1 < silencesMax) {
      this.#conflicts.set(key, { ...before, silences: before.silences + 1 });
    } else if (before !== undefined) {
      this.#conflicts.delete(key);
      this.#options.onChange(item, undefined);
    }
  }
}
