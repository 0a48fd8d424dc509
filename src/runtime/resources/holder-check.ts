import { isIPv6 } from 'node:net';
import { addressIdentity } from '../../model/network/address-identity.ts';
import type { Operation } from '../../model/operation.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import type { Network, NetworkChange } from '../kernel/network.ts';
import { pause } from './command.ts';

/** How long the network may take to answer who has an address; each half begins with a question. */
const askMs = 100;
/** The same where two holders do no harm: a host that is slow to answer is not worth a longer outage. */
const briefAskMs = 50;
/** The same where another member has just removed the address, and has seen no other holder until then. */
const handOverAskMs = 20;
const askPollMs = 10;
const retryMs = 30;
const linkLocalMs = 2_500;
/** How long the result of a question in advance counts. */
const preparedMs = 3_000;

/** Hardware addresses of the hosts that answer, by `addressIdentity`. */
type Holders = ReadonlyMap<string, string>;

/** What decides how long the start of an address waits for an answer. */
type Start = Pick<Operation, 'mayOverlap' | 'isHandedOver' | 'detectMinMs'>;

interface Prepared {
  readonly holders: Promise<Holders>;
  readonly untilMs: number;
}

/** Finds out whether another host has an address, before it is set on this one. */
export class HolderCheck {
  readonly #network: Network;
  /** Questions that were asked in advance, by device and address. */
  readonly #prepared = new Map<string, Prepared>();
  /** Addresses to be asked for in advance with the next question, by how long that may take. */
  readonly #waiting = new Map<number, HeldAddress[]>();
  /** The changes of all questions that wait for the kernel, which it gets in one request. */
  #unsent: { readonly changes: NetworkChange[]; readonly sent: Promise<unknown> } | undefined;

  constructor(network: Network) {
    this.#network = network;
  }

  /**
   * Checks addresses that are about to be set, all of one moment together: each one alone would take as long.
   */
  prepare(held: readonly HeldAddress[], start: Start): void {
    if (held.length === 0) return;
    if (this.#waiting.size === 0) setImmediate(() => this.#askInAdvance());
    const patienceMs = patienceFor(start);
    this.#waiting.set(patienceMs, [...(this.#waiting.get(patienceMs) ?? []), ...held]);
  }

  /**
   * The holders of these addresses, without the free ones. Addresses that were found free in advance are not asked for
   * again.
   */
  async find(asked: readonly HeldAddress[], start: Start): Promise<Holders> {
    const known = await Promise.all(asked.map((item) => this.#isKnownFree(item)));
    const left = asked.filter((_item, index) => known[index] !== true);
    return left.length === 0 ? new Map() : await this.#ask(left, patienceFor(start));
  }

  #askInAdvance(): void {
    const now = performance.now();
    for (const [key, { untilMs }] of this.#prepared) if (untilMs < now) this.#prepared.delete(key);
    for (const [patienceMs, asked] of this.#waiting) {
      const prepared = { holders: this.#ask(asked, patienceMs), untilMs: now + preparedMs };
      for (const item of asked) this.#prepared.set(keyOf(item), prepared);
    }
    this.#waiting.clear();
  }

  async #isKnownFree(item: HeldAddress): Promise<boolean> {
    const prepared = this.#prepared.get(keyOf(item));
    if (prepared === undefined) return false;
    this.#prepared.delete(keyOf(item)); // It counts for one start.
    if (prepared.untilMs < performance.now()) return false;
    return !(await prepared.holders).has(addressIdentity(item));
  }

  /**
   * By the kernel's own resolution (ARP, or neighbour solicitation for IPv6): asked twice, for one question may be lost.
   * It neither claims nor announces an address.
   */
  #ask(asked: readonly HeldAddress[], patienceMs: number): Promise<Holders> {
    // The lease is what prevents two owners, so a question that fails keeps no address from starting.
    return this.#resolve(asked, patienceMs).catch(() => new Map());
  }

  async #resolve(asked: readonly HeldAddress[], patienceMs: number): Promise<Holders> {
    const devices = [...new Set(asked.map(({ device }) => device))];
    for (const device of devices) {
      const isSix = asked.some((item) => item.device === device && isIPv6(item.address));
      if (isSix) await this.#waitLinkLocal(device);
    }
    const each = (kind: 'forget' | 'resolve'): readonly NetworkChange[] =>
      asked.map(({ address, device }) => ({ kind, address, device }));
    const forget = each('forget');
    const ask = each('resolve');
    const keys = new Set(asked.map(keyOf));
    const begun = performance.now();
    const holders = new Map<string, string>();
    await this.#change([...forget, ...ask]);
    for (let round = 1; ; ) {
      for (const it of await this.#network.neighbours()) {
        if (it.mac !== undefined && it.state === 'answered' && keys.has(keyOf(it)))
          holders.set(addressIdentity(it), it.mac);
      }
      const isKnown = asked.every((item) => holders.has(addressIdentity(item)));
      const elapsedMs = performance.now() - begun;
      if (isKnown || elapsedMs >= patienceMs) {
        this.#change(forget).catch(() => {});
        return holders;
      }
      if (round === 1 && elapsedMs >= patienceMs / 2) {
        round = 2;
        await this.#change([...forget, ...ask]);
      }
      await pause(Math.max(1, Math.min(askPollMs, begun + patienceMs - performance.now())));
    }
  }

  #change(more: readonly NetworkChange[]): Promise<unknown> {
    if (this.#unsent === undefined) {
      const changes: NetworkChange[] = [];
      const take = (): readonly NetworkChange[] => {
        if (this.#unsent?.changes === changes) this.#unsent = undefined;
        return changes;
      };
      this.#unsent = { changes, sent: this.#network.change(take).finally(take) };
    }
    this.#unsent.changes.push(...more);
    return this.#unsent.sent;
  }

  /** IPv6 resolves no address until the device's own link-local address is checked, up to two seconds after link up. */
  async #waitLinkLocal(device: string): Promise<void> {
    const until = performance.now() + linkLocalMs;
    while (performance.now() < until) {
      const isChecked = (await this.#network.someDevices([device])).every(({ addresses }) =>
        addresses.every(({ scope, isTentative }) => scope !== 'link' || !isTentative),
      );
      if (isChecked) return;
      await pause(retryMs);
    }
  }
}

/** A question in advance begins when a heartbeat is late. With half of `detect.min` it ends before the takeover. */
function patienceFor({ mayOverlap, isHandedOver, detectMinMs = Infinity }: Start): number {
  if (isHandedOver) return handOverAskMs;
  return mayOverlap ? Math.min(briefAskMs, detectMinMs / 2) : askMs;
}

function keyOf({ device, address }: Pick<HeldAddress, 'device' | 'address'>): string {
  return `${device} ${address}`;
}
