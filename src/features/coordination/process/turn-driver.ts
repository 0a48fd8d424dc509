import type { Instant } from '../../../base/instant.ts';
import type { Clock, Perform } from '../../../driver/ports.ts';
import type { CoordinationEffect, CoordinationInput } from '../core/contract.ts';
import type { CoordinationMachine } from '../core/machine.ts';

/**
 * The loop around the machine. It differs from the agent's driver in that it ends turns: when all sockets that had data
 * were read, the machine works on everything together. The alarm is only moved to an
 * earlier time, because the deadline changes with every entry.
 */
export class TurnDriver {
  readonly #machine: CoordinationMachine;
  readonly #perform: Perform<CoordinationEffect>;
  readonly #clock: Clock;
  readonly #queue: CoordinationInput[] = [];
  #isRunning = false;
  #isStopped = false;
  #turn: NodeJS.Immediate | undefined;
  #alarm: Instant | undefined;

  constructor(machine: CoordinationMachine, perform: Perform<CoordinationEffect>, clock: Clock) {
    this.#machine = machine;
    this.#perform = perform;
    this.#clock = clock;
  }

  feed(input: CoordinationInput): void {
    if (this.#isStopped) return;
    this.#turn ??= setImmediate(() => this.#endTurn());
    this.#run(input);
  }

  /** Nothing is fed or woken any more. */
  stop(): void {
    this.#isStopped = true;
    this.#queue.length = 0;
    clearImmediate(this.#turn);
    this.#clock.setAlarm(undefined, () => {});
  }

  #endTurn(): void {
    this.#turn = undefined;
    this.#run({ kind: 'turn-ended', wallClockMs: Date.now() });
    this.#arm();
  }

  /** Effects may bring new inputs: those are taken after the present step. */
  #run(input: CoordinationInput): void {
    this.#queue.push(input);
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) {
        for (const effect of this.#machine.step(next, this.#clock.now())) this.#perform(effect);
      }
    } finally {
      this.#isRunning = false;
    }
  }

  #arm(): void {
    const at = this.#machine.deadline();
    if (this.#isStopped || at === undefined) return;
    if (this.#alarm !== undefined && this.#alarm <= at) return;
    this.#alarm = at;
    this.#clock.setAlarm(at, () => {
      this.#alarm = undefined;
      this.feed({ kind: 'wake' });
    });
  }
}
