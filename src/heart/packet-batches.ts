/** From this number of peers on, packets arrive more often than once in a pause. */
const peersMin = 100;
const pauseMs = 3;
/** Node.js reads up to 32 packets of a socket in one turn of its loop: after this many, more may be waiting. */
const backlogPackets = 32;

/**
 * A voter of a large cluster gets thousands of heartbeats a second, and a wake-up for each one would cost more than its
 * answer. So after it has read them all, its process sleeps for a moment and the next ones collect in the sockets. An ack is
 * late by at most that pause, which is nothing against the intervals of such a cluster.
 */
export class PacketBatches {
  readonly #cell = new Int32Array(new SharedArrayBuffer(4));
  #isWanted = false;
  #arrived = 0;

  /** `peers`: the number of nodes whose heartbeats this one gets. */
  configure(peers: number): void {
    this.#isWanted = peers >= peersMin;
  }

  arrived(): void {
    if (!this.#isWanted) return;
    this.#arrived += 1;
    if (this.#arrived === 1) setImmediate(this.#pause);
  }

  readonly #pause = (): void => {
    if (this.#arrived < backlogPackets) Atomics.wait(this.#cell, 0, 0, pauseMs);
    this.#arrived = 0;
  };
}
