import * as registry from '../../features/way-runners.ts';
import type { InstanceId } from '../../model/ids.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import type { RunnerAround } from './runner.ts';

/** The work on the host for addresses with `via`. */
export interface WayRunner {
  /**
   * Carries out any operation of such an address. The lease removes the address without an operation, and a new agent
   * finds one that is set by a monitor.
   * @param onHost does the same operation as for every address: it sets, removes or looks for it on this host
   */
  perform(
    operation: Operation,
    onHost: () => Promise<OperationResult>,
    signal: AbortSignal,
  ): Promise<OperationResult>;
  close?(): void;
}

export interface WayAround extends Omit<RunnerAround, 'onExited' | 'onFinished'> {
  /** Asks for a monitor of a running instance, whose result may have changed. */
  readonly onDoubt: (instance: InstanceId, detail: string) => void;
}

/** A feature exports it from its `way-runner.ts`. Every agent loads that file, so it loads the rest with `import()`. */
export interface FeatureWayRunner {
  /** The values of `via` that it stands for. */
  readonly names: readonly string[];
  /** Called before the first operation of such an address, which may be a probe. */
  load(around: WayAround): Promise<WayRunner>;
}

/** Passes the operations of addresses to the runners of their ways. */
export class AddressWays implements WayRunner {
  readonly #around: WayAround;
  readonly #loading = new Map<FeatureWayRunner, Promise<WayRunner>>();
  readonly #loaded: WayRunner[] = [];

  constructor(around: WayAround) {
    this.#around = around;
  }

  perform(
    operation: Operation,
    onHost: () => Promise<OperationResult>,
    signal: AbortSignal,
  ): Promise<OperationResult> {
    const { via = '' } = operation.parameters;
    const way = Object.values<FeatureWayRunner>(registry).find(({ names }) => names.includes(via));
    if (way === undefined) return onHost();
    return this.#load(way).then((runner) => runner.perform(operation, onHost, signal));
  }

  close(): void {
    for (const runner of this.#loaded) runner.close?.();
  }

  /** After a failure the next operation tries again. */
  #load(way: FeatureWayRunner): Promise<WayRunner> {
    const known = this.#loading.get(way);
    if (known !== undefined) return known;
    const loading = way.load(this.#around);
    this.#loading.set(way, loading);
    loading.then(
      (runner) => this.#loaded.push(runner),
      () => this.#loading.delete(way),
    );
    return loading;
  }
}
