import type { CloneConfig } from '../../../src/model/config.ts';
import { primitiveOf } from '../../../src/model/ids.ts';
import { primitivesOf } from '../../../src/model/resources/resources.ts';
import { Observer, Violation } from '../observer.ts';
import type { Activation } from '../world.ts';

/** The cluster may not have noticed yet what happened in this time. */
const UNNOTICED_MS = 8000;

/**
 * The copies of a clone with `replace-after`, as they really run. A new one begins only where it can get its data from
 * another one, and none is stopped on a working host before enough others run.
 */
export class CopyChecker extends Observer {
  readonly #primitive: string | undefined;
  readonly #max: number;
  /** Hosts on which a copy is active. */
  readonly #active = new Set<number>();
  /** Hosts with the newest data: a copy that is stopped while enough others run becomes old. */
  readonly #holders = new Set<number>();
  /** When a copy last ended together with its host. */
  #lostAtMs = Number.NEGATIVE_INFINITY;

  constructor(clone: CloneConfig) {
    super();
    this.#primitive = primitivesOf(clone)[0]?.id;
    this.#max = clone.max ?? 0;
  }

  get active(): ReadonlySet<number> {
    return this.#active;
  }

  override onActivation({ atMs, host, instance, active, why }: Activation): void {
    if (primitiveOf(instance) !== this.#primitive) return;
    const isUnnoticed = atMs - this.#lostAtMs < UNNOTICED_MS;
    if (active) {
      const isEmpty = this.#holders.size > 0 && !this.#holders.has(host);
      if (isEmpty && this.#active.size === 0 && !isUnnoticed) {
        throw new Violation(
          'safety',
          'empty-copy',
          `${instance} began without data on host ${host}`,
        );
      }
      this.#active.add(host);
      this.#holders.add(host);
      return;
    }
    this.#active.delete(host);
    if (why === 'power-off') this.#lostAtMs = atMs;
    else if (this.#active.size >= this.#max) this.#holders.delete(host);
    else if (!isUnnoticed) {
      const text = `${instance} was stopped on host ${host}, and only ${this.#active.size} others run`;
      throw new Violation('safety', 'too-few-copies', text);
    }
  }
}
