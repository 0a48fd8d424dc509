import type { Operation } from '../../model/operation.ts';
import { journal } from '../../runtime/journal.ts';
import type { FarmKeeper, FarmKeeperOptions } from './balancer/farm-keeper.ts';

/** Loads what a load balancer needs, on nodes that have one. */
export class FarmPort {
  readonly #options: FarmKeeperOptions;
  #loading: Promise<FarmKeeper> | undefined;
  #keeper: FarmKeeper | undefined;

  constructor(options: FarmKeeperOptions) {
    this.#options = options;
  }

  /** The configuration or the services may have changed. */
  changed(): void {
    if (this.#keeper !== undefined) this.#keeper.changed();
    else if (this.#isNeeded()) void this.#load();
  }

  /** To be called every second. */
  look(): void {
    this.#keeper?.look();
  }

  /** Performs an operation; the start of a balancer after its file is there. */
  perform(operation: Operation, begin: () => void): void {
    if (operation.action !== 'start' || operation.agent.kind !== 'process' || !this.#isNeeded()) {
      return begin();
    }
    void this.#load()
      .then((keeper) => keeper.prepare(operation.instance))
      .catch((error: unknown) => journal('error', `agent: a balancer cannot be prepared: ${error}`))
      .then(begin);
  }

  stop(): void {
    this.#keeper?.stop();
  }

  #isNeeded(): boolean {
    const { config, self } = this.#options;
    return config()?.farms?.some(({ on }) => on.includes(self)) ?? false;
  }

  #load(): Promise<FarmKeeper> {
    this.#loading ??= import('./balancer/farm-keeper.ts').then(({ FarmKeeper: Keeper }) => {
      this.#keeper = new Keeper(this.#options);
      return this.#keeper;
    });
    return this.#loading;
  }
}
