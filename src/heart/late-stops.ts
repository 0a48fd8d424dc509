import { notStoppedText } from '../core/membership/gate.ts';
import type { HeartNote } from '../core/membership/heart-machine.ts';
import type { ResetRecord } from './reset-record.ts';

type StopRecord = Pick<ResetRecord, 'expect' | 'stopWaits' | 'leaseIs'>;

/** Follows the stops of the heart, and foresees the reset at the end of one that is late (R10). */
export class LateStops {
  readonly #record: StopRecord;
  /** Why everything is being stopped; undefined: the agent has asked for it. */
  #cause: string | undefined;
  /** For each gate that is closing: how often its processes were killed. */
  readonly #kills = new Map<number, number>();
  #hasLease = false;

  constructor(record: StopRecord) {
    this.#record = record;
  }

  noted(note: HeartNote): void {
    if (note.kind === 'lease-gained') {
      if (this.#kills.size === 0) this.#cause = undefined;
      this.#hasLease = true;
      this.#record.leaseIs(true);
    } else if (note.kind === 'lease-ended') {
      this.#cause ??= 'it had lost its lease';
      this.#hasLease = false;
      this.#record.leaseIs(false);
    } else if (note.kind === 'put-down') {
      if (this.#hasLease) this.#cause = undefined;
    } else if (note.kind === 'deadline-passed') {
      this.#cause = `the time for the resources of ticket ${note.ticket} had ended`;
    }
  }

  /** A cause of the next stop that the heart's machine does not know. */
  because(cause: string): void {
    this.#cause ??= cause;
  }

  /** A signal was sent to the processes of a gate. */
  signalled(gate: number, signal: 'term' | 'kill'): void {
    this.#kills.set(gate, (this.#kills.get(gate) ?? 0) + (signal === 'kill' ? 1 : 0));
  }

  /** `left`: what is still in the gate. A process that can be killed has ended before the second kill. */
  progress(gate: number, left: readonly string[]): void {
    const kills = this.#kills.get(gate);
    if (kills === undefined) return;
    if (left.length === 0) {
      this.#kills.delete(gate);
      if (this.#kills.size === 0) this.#record.stopWaits(undefined);
      return;
    }
    const reason = this.reason(notStoppedText(left));
    this.#record.stopWaits(reason);
    if (kills > 1) this.#record.expect('late-stop', reason);
  }

  /** The whole reason of a reset, from what has not stopped. */
  reason(notStopped: string): string {
    return `${this.#cause ?? 'it had to stop its resources'}, and ${notStopped}`;
  }
}
