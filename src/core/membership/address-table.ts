import { addMs, type Instant } from '../../base/instant.ts';
import type { InstanceId } from '../../model/ids.ts';
import { addressIdentity } from '../../model/network/address-identity.ts';
import type { HeartEffect } from './heart-machine.ts';
import type { HeldAddress } from './heart-protocol.ts';
import { never } from './never.ts';

/**
 * The kernel counts address lifetimes in whole seconds, so a renewal may be late by twice this time. It waits for a round of
 * heartbeats.
 */
const renewMs = 250;

interface Request {
  readonly agentRequest: number;
  /** The connection of the agent that asked; no other one gets the answer. */
  readonly connection: number;
  readonly held: HeldAddress;
  readonly action: 'set' | 'remove';
}

/** An answer that the agent waits for. */
export interface AddressAnswer {
  readonly request: number;
  readonly connection: number;
}

/**
 * The floating IP addresses that this heart holds. Each has a short lifetime in the kernel, which is renewed only
 * while its gate is open. So the addresses expire by themselves if all processes of the host freeze.
 */
export class AddressTable {
  #held: readonly HeldAddress[];
  #renewAt: Instant;
  #nextRequest = 1;
  readonly #requests = new Map<number, Request>();

  constructor(held: readonly HeldAddress[], now: Instant) {
    this.#held = held;
    this.#renewAt = held.length > 0 ? now : never;
  }

  get held(): readonly HeldAddress[] {
    return this.#held;
  }

  /** When the next renewal is due. */
  get due(): Instant {
    return this.#renewAt;
  }

  /** The caller has checked the gate (R11), and saves the table before the effect is carried out. */
  set(agentRequest: number, connection: number, held: HeldAddress, now: Instant): HeartEffect {
    this.#held = [...this.#held.filter((other) => !sameAddress(other, held)), held];
    if (this.#renewAt === never) this.#renewAt = addMs(now, renewMs);
    const request = this.#note({ agentRequest, connection, held, action: 'set' });
    return { kind: 'set-address', request, held };
  }

  /** Sets the addresses of a paused gate again. No agent waits for the answers. */
  restore(): readonly HeartEffect[] {
    return this.#held
      .filter(({ keeps }) => !keeps)
      .map((held) => {
        const request = this.#note({ agentRequest: 0, connection: -1, held, action: 'set' });
        return { kind: 'set-address', request, held };
      });
  }

  /** Whether the host has yet to answer a request. */
  get isBusy(): boolean {
    return this.#requests.size > 0;
  }

  /** The addresses of a paused gate are gone, and only some return. */
  keepOnly(returns: (held: HeldAddress) => boolean): void {
    for (const held of this.#held) if (!held.keeps && !returns(held)) this.#drop(held);
  }

  /** Returns the addresses of an instance, which are neither renewed nor removed from now on. */
  release(instance: InstanceId): readonly HeldAddress[] {
    const own = this.#held.filter((held) => held.instance === instance);
    for (const held of own) this.#drop(held);
    return own;
  }

  /** Works also for an address that is not in the table: it may have been set earlier. */
  remove(agentRequest: number, connection: number, asked: HeldAddress): HeartEffect {
    // A restarted agent may not know the device.
    const known = this.#held.find((other) => sameAddress(other, asked)) ?? asked;
    const held = addressIdentity(known) === addressIdentity(asked) ? asked : known;
    this.#drop(held);
    const request = this.#note({ agentRequest, connection, held, action: 'remove' });
    return { kind: 'remove-address', request, held };
  }

  /** The answer to give, and what to do if the gate was shut while the address was being set. */
  done(
    request: number,
    error: string | undefined,
    isHeld: (held: HeldAddress) => boolean,
  ): { readonly answer: AddressAnswer | undefined; readonly undo: HeartEffect | undefined } {
    const noted = this.#requests.get(request);
    if (noted === undefined) return { answer: undefined, undo: undefined };
    this.#requests.delete(request);
    const answer = { request: noted.agentRequest, connection: noted.connection };
    if (noted.action === 'remove') return { answer, undo: undefined };
    if (error !== undefined) {
      // An address that was set again in the meantime has an answer of its own.
      if (this.#held.includes(noted.held)) this.#drop(noted.held);
      return { answer, undo: undefined };
    }
    // It stays if it was set again in the meantime: only an address that is no longer wanted is removed.
    if (this.#held.some((held) => sameAddress(held, noted.held) && isHeld(held)))
      return { answer, undo: undefined };
    const undo = {
      kind: 'remove-address',
      request: this.#nextRequest++,
      held: noted.held,
    } as const;
    return { answer, undo };
  }

  /** Renews all addresses that are to stay, in one effect; undefined if it is not yet time. */
  renew(now: Instant, isHeld: (held: HeldAddress) => boolean): HeartEffect | undefined {
    if (now < this.#renewAt) return undefined;
    this.#renewAt = addMs(now, renewMs);
    return { kind: 'renew-addresses', held: this.#held.filter(isHeld) };
  }

  /** The next heart needs this long to start; until then nothing renews the addresses. */
  renewFor(forMs: number, isHeld: (held: HeldAddress) => boolean): HeartEffect {
    return { kind: 'renew-addresses', held: this.#held.filter(isHeld), forMs };
  }

  /** A gate is shut and everything inside it is gone. */
  clear(keeps: boolean): void {
    this.#held = this.#held.filter((held) => (held.keeps ?? false) !== keeps);
    if (this.#held.length === 0) this.#renewAt = never;
  }

  #note(request: Request): number {
    const number = this.#nextRequest;
    this.#nextRequest += 1;
    this.#requests.set(number, request);
    return number;
  }

  #drop(held: HeldAddress): void {
    this.#held = this.#held.filter((other) => !sameAddress(other, held));
    if (this.#held.length === 0) this.#renewAt = never;
  }
}

/**
 * An instance sets each address only once. The device does not matter: it can have several names (`eth0`, `enp1s0`).
 */
function sameAddress(a: HeldAddress, b: HeldAddress): boolean {
  return a.instance === b.instance && a.address === b.address;
}
