import type { HostAnswer, HostQuestion } from '../api/host-questions.ts';
import type { TrialState } from '../model/fencing/watchdog-trial.ts';
import { TRIAL_LEVEL } from '../model/levels.ts';

export type TrialQuestion = Extract<HostQuestion, { kind: 'watchdog-trial' }>;

export interface WatchdogTrialsOptions {
  readonly level: () => number;
  readonly toHeart: (by: string) => void;
}

/** Passes the request to measure the watchdog to the heart, and keeps what it says about the trial. */
export class WatchdogTrials {
  readonly #options: WatchdogTrialsOptions;
  #state: TrialState = { phase: 'none' };

  constructor(options: WatchdogTrialsOptions) {
    this.#options = options;
  }

  heartSays(state: TrialState): void {
    this.#state = state;
  }

  /** Throws where no trial can begin. */
  answer({ beginFor }: TrialQuestion): HostAnswer {
    if (beginFor !== undefined && this.#state.phase !== 'running') {
      // An older heart would end at the message.
      if (this.#options.level() < TRIAL_LEVEL) {
        throw new Error(`a measurement needs feature level ${TRIAL_LEVEL}`);
      }
      this.#state = { phase: 'running' };
      this.#options.toHeart(beginFor);
    }
    return { kind: 'watchdog-trial', state: this.#state };
  }
}
