import type { NodeContext } from '../context.ts';
import type { CurrentReads } from '../log/current-reads.ts';

/** A2: an earlier agent may have applied more of the log than this one has, and adopted what an old entry releases. */
export class Currency {
  readonly #reads: CurrentReads;
  #state: 'unknown' | 'asked' | 'current' = 'unknown';

  constructor(reads: CurrentReads) {
    this.#reads = reads;
  }

  /** Asks the leader until this agent has caught up once. */
  isReached(context: NodeContext): boolean {
    if (this.#state === 'unknown' && context.raft.leader !== undefined) {
      this.#state = 'asked';
      this.#reads.ask((isCurrent) => {
        this.#state = isCurrent ? 'current' : 'unknown';
        if (isCurrent) context.changed();
      }, context);
    }
    return this.#state === 'current';
  }
}
