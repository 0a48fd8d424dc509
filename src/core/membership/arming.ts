import type { InstanceId } from '../../model/ids.ts';
import type { AddressTable } from './address-table.ts';
import type { HeartOutbox } from './heart-outbox.ts';
import type { StopPlan } from './stop-plan.ts';

/** What a heart gives up while it is disarmed. */
interface Guarded {
  readonly addresses: AddressTable;
  readonly stopPlan: StopPlan;
  readonly remember: () => void;
}

/** A2, A3: whether the heart guards the resources of its node. */
export class Arming {
  readonly #guarded: Guarded;
  readonly #out: HeartOutbox;
  #state: 'armed' | 'releasing' | 'disarmed' = 'armed';
  #releaseError: string | undefined;
  /** The instances whose addresses are being made permanent. The host answers in this order. */
  readonly #single: InstanceId[] = [];
  /** What the agent has asked for last, until that is so. */
  wantsDisarmed: boolean | undefined;

  constructor(guarded: Guarded, out: HeartOutbox) {
    this.#guarded = guarded;
    this.#out = out;
  }

  get isDisarmed(): boolean {
    return this.#state !== 'armed';
  }

  /** An earlier run was disarmed, and may not have released all addresses. */
  resume(): void {
    this.#state = 'releasing';
    this.#out.push({ kind: 'release-addresses', held: this.#guarded.addresses.held });
  }

  /** `isBusy`: a stop or a pause has begun. That is finished first, and so is a release. */
  follow(isBusy: boolean): void {
    const on = this.wantsDisarmed;
    if (on === undefined || this.#state === 'releasing' || (on && isBusy)) return;
    if (on && this.#state === 'armed') return this.#release();
    this.wantsDisarmed = undefined;
    if (!on && this.isDisarmed) {
      this.#state = 'armed';
      this.#releaseError = undefined;
      this.#guarded.remember();
      this.#out.push({ kind: 'use-watchdog', on: true });
    }
    this.#out.toAgent({ kind: 'disarmed', on, error: this.#releaseError });
  }

  /** M2: a release is never put off, because the cluster may have adopted the instance again by then. */
  releaseOne(instance: InstanceId, isOpen: boolean): void {
    if (!isOpen || this.isDisarmed)
      return this.#out.toAgent({ kind: 'released', instance, isRefused: true });
    this.#single.push(instance);
    this.#out.push({ kind: 'release-addresses', held: this.#guarded.addresses.release(instance) });
  }

  released(error: string | undefined): void {
    const instance = this.#single.shift();
    if (instance !== undefined) {
      this.#guarded.remember();
      return this.#out.toAgent({ kind: 'released', instance, error });
    }
    this.#state = 'disarmed';
    this.#releaseError = error;
    for (const keeps of [false, true]) this.#guarded.addresses.clear(keeps);
    this.#guarded.remember();
  }

  #release(): void {
    const { addresses, stopPlan, remember } = this.#guarded;
    this.#state = 'releasing';
    for (const keeps of [false, true]) stopPlan.emptied(keeps);
    remember(); // Before an address is permanent: a later run must not renew it.
    this.#out.push({ kind: 'release-addresses', held: addresses.held });
    this.#out.push({ kind: 'use-watchdog', on: false });
  }
}
