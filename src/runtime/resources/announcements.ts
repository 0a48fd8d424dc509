import { isIPv6 } from 'node:net';
import type { InstanceId } from '../../model/ids.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import { FrameAnnouncer } from './frame-announcer.ts';
import { FrameHelper } from './frame-helper.ts';
import type { Launcher } from './launcher.ts';
import { type AnnouncementFailure, ProgramAnnouncer } from './program-announcer.ts';

/**
 * When an address is announced again after the first time: some packets may be lost, some switches learn
 * late.
 */
const repeatsMs = [150, 1_000, 5_000] as const;

/** A link that is just coming up fails for a moment. Shorter than the second repeat. */
const toleratedMs = 900;

export interface AnnouncementsOptions {
  readonly launcher: Launcher;
  /** An address could not be announced (`trouble`: why), or could again. */
  readonly onChange: (held: HeldAddress, trouble: string | undefined) => void;
  /** Put before each command, for tests in a network namespace. */
  readonly prefixCommand?: readonly string[];
  /** The path of Perl, for tests of a host without it. */
  readonly perl?: string;
}

/** Announces the new place of an address to the neighbours, in the background, and knows which announcements fail. */
export class Announcements {
  readonly #options: AnnouncementsOptions;
  readonly #helper: FrameHelper;
  readonly #frames: FrameAnnouncer;
  readonly #programs: ProgramAnnouncer;
  /** The addresses by instance and address: those of one moment, which are announced together and again together. */
  readonly #together = new Map<string, readonly HeldAddress[]>();
  readonly #troubles = new Map<string, string>();
  /** Since when an address cannot be announced; without those that can. */
  readonly #failingSince = new Map<string, number>();
  #fresh: HeldAddress[] = [];
  #isClosed = false;

  constructor(options: AnnouncementsOptions) {
    this.#options = options;
    const { launcher, prefixCommand = [], perl } = options;
    this.#helper = new FrameHelper(prefixCommand, perl);
    this.#frames = new FrameAnnouncer(this.#helper);
    this.#programs = new ProgramAnnouncer({
      launcher,
      prefixCommand,
      onEnd: (held, failure) => this.#judge(held, failure),
    });
  }

  /** This host may get an address: the process that sends the announcements runs from now on. */
  start(): void {
    this.#helper.start();
  }

  /** These addresses may be announced soon. */
  prepare(held: readonly HeldAddress[]): void {
    for (const device of byDevice(held).keys()) this.#frames.prepare(device);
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
    this.#send(held, false);
  }

  /** Announces once more, in one of many rounds. */
  remind(held: readonly HeldAddress[]): void {
    this.#send(held, true);
  }

  /** Why the newest announcement of an address failed. */
  troubleOf(held: HeldAddress): string | undefined {
    return this.#troubles.get(keyOf(held));
  }

  /** Sends no more for an instance: its addresses are about to go. */
  cancel(instance: InstanceId): void {
    this.#programs.cancel(instance);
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
    this.#helper.close();
    this.#programs.close();
  }

  #send(held: readonly HeldAddress[], isReminder: boolean): void {
    for (const [device, items] of byDevice(held)) {
      for (const item of items) {
        if (!this.#together.has(keyOf(item))) this.#together.set(keyOf(item), held);
      }
      const addresses = items.map(({ address }) => address);
      void this.#frames.announce(device, addresses).then((causes) => {
        const left = items.filter((item) => this.#together.has(keyOf(item)));
        if (causes === undefined) return this.#programs.announce(left, isReminder);
        for (const item of left) {
          const cause = causes.get(item.address);
          this.#judge(item, cause === undefined ? undefined : { cause, isLasting: false });
        }
      });
    }
  }

  #judge(item: HeldAddress, failure: AnnouncementFailure | undefined): void {
    const key = keyOf(item);
    if (!this.#together.has(key)) return;
    const trouble = this.#lasting(item, failure);
    if (this.#troubles.get(key) === trouble) return;
    if (trouble === undefined) this.#troubles.delete(key);
    else this.#troubles.set(key, trouble);
    this.#options.onChange(item, trouble);
  }

  /** The trouble with an announcement. One that has only begun changes nothing. */
  #lasting(item: HeldAddress, failure: AnnouncementFailure | undefined): string | undefined {
    const key = keyOf(item);
    if (failure === undefined) {
      this.#failingSince.delete(key);
      return undefined;
    }
    const now = performance.now();
    const since = this.#failingSince.get(key) ?? now;
    this.#failingSince.set(key, since);
    if (!failure.isLasting && now - since < toleratedMs) return this.#troubles.get(key);
    const packet = isIPv6(item.address) ? 'neighbour advertisement' : 'gratuitous ARP';
    return `no ${packet} for ${item.address}, so other hosts may still use the old node for it: ${failure.cause}`;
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
