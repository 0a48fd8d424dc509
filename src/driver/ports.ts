import type { Instant } from '../base/instant.ts';

/** A machine's own monotonic clock (counts suspended time) with one alarm. */
export interface Clock {
  now(): Instant;
  /** Calls back at or soon after an instant, once; replaces the alarm set before. Undefined: no alarm. */
  setAlarm(at: Instant | undefined, callback: () => void): void;
}

/** Carries out the effects of a machine in order; their results are fed back as inputs. */
export type Perform<Effect> = (effect: Effect) => void;

/** A turn of the event loop ends when all sockets that had data were read. */
export interface Turns<Input> {
  /** Calls back once, at the end of the present turn. */
  atEnd(callback: () => void): void;
  /** Returns the machine's own input that says that a turn has ended. */
  ended(): Input;
}
