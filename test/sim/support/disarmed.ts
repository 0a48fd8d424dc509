import { expect } from 'vitest';
import type { ApiRequest, ApiResponse } from '../../../src/api/requests.ts';
import type { HeartEffect } from '../../../src/core/membership/heart-machine.ts';
import type { NodeEffect } from '../../../src/core/node/node-io.ts';
import type { AgentSpec } from '../../../src/model/agents/agent-spec.ts';
import type { ResourceConfig } from '../../../src/model/config.ts';
import { instanceId } from '../../../src/model/ids.ts';
import type { Disarmed } from '../../../src/model/lease/disarmed.ts';
import type { Host } from '../host.ts';
import { Observer } from '../observer.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import type { Activation } from '../world.ts';
import { Cluster, type ClusterShape, services } from './cluster.ts';

const agents: Readonly<Record<string, AgentSpec>> = {
  vip: { kind: 'address' },
  web: { kind: 'ocf', provider: 'heartbeat', type: 'nginx' },
  db: { kind: 'systemd', unit: 'db' },
};

export const resources: readonly ResourceConfig[] = [
  frontGroup(),
  primitive('db', { kind: 'systemd', unit: 'db' }),
];

/** Records what changes on the hosts, and what the cluster does that could change something. */
export class Changes extends Observer {
  readonly inWorld: string[] = [];
  readonly byCluster: string[] = [];

  override onActivation({ host, instance, why }: Activation): void {
    this.inWorld.push(`${instance} on ${host}: ${why}`);
  }

  override onNodeEffect(host: number, effect: NodeEffect): void {
    const action = effect.kind === 'operate' ? effect.operation.action : effect.kind;
    const isChange = effect.kind === 'operate' && action !== 'monitor' && action !== 'release';
    if (isChange || effect.kind === 'fence-run') this.byCluster.push(`${action} on ${host}`);
  }

  override onHeartEffect(host: number, { kind }: HeartEffect): void {
    const changes = ['set-address', 'remove-address', 'reset-host'];
    if (changes.includes(kind)) this.byCluster.push(`${kind} on ${host}`);
  }

  clear(): void {
    this.inWorld.length = 0;
    this.byCluster.length = 0;
  }
}

/** A cluster with an address, a service of an OCF agent and a unit, and what a person or another manager does beside it. */
export class Disarmable extends Cluster {
  readonly changes: Changes;

  constructor(shape: ClusterShape = {}) {
    const changes = new Changes();
    super({ nodes: 3, resources, ...shape, observers: [changes, ...(shape.observers ?? [])] });
    this.changes = changes;
  }

  /** Starts the hosts, on the first of which another manager runs all services. */
  startBeside(): this {
    this.simulation.powerOnAll();
    this.startByHand(this.host(0));
    this.until(() => this.disarmed()?.holding.length === 0 && this.places().length === 3);
    this.run(6000);
    return this;
  }

  startByHand({ index }: Host, names: readonly string[] = services): void {
    for (const name of names) {
      this.simulation.world.startOutside(
        index,
        instanceId(name),
        agents[name] ?? expect.fail(name),
      );
    }
  }

  stopByHand({ index }: Host, names: readonly string[] = services): void {
    const { world } = this.simulation;
    for (const name of names) {
      if (!world.deleteAddress(index, instanceId(name))) world.kill(index, instanceId(name), true);
    }
  }

  request(request: Readonly<Record<string, unknown>>, to = this.leader()): ApiResponse | undefined {
    return this.askAndWait(to.index, { ...request, by: 'test' } as ApiRequest, 5000);
  }

  /** Disarms the cluster, and waits until all members have released their resources. */
  disarm(plan: { readonly forMs?: number; readonly manager?: string } = {}): void {
    expect(this.request({ kind: 'disarm', ...plan })?.kind).toBe('done');
    this.until(() => this.disarmed()?.holding.length === 0);
  }

  arm(manager?: string): void {
    expect(this.request({ kind: 'arm', manager })?.kind).toBe('done');
  }

  until(isSo: () => boolean, withinMs = 15_000): void {
    const hasCome = this.simulation.waitFor(withinMs, isSo, 200);
    expect(this.simulation.failure).toBeUndefined();
    expect(hasCome, String(isSo)).toBe(true);
  }

  disarmed(host: Host = this.#mostCurrent()): Disarmed | undefined {
    return this.status(host.index)?.facts.disarmed;
  }

  /** Where the services run, by the status. */
  places(): readonly string[] {
    const { instances = [] } = this.status(this.#mostCurrent().index)?.facts ?? {};
    const running = instances.filter(({ role, failed }) => role !== 'stopped' && !failed);
    return running.map(({ instance, node }) => `${instance} ${node}`).sort();
  }

  /** What the end of a lease would not stop. */
  outside(): readonly string[] {
    const { world } = this.simulation;
    return services.filter((name) =>
      this.ownersOf(name).some((host) => world.kernel(host).isOutside(instanceId(name))),
    );
  }

  #mostCurrent(): Host {
    const indexes = this.reports().map((report) => report?.raft.appliedIndex ?? -1);
    return this.host(indexes.indexOf(Math.max(...indexes)));
  }
}
