import { setTimeout as after } from 'node:timers/promises';
import { nextState, type State, stateOf } from '../model/states.ts';
import type { SeenFacts } from './node-watch.ts';
import { SCRIPT_WAIT_MS } from './owners.ts';

/** What a notifier needs of its host. */
export interface NotifierHost {
  facts(): Promise<SeenFacts>;
  /** Keeps the state for the next run of the agent, and runs its scripts. Resolves when they have ended. */
  enter(state: State): Promise<void>;
  /** Resolves when the former MASTER has run its scripts; undefined: there is none to wait for. */
  former?(): Promise<void> | undefined;
  failed(error: unknown): void;
}

export interface NotifierTimes {
  /** An address that was deleted by hand is back within this time, and no script runs for that. */
  readonly settleMs: number;
  /** The scripts of the next state wait this long for those of the last one, which then continue beside them. */
  readonly scriptWaitMs: number;
}

const usualTimes: NotifierTimes = { settleMs: 200, scriptWaitMs: SCRIPT_WAIT_MS };

/**
 * Takes one node through its states, one after the other. A state that is over before its turn is left out. If the
 * scripts of an earlier state end late, those of the present one run again.
 */
export class Notifier {
  readonly #host: NotifierHost;
  readonly #times: NotifierTimes;
  #state: State | undefined;
  #work: Promise<void> | undefined;
  #isOutdated = false;
  /** Scripts that may have undone those of the state have run after them. */
  #mustRepeat = false;
  #isEnded = false;

  /** @param state the state whose scripts have run last; undefined: none has */
  constructor(host: NotifierHost, state: State | undefined, times: NotifierTimes = usualTimes) {
    this.#host = host;
    this.#state = state;
    this.#times = times;
  }

  get state(): State | undefined {
    return this.#state;
  }

  /** The facts may have changed. */
  look(): void {
    this.#isOutdated = true;
    this.#work ??= this.#catchUp();
  }

  /** Runs the scripts of the present state again, or those of the next one. */
  repeat(): void {
    this.#mustRepeat = true;
    this.look();
  }

  /** Resolves when no further script will begin. */
  async end(): Promise<void> {
    this.#isEnded = true;
    await this.#work;
  }

  async #catchUp(): Promise<void> {
    do {
      this.#isOutdated = false;
      await this.#step().catch((error: unknown) => this.#host.failed(error));
    } while (this.#isOutdated && !this.#isEnded);
    this.#work = undefined;
  }

  async #step(): Promise<void> {
    let wanted = stateOf(await this.#host.facts());
    if (this.#state === 'MASTER' && wanted !== 'MASTER') {
      await after(this.#times.settleMs);
      // A node without the address must not remain MASTER while a check has no result.
      wanted = stateOf(await this.#host.facts()) ?? 'BACKUP';
    }
    if (this.#mustRepeat) wanted ??= this.#state;
    if (wanted === undefined || (wanted === this.#state && !this.#mustRepeat) || this.#isEnded)
      return;
    const next = wanted === this.#state ? wanted : nextState(this.#state, wanted);
    const former = next === 'MASTER' ? this.#host.former?.() : undefined;
    if (next !== wanted || former !== undefined) this.#isOutdated = true;
    await (former ?? this.#enter(next));
  }

  async #enter(state: State): Promise<void> {
    this.#state = state;
    this.#mustRepeat = false;
    const scripts = this.#host.enter(state).then(() => {
      if (this.#state !== state) this.repeat();
    });
    const patience = after(this.#times.scriptWaitMs, undefined, { ref: false });
    await Promise.race([scripts, patience]);
  }
}
