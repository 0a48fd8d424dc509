import type { InstanceId } from '../../model/ids.ts';
import type { Operation } from '../../model/operation.ts';

/** Helpers that a start leaves running, such as those that announce an address, end within seconds. */
const helperMs = 10_000;

/**
 * Knows the instances whose service consists of processes that the cluster has started. If their agent reports them as
 * running without any such process, they were started outside the cluster, for example from a login session.
 */
export class KnownServices {
  readonly #helperMs: number;
  /** Agent and parameters with which the processes of an instance are watched. */
  readonly #watched = new Map<InstanceId, string>();
  /** The same for processes that were a service. Kept after a stop: the next start may find the service running. */
  readonly #services = new Map<InstanceId, string>();

  constructor(longestHelperMs: number = helperMs) {
    this.#helperMs = longestHelperMs;
  }

  /** @param isUnit a systemd unit belongs to the instance: it may run without a process */
  watched(operation: Operation, isUnit: boolean): void {
    if (isUnit) this.#watched.delete(operation.instance);
    else this.#watched.set(operation.instance, definitionOf(operation));
  }

  /** The same processes continue with other parameters. */
  reloaded(operation: Operation): void {
    const { instance } = operation;
    for (const known of [this.#watched, this.#services]) {
      if (known.has(instance)) known.set(instance, definitionOf(operation));
    }
  }

  /** The oldest of the watched processes has ended at this age. */
  ended(instance: InstanceId, ageMs: number): void {
    const definition = this.#watched.get(instance);
    if (definition !== undefined && ageMs >= this.#helperMs) {
      this.#services.set(instance, definition);
    }
  }

  forget(instance: InstanceId): void {
    this.#watched.delete(instance);
    this.#services.delete(instance);
  }

  has(operation: Operation): boolean {
    return this.#services.get(operation.instance) === definitionOf(operation);
  }
}

/** With other parameters, an agent may need no process. */
function definitionOf({ agent, parameters }: Operation): string {
  return JSON.stringify([agent, parameters]);
}
