import type { ServiceStatus } from '../model/catalog.ts';
import type { Thresholds } from '../model/registration.ts';

/** Counts the results of a probe in a row, as Consul does: a warning is a success. */
export class ThresholdCounter {
  readonly #thresholds: Thresholds;
  #successes: number;
  #failures: number;

  /** `isNew`: the check has no status of its own yet, so its first result counts immediately. */
  constructor(thresholds: Thresholds, isNew: boolean) {
    this.#thresholds = thresholds;
    this.#successes = isNew ? thresholds.passing : 0;
    this.#failures = isNew ? thresholds.critical : 0;
  }

  /** The status of the check after this result; undefined: it stays as it is. */
  count(result: ServiceStatus, present: ServiceStatus): ServiceStatus | undefined {
    const { passing, warning, critical } = this.#thresholds;
    if (result !== 'critical') {
      this.#successes += 1;
      this.#failures = 0;
      return this.#successes >= passing ? result : undefined;
    }
    this.#failures += 1;
    this.#successes = 0;
    if (this.#failures >= critical) return 'critical';
    // A failure must not bring an instance back to its clients.
    return this.#failures >= warning && present !== 'critical' ? 'warning' : undefined;
  }
}
