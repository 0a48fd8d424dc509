import { expect } from 'vitest';
import type { ApiRequest, ApiResponse } from '../../../src/api/requests.ts';
import { writeConfig } from '../../../src/model/config-file/write-config.ts';
import { primitiveOf, resourceId } from '../../../src/model/ids.ts';
import { withSwitch } from '../../../src/model/resources/resource-switch.ts';
import type { Host } from '../host.ts';
import { Observer } from '../observer.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import type { Activation } from '../world.ts';
import { Cluster, type ClusterShape } from './cluster.ts';

class AddressChanges extends Observer {
  all: Activation[] = [];

  override onActivation(change: Activation): void {
    if (change.instance === 'vip') this.all.push(change);
  }
}

/** Two nodes of which one votes, with a group `front` that may overlap and a resource `db` that may not. */
export class Pair extends Cluster {
  readonly voter: Host;
  readonly learner: Host;
  readonly #changes: AddressChanges;

  constructor({ isWarm = true, ...shape }: ClusterShape & { readonly isWarm?: boolean } = {}) {
    const resources = [
      frontGroup({ overlap: 'allowed' }, isWarm),
      primitive('db', { kind: 'process' }),
    ];
    const changes = new AddressChanges();
    super({ nodes: 2, resources, observers: [changes], ...shape });
    this.#changes = changes;
    this.start();
    this.voter = this.leader();
    this.learner = this.otherThan(this.voter);
  }

  /** The address and the server of a host. A restart of the server makes a new object. */
  front({ index }: Host): readonly unknown[] {
    const things = [...this.simulation.world.kernel(index).things.values()];
    const address = this.ownersOf('vip').includes(index) ? ['vip'] : [];
    return [...address, ...things.filter(({ instance }) => primitiveOf(instance) === 'web')];
  }

  /** The host keeps its address and its server, and the other one never gets the address. */
  keepsServing(host: Host, action: () => void, forMs = 20_000): void {
    const before = this.front(host);
    expect(before).toHaveLength(2);
    this.#changes.all = [];
    action();
    this.run(forMs);
    expect(this.#changes.all).toEqual([]);
    expect(this.front(host).filter((thing) => before.includes(thing))).toHaveLength(2);
  }

  reboot(host: Host): void {
    host.powerOff();
    this.run(1000);
    host.powerOn();
    this.run(12_000);
  }

  order(host: Host, request: object): ApiResponse | undefined {
    return this.askAndWait(host.index, { by: 'test', ...request } as ApiRequest, 11_000);
  }

  /** `resource stop` or `resource start`, as the command does it. */
  switch(host: Host, name: string, stopped: boolean): ApiResponse | undefined {
    const item = { resource: resourceId(name), stopped, by: 'test' };
    if (this.status(host.index)?.interim) return this.order(host, { kind: 'switch', ...item });
    return this.edit(host, (config) => withSwitch(config, item));
  }

  edit(host: Host, change: Parameters<Cluster['configure']>[0]): ApiResponse | undefined {
    const read = this.order(host, { kind: 'config' });
    if (read?.kind !== 'config') return read;
    const config = { ...read.config, ...change(read.config) };
    const text = { source: writeConfig(config), what: 'a change', dryRun: false };
    return this.order(host, { kind: 'configure', config, ifVersion: read.version, ...text });
  }
}

export function recover(
  cluster: Cluster,
  on: Host,
  ...lost: readonly Host[]
): ApiResponse | undefined {
  const word = { lost: lost.map(({ id }) => id), newDatagramSecret: undefined, by: 'test' };
  return cluster.askAndWait(on.index, { kind: 'recover', dryRun: false, ...word }, 11_000);
}
