import type { InstanceId } from '../../model/ids.ts';
import type { OperationResult } from '../../model/operation.ts';
import { NOT_RUNNING, type Order } from '../../model/status.ts';

/** What this agent has seen of its instances. Across the end of a membership, the log only knows what may still run. */
export class OwnRuns {
  readonly #mayRun = new Map<InstanceId, boolean>();
  /** No incarnation has run on this host before this agent. */
  #isSinceBoot = false;

  booted(): void {
    this.#isSinceBoot = true;
  }

  starting(instance: InstanceId): void {
    this.#mayRun.set(instance, true);
  }

  answered({ instance, action }: Order, { status, exitCode }: OperationResult): void {
    const isGone = exitCode === NOT_RUNNING || (action === 'stop' && exitCode === 0);
    this.#mayRun.set(instance, status !== 'done' || !isGone);
  }

  isStopped(instance: InstanceId): boolean {
    return !(this.#mayRun.get(instance) ?? !this.#isSinceBoot);
  }
}
