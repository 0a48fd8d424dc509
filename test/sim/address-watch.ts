import type { HeldAddress } from '../../src/core/membership/heart-protocol.ts';
import type { InstanceId } from '../../src/model/ids.ts';

/** As in src/runtime/resources/address-watch.ts. */
const restoresMax = 5;
const restoreWindowMs = 60_000;

export type AddressAnswered = (error: string | undefined) => void;

interface WatchOutlets {
  now(): number;
  isSet(held: HeldAddress): boolean;
  set(held: HeldAddress, gate: number, answered: AddressAnswered): void;
  remove(held: HeldAddress, answered: AddressAnswered): void;
  restored(instance: InstanceId): void;
  gone(instance: InstanceId, detail: string): void;
}

interface Watched {
  readonly held: HeldAddress;
  readonly gate: number;
  restoredAtMs: readonly number[];
  /** The callers that wait for the heart's answer. Empty: no request is open. */
  readonly waiting: (() => void)[];
}

/** A model of the agent's `AddressWatch`: it asks the heart to set a missing address again, and gives up if that happens too often. */
export class SimulatedAddressWatch {
  readonly #outlets: WatchOutlets;
  readonly #watched = new Map<InstanceId, Watched>();
  #pausedGate: number | undefined;

  constructor(outlets: WatchOutlets) {
    this.#outlets = outlets;
  }

  follow(held: HeldAddress, gate: number): void {
    const known = this.#watched.get(held.instance);
    if (known?.gate === gate && known.held.address === held.address) return;
    this.#watched.set(held.instance, { held, gate, restoredAtMs: [], waiting: [] });
  }

  isFollowing(instance: InstanceId): boolean {
    return this.#watched.has(instance);
  }

  forget(instance: InstanceId): void {
    this.#watched.delete(instance);
  }

  /** H7: only these instances of a paused gate continue in the next incarnation. */
  keepOnly(instances: readonly InstanceId[]): void {
    for (const id of this.#watched.keys()) if (!instances.includes(id)) this.forget(id);
  }

  followGate(gate: number, isPaused: boolean): void {
    const wasPaused = this.#pausedGate === gate;
    this.#pausedGate = isPaused ? gate : undefined;
    if (wasPaused) this.restoreAll();
  }

  restoreAll(): void {
    for (const instance of this.#watched.keys()) this.restore(instance, () => {});
  }

  /** Calls `done` when the heart has answered, or immediately if nothing is to be restored. */
  restore(instance: InstanceId, done: () => void): void {
    const watched = this.#watched.get(instance);
    if (watched === undefined || !this.#isActive(watched) || this.#outlets.isSet(watched.held))
      return done();
    if (watched.waiting.push(done) > 1) return;
    const { held, gate } = watched;
    const now = this.#outlets.now();
    const recent = watched.restoredAtMs.filter((atMs) => atMs > now - restoreWindowMs);
    watched.restoredAtMs = [...recent, now];
    if (recent.length < restoresMax)
      this.#outlets.set(held, gate, (error) => this.#answered(watched, error));
    else this.#outlets.remove(held, () => this.#answered(watched, 'removed too often'));
  }

  #isActive(watched: Watched): boolean {
    return (
      this.#watched.get(watched.held.instance) === watched && watched.gate !== this.#pausedGate
    );
  }

  #answered(watched: Watched, error: string | undefined): void {
    const { instance } = watched.held;
    if (this.#isActive(watched)) {
      if (error === undefined) this.#outlets.restored(instance);
      else {
        this.forget(instance);
        this.#outlets.gone(instance, error);
      }
    }
    for (const done of watched.waiting.splice(0)) done();
  }
}
