import { getHeapStatistics } from 'node:v8';

/** The log has not changed for this many looks. */
const CALM_LOOKS = 3;
const GROWTH_BYTES = 16 * 2 ** 20;
/** The collection of a larger heap would stall the agent for too long. */
const HEAP_MAX_BYTES = 256 * 2 ** 20;

/**
 * Gives back the memory that a large change has needed. V8 does that only for a process that makes hardly any garbage, and an agent
 * with many services never gets that quiet.
 */
export class CalmCollector {
  readonly #heapBytes: () => number;
  #bytes: number;
  #index = 0;
  #calmLooks = 0;

  constructor(heapBytes: () => number = () => getHeapStatistics().total_heap_size) {
    this.#heapBytes = heapBytes;
    this.#bytes = heapBytes();
  }

  /** Call it once a second. `index`: that of the applied log; undefined: a stall could delay a failover now. */
  look(index: number | undefined): void {
    this.#calmLooks = index === this.#index ? this.#calmLooks + 1 : 0;
    this.#index = index ?? this.#index;
    if (this.#calmLooks < CALM_LOOKS) return;
    const bytes = this.#heapBytes();
    if (bytes < this.#bytes + GROWTH_BYTES || bytes > HEAP_MAX_BYTES) return;
    globalThis.gc?.({ type: 'major', flavor: 'last-resort' });
    this.#bytes = this.#heapBytes();
  }
}
