export interface LatencyReport {
  readonly leastMs: number;
  readonly averageMs: number;
  readonly greatestMs: number;
}

/** Times between request and answer, in ms. */
export class Latency {
  #count = 0;
  #sum = 0;
  #least = 0;
  #greatest = 0;
  last = 0;

  add(ms: number): void {
    this.#least = this.#count === 0 ? ms : Math.min(this.#least, ms);
    this.#greatest = Math.max(this.#greatest, ms);
    this.last = ms;
    this.#sum += ms;
    this.#count += 1;
  }

  get report(): LatencyReport {
    const averageMs = this.#count === 0 ? 0 : this.#sum / this.#count;
    return { leastMs: this.#least, averageMs, greatestMs: this.#greatest };
  }
}
