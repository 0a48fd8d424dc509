import type { Instant } from '../base/instant.ts';
import type { Machine } from '../base/machine.ts';
import type { Clock, Perform, Turns } from './ports.ts';

/**
 * The one loop around a machine: feeds it inputs one at a time, carries out its effects in order and wakes it at its
 * deadline. Effects may feed new inputs; those are taken after the present step, so a machine is never re-entered.
 */
export class Driver<Input extends { readonly kind: string }, Effect> {
  readonly #machine: Machine<Input, Effect>;
  readonly #wake: Input;
  readonly #perform: Perform<Effect>;
  readonly #clock: Clock;
  readonly #turns: Turns<Input> | undefined;
  readonly #queue: Input[] = [];
  #isRunning = false;
  #isStopped = false;
  #isInTurn = false;
  #alarm: Instant | undefined;

  /**
   * `wake`: the machine's own input that says that its deadline has passed. `turns`: for a machine that works on all inputs
   * of a turn together.
   */
  constructor(
    machine: Machine<Input, Effect>,
    wake: Input,
    perform: Perform<Effect>,
    clock: Clock,
    turns?: Turns<Input>,
  ) {
    this.#machine = machine;
    this.#wake = wake;
    this.#perform = perform;
    this.#clock = clock;
    this.#turns = turns;
  }

  /** Gives the machine an input, and does all that follows from it. */
  feed(input: Input): void {
    if (this.#isStopped) return;
    if (this.#turns !== undefined && !this.#isInTurn) this.#beginTurn(this.#turns);
    this.#run(input);
  }

  /** Nothing is fed or woken any more, also if an effect calls this. */
  stop(): void {
    this.#isStopped = true;
    this.#queue.length = 0;
    this.#clock.setAlarm(undefined, () => {});
  }

  #beginTurn(turns: Turns<Input>): void {
    this.#isInTurn = true;
    turns.atEnd(() => {
      this.#isInTurn = false;
      if (!this.#isStopped) this.#run(turns.ended());
    });
  }

  #run(input: Input): void {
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
    if (!this.#isInTurn) this.#arm();
  }

  #arm(): void {
    if (this.#isStopped) return;
    const at = this.#machine.deadline();
    if (at === this.#alarm || this.#keepsAlarm(at)) return;
    this.#alarm = at;
    this.#clock.setAlarm(at, () => {
      this.#alarm = undefined;
      this.feed(this.#wake);
    });
  }

  /** With turns the deadline changes thousands of times a second: an early wake costs less than a new timer each time. */
  #keepsAlarm(deadline: Instant | undefined): boolean {
    if (this.#turns === undefined || this.#alarm === undefined) return false;
    return deadline === undefined || this.#alarm < deadline;
  }
}
