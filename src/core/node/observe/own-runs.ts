import type { InstanceId } from '../../../model/ids.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { NOT_RUNNING, runningCodes } from '../../../model/status.ts';

/**
 * What this agent has seen of its instances. Across the end of a lease or a membership, the log only knows what may
 * still run.
 */
export class OwnRuns {
  readonly #mayRun = new Map<InstanceId, boolean>();
  readonly #underWay = new Map<number, Pick<Operation, 'instance' | 'action'>>();
  /** No incarnation has run on this host before this agent. */
  #isSinceBoot = false;
  /** The instances that have shown signs of life since the gate was shut; undefined: it never was. */
  #sinceShut: Set<InstanceId> | undefined;

  booted(): void {
    this.#isSinceBoot = true;
  }

  gateShut(): void {
    this.#sinceShut = new Set();
    this.#underWay.clear();
  }

  began({ id, instance, action }: Operation): void {
    if (action !== 'notify') this.#underWay.set(id, { instance, action });
    if (action === 'start') this.#saw(instance, true);
  }

  ended(id: number, { status, exitCode }: OperationResult): void {
    const operation = this.#underWay.get(id);
    this.#underWay.delete(id);
    if (operation === undefined || status !== 'done') return;
    const isGone = exitCode === NOT_RUNNING || (operation.action === 'stop' && exitCode === 0);
    const isUnclear = operation.action === 'monitor' && !isGone && !runningCodes.includes(exitCode);
    if (!isUnclear) this.#saw(operation.instance, !isGone);
  }

  /** The runtime has reported the end of its process. */
  exited(instance: InstanceId): void {
    this.#saw(instance, false);
  }

  isStopped(instance: InstanceId): boolean {
    return !(this.#mayRun.get(instance) ?? !this.#isSinceBoot);
  }

  /** The instances that ran when this agent last saw them. */
  get seenRunning(): readonly InstanceId[] {
    return [...this.#mayRun].flatMap(([instance, mayRun]) => (mayRun ? [instance] : []));
  }

  /** If it needs a lease, it has ended then. The log shows that only after the next monitor. */
  isUnseenSinceShut(instance: InstanceId): boolean {
    return this.#sinceShut?.has(instance) === false;
  }

  #saw(instance: InstanceId, mayRun: boolean): void {
    this.#mayRun.set(instance, mayRun);
    if (mayRun) this.#sinceShut?.add(instance);
  }
}
