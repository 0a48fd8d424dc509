import type { Instant } from '../../base/instant.ts';
import type { OperationResult } from '../../model/operation.ts';
import type { Work } from './executor-io.ts';
import { isStopped } from './forced-stop.ts';

/** `idle`: nothing more happens before an order. */
type Phase = 'stop-due' | 'stopping' | 'stopped' | 'start-due' | 'starting' | 'started' | 'idle';

/**
 * The steps of one restart that a node begins before the log has its orders (docs/dev/adr/0146). The result of the start
 * waits here for its order. A restart may be forgotten in any phase: the order then repeats the operation, as it does after
 * a restart of the agent.
 */
export class LocalRestart {
  /** The assignment that has failed. */
  readonly assignment: number;
  readonly work: Work;
  #phase: Phase = 'stop-due';
  #started: { readonly result: OperationResult; readonly endedAt: Instant } | undefined;

  constructor(assignment: number, work: Work) {
    this.assignment = assignment;
    this.work = work;
  }

  /** The start runs, or has a result. */
  get hasBegunStart(): boolean {
    return this.#phase === 'starting' || this.#phase === 'started';
  }

  get started(): { readonly result: OperationResult; readonly endedAt: Instant } | undefined {
    return this.#started;
  }

  /** The step that is due. It has only this one chance to begin. */
  takeDue(): 'stop' | 'start' | undefined {
    const phase = this.#phase;
    if (phase !== 'stop-due' && phase !== 'start-due') return undefined;
    this.#phase = 'idle';
    return phase === 'stop-due' ? 'stop' : 'start';
  }

  begun(action: 'stop' | 'start'): void {
    this.#phase = action === 'stop' ? 'stopping' : 'starting';
  }

  /** Returns whether the agent has confirmed that the instance is stopped. */
  stopEnded(result: OperationResult): boolean {
    const isDown = result.status === 'done' && isStopped(result);
    this.#phase = isDown ? 'stopped' : 'idle';
    return isDown;
  }

  askStart(): void {
    if (this.#phase === 'stopped') this.#phase = 'start-due';
  }

  /** A start that the gate has refused is no failure: its order waits for the gate. */
  startEnded(result: OperationResult, endedAt: Instant): void {
    const isRefused = result.status === 'refused';
    this.#phase = isRefused ? 'idle' : 'started';
    if (!isRefused) this.#started = { result, endedAt };
  }
}
