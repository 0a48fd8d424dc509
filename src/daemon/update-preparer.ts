import type { NodeInput } from '../core/node/node-io.ts';
import type { Lack } from '../model/readiness/lacks.ts';
import type { Need } from '../model/readiness/needs.ts';
import type { PreparationAttempt } from '../model/updates/preparation.ts';
import type { Device } from '../runtime/gate/devices.ts';
import { journal } from '../runtime/journal.ts';
import { findLacks } from '../runtime/readiness/find-lacks.ts';
import { HostListeners } from '../runtime/readiness/listeners.ts';
import { featureRunners } from '../runtime/resources/runner.ts';
import type { FeaturePorts } from './feature-ports.ts';

export interface PreparerOptions {
  readonly devices: () => Promise<readonly Device[]>;
  readonly ports: Pick<FeaturePorts, 'test'>;
  readonly feed: (input: NodeInput) => void;
}

/** Does on this host all that can be done for the next start of a resource while it still runs (ADR 141). */
export class UpdatePreparer {
  readonly #options: PreparerOptions;
  readonly #running = new Map<number, AbortController>();

  constructor(options: PreparerOptions) {
    this.#options = options;
  }

  /** As in all reports of readiness, only a clear answer is a lack. */
  async prepare(attempt: PreparationAttempt): Promise<void> {
    const { id, resource } = attempt;
    const abort = new AbortController();
    this.#running.set(id, abort);
    const lack = await this.#firstLack(attempt, abort.signal).catch(
      (error: unknown) =>
        void journal('warning', `agent: the update of ${resource} could not be prepared: ${error}`),
    );
    this.#running.delete(id);
    this.#options.feed({ kind: 'update-prepared', id, lack });
  }

  cancel(id: number): void {
    this.#running.get(id)?.abort();
  }

  /** The tests come last, so that they are fresh after a long download. */
  async #firstLack(
    { definitions, needs, isRecheck }: PreparationAttempt,
    signal: AbortSignal,
  ): Promise<Lack | undefined> {
    let lack = await this.#unmet(needs.filter(({ mayPull }) => isRecheck || !mayPull));
    for (const definition of isRecheck ? [] : definitions) {
      const runner = featureRunners.find(({ kind }) => kind === definition.agent.kind);
      lack ??= await runner?.download?.(definition, signal);
    }
    for (const { id } of definitions) lack ??= await this.#options.ports.test(id);
    return lack;
  }

  async #unmet(needs: readonly Need[]): Promise<Lack | undefined> {
    const kinds = new Set(needs.map(({ kind }) => kind));
    const hasDevices = kinds.has('address') || kinds.has('device');
    const devices = hasDevices ? await this.#options.devices().catch(() => undefined) : undefined;
    const listeners = kinds.has('port') ? await new HostListeners().look() : undefined;
    return (await findLacks(needs, { devices, listeners }))[0];
  }
}
