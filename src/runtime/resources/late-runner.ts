import type { InstanceId } from '../../model/ids.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import { journal } from '../journal.ts';
import type { FeatureRunner, Runner, RunnerAround } from './runner.ts';

/** Loads the runner of a feature only on a node that uses it. */
export class LateRunner implements Runner {
  readonly reportsEnds: boolean;
  readonly #feature: FeatureRunner;
  readonly #around: RunnerAround;
  #loading: Promise<Runner> | undefined;
  #runner: Runner | undefined;

  constructor(feature: FeatureRunner, around: RunnerAround) {
    this.reportsEnds = feature.reportsEnds === true;
    this.#feature = feature;
    this.#around = around;
    if (feature.hasLeftovers?.(around.runDirectory) !== true) return;
    this.#load().catch((error: unknown) =>
      journal('warning', `agent: the ${feature.kind}s cannot be examined: ${error}`),
    );
  }

  async perform(operation: Operation, signal: AbortSignal): Promise<OperationResult> {
    return await (await this.#load()).perform(operation, signal);
  }

  unwatch(instance: InstanceId): void {
    this.#runner?.unwatch?.(instance);
  }

  close(): void {
    this.#runner?.close?.();
  }

  /** After a failure the next operation tries again. */
  async #load(): Promise<Runner> {
    this.#loading ??= this.#feature.load(this.#around);
    try {
      this.#runner = await this.#loading;
      return this.#runner;
    } catch (error) {
      this.#loading = undefined;
      throw error;
    }
  }
}
