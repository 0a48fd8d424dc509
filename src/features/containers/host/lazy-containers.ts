import { existsSync } from 'node:fs';
import type { InstanceId } from '../../../model/ids.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { journal } from '../../../runtime/journal.ts';
import type { Containers, ContainersOptions } from './containers.ts';

/** Loads the agent `container` only on a node that uses it. */
export class LazyContainers {
  readonly #options: ContainersOptions;
  #containers: Containers | undefined;

  constructor(options: ContainersOptions) {
    this.#options = options;
    // A container that the heart has killed while no agent ran must be removed also without an order.
    if (!existsSync(options.recordDirectory)) return;
    this.#load().catch((error: unknown) =>
      journal('warning', `agent: the containers cannot be examined: ${error}`),
    );
  }

  async perform(operation: Operation, signal: AbortSignal): Promise<OperationResult> {
    return await (await this.#load()).perform(operation, signal);
  }

  unwatch(instance: InstanceId): void {
    this.#containers?.unwatch(instance);
  }

  close(): void {
    this.#containers?.close();
  }

  async #load(): Promise<Containers> {
    const loaded = await import('./containers.ts');
    this.#containers ??= new loaded.Containers(this.#options);
    return this.#containers;
  }
}
