import { basename } from 'node:path';
import type { FeaturePort, Port, PortAround, Remnant } from '../../daemon/port.ts';
import { directoryRemnants } from '../../daemon/remnants.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import { journal } from '../../runtime/journal.ts';
import { runsConntrackd, syncDirectory, syncResource } from './model.ts';
import type { ConnectionKeeper } from './port/connection-keeper.ts';

export const featurePort: FeaturePort = { open: (around) => new GatewayPort(around) };

/** Loads what conntrackd needs, in a cluster that has `keep-connections`. */
class GatewayPort implements Port {
  readonly #around: PortAround;
  #config: unknown;
  #isUsed = false;
  #loading: Promise<ConnectionKeeper> | undefined;
  #keeper: ConnectionKeeper | undefined;

  constructor(around: PortAround) {
    this.#around = around;
  }

  look(): void {
    if (this.#keeper !== undefined) this.#keeper.look();
    else void this.#load();
  }

  prepare(operation: Operation): Promise<void> | undefined {
    if (operation.action !== 'start') return undefined;
    return this.#load()
      ?.then((keeper) => keeper.prepare(operation))
      .catch((error: unknown) => journal('error', `agent: connections are not kept: ${error}`));
  }

  finished(operation: Operation, result: OperationResult): void {
    this.#keeper?.finished(operation, result);
  }

  async remnants(): Promise<readonly Remnant[]> {
    return directoryRemnants(this.#around, this.#around.directories.run, (name) =>
      name === basename(syncDirectory) ? syncResource : undefined,
    );
  }

  #load(): Promise<ConnectionKeeper> | undefined {
    const { config } = this.#around.state();
    if (config !== this.#config) [this.#config, this.#isUsed] = [config, runsConntrackd(config)];
    if (!this.#isUsed) return undefined;
    this.#loading ??= import('./port/connection-keeper.ts').then(({ ConnectionKeeper: Keeper }) => {
      this.#keeper = new Keeper(this.#around);
      return this.#keeper;
    });
    return this.#loading;
  }
}
