import { isIPv6 } from 'node:net';
import type { InstanceId } from '../../model/ids.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import type { Network } from '../kernel/network.ts';
import { Announcer } from './announcer.ts';

/**
 * When an address is announced again after the first time: some packets may be lost, some switches learn
 * late.
 */
const repeatsMs = [150, 1_000, 5_000] as const;

/** A link that is just coming up fails for a moment. Shorter than the second repeat. */
const toleratedMs = 900;

export interface AnnouncementsOptions {
  readonly network: Network;
  /** An address could not be announced (`trouble`: why), or could again. */
  readonly onChange: (held: HeldAddress, trouble: string | undefined) => void;
}

/** Announces the new place of an address to the neighbours, in the background, and knows which announcements fail. */
export class Announcements {
  readonly #options: AnnouncementsOptions;
  readonly #announcer: Announcer;
  /** The addresses by instance and address: those of one moment, which are announced together and again together. */
  readonly #together = new Map<string, readonly HeldAddress[]>();
  readonly #troubles = new Map<string, string>();
  /** Since when an address cannot be announced; without those that can. */
  readonly #failingSince = new Map<string, number>();
  #fresh: HeldAddress[] = [];
  #isClosed = false;

  constructor(options: AnnouncementsOptions) {
    this.#options = options;
    this.#announcer = new Announcer(options.network);
  }

  /** Announces immediately and a few times more. What is asked for in one moment goes together. */
  announce(held: readonly HeldAddress[]): void {
    if (this.#fresh.length === 0) queueMicrotask(() => this.#begin());
    this.#fresh.push(...held);
  }

  #begin(): void {
    const items = this.#fresh;
    this.#fresh = [];
    if (this.#isClosed) return;
    for (const item of items) this.#together.set(keyOf(item), items);
    this.announceOnce(items);
    for (const ms of repeatsMs) {
      // Addresses that were announced again meanwhile have repeats of their own.
      const left = (): readonly HeldAddress[] =>
        items.filter((item) => this.#together.get(keyOf(item)) === items);
      setTimeout(() => this.announceOnce(left()), ms).unref();
    }
  }

  announceOnce(held: readonly HeldAddress[]): void {
    for (const [device, items] of this.#isClosed ? [] : byDevice(held)) {
      for (const item of items) {
        if (!this.#together.has(keyOf(item))) this.#together.set(keyOf(item), held);
      }
      const addresses = items.map(({ address }) => address);
      void this.#announcer.announce(device, addresses).then((causes) => {
        for (const item of items) this.#judge(item, causes.get(item.address));
      });
    }
  }

  /** Why the newest announcement of an address failed. */
  troubleOf(held: HeldAddress): string | undefined {
    return this.#troubles.get(keyOf(held));
  }

  /** Sends no more for an instance: its addresses are about to go. */
  cancel(instance: InstanceId): void {
    this.#fresh = this.#fresh.filter((item) => item.instance !== instance);
    for (const key of [...this.#together.keys()]) {
      if (!key.startsWith(`${instance} `)) continue;
      this.#together.delete(key);
      this.#troubles.delete(key);
      this.#failingSince.delete(key);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#together.clear();
    this.#announcer.close();
  }

  #judge(item: HeldAddress, cause: string | undefined): void {
    const key = keyOf(item);
    if (!this.#together.has(key)) return;
    const trouble = this.#lasting(item, cause);
    if (this.#troubles.get(key) === trouble) return;
    if (trouble === undefined) this.#troubles.delete(key);
    else this.#troubles.set(key, trouble);
    this.#options.onChange(item, trouble);
  }

  /** The trouble with an announcement. One that has only begun changes nothing. */
  #lasting(item: HeldAddress, cause: string | undefined): string | undefined {
    const key = keyOf(item);
    if (cause === undefined) {
      this.#failingSince.delete(key);
      return undefined;
    }
    const now = performance.now();
    const since = this.#failingSince.get(key) ?? now;
    this.#failingSince.set(key, since);
    if (now - since < toleratedMs) return this.#troubles.get(key);
    const packet = isIPv6(item.address) ? 'neighbour advertisement' : 'gratuitous ARP';
    return `no ${packet} for ${item.address}, so other hosts may still use the old node for it: ${cause}`;
  }
}

function keyOf({ instance, address }: HeldAddress): string {
  return `${instance} ${address}`;
}

/** Routed addresses are left out, because they are not announced. */
function byDevice(held: readonly HeldAddress[]): ReadonlyMap<string, readonly HeldAddress[]> {
  return Map.groupBy(
    held.filter(({ isRouted }) => !isRouted),
    ({ device }) => device,
  );
}
