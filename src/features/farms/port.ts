import { join } from 'node:path';
import type { Topic } from '../../api/declared/declaration.ts';
import type { FeaturePort, Port, PortAround, Remnant } from '../../daemon/port.ts';
import { directoryRemnants } from '../../daemon/remnants.ts';
import { type InstanceId, primitiveOf, resourceId } from '../../model/ids.ts';
import type { Operation } from '../../model/operation.ts';
import { journal } from '../../runtime/journal.ts';
import { liveHandovers } from '../handover/state.ts';
import type { FarmKeeper, FarmKeeperOptions } from './balancer/farm-keeper.ts';
import { balancerName, farmOf } from './model.ts';
import { farmReports, tablePeers } from './node.ts';

export const featurePort: FeaturePort = { open: farmPort };

function farmPort(around: PortAround): Port {
  const { self, clusterId, state, ask } = around;
  return new FarmPort(around, {
    self,
    clusterId,
    config: () => state().config,
    catalog: async () => {
      const answer = await ask({ kind: 'catalog', after: undefined });
      return answer.kind === 'catalog' ? answer.catalog : undefined;
    },
    reported: (farm) =>
      farmReports(state())
        .find(({ name }) => name === farm)
        ?.balancers.find(({ node }) => node === self),
    peers: (farm) => tablePeers(state(), farm, self),
    ask,
  });
}

/** Loads what a load balancer needs, on nodes that have one. */
class FarmPort implements Port {
  readonly #around: PortAround;
  readonly #options: FarmKeeperOptions;
  #loading: Promise<FarmKeeper> | undefined;
  #keeper: FarmKeeper | undefined;

  constructor(around: PortAround, options: FarmKeeperOptions) {
    this.#around = around;
    this.#options = options;
  }

  /** The topic `catalog` covers the configuration and the services. */
  changed(topic: Topic): void {
    if (topic !== 'catalog') return;
    if (this.#keeper !== undefined) this.#keeper.changed();
    else if (this.#isNeeded()) void this.#load();
  }

  look(): void {
    this.#keeper?.look();
  }

  /** A balancer starts after its file is there, and stops softly at the end of a drain. */
  prepare({ action, agent, instance }: Operation): Promise<void> | undefined {
    if (action === 'stop' && this.#hasClients(instance)) {
      const processes = (): readonly number[] => this.#around.resources.processesOf(instance);
      return import('./balancer/soft-stop.ts').then(({ softStop }) => softStop(processes));
    }
    if (action !== 'start' || agent.kind !== 'process' || !this.#isNeeded()) return undefined;
    return this.#load()
      .then((keeper) => keeper.prepare(instance))
      .catch((error: unknown) =>
        journal('error', `agent: a balancer cannot be prepared: ${error}`),
      );
  }

  async remnants(): Promise<readonly Remnant[]> {
    const { run, state } = this.#around.directories;
    return [run, state].flatMap((directory) =>
      directoryRemnants(this.#around, join(directory, 'farms'), (farm) =>
        resourceId(balancerName(farm)),
      ),
    );
  }

  close(): void {
    this.#keeper?.stop();
  }

  #hasClients(instance: InstanceId): boolean {
    const { self, state } = this.#around;
    const farmNameOf = (id: string): string | undefined =>
      farmOf(state().config?.farms, id)?.farm.name;
    const farm = farmNameOf(primitiveOf(instance));
    const own =
      farm === undefined ? [] : liveHandovers(state()).filter(({ node }) => node === self);
    return own.some(({ resource, left }) => left && farmNameOf(resource) === farm);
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
