import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import type { Prng } from '../../src/base/prng.ts';
import { type ClusterConfig, defaultNode, type ResourceConfig } from '../../src/model/config.ts';
import { resourceId } from '../../src/model/ids.ts';
import { exponential, forkPrng } from './random-streams.ts';
import { cachesClone, primitive } from './sample-cluster.ts';
import type { Simulation } from './simulation.ts';

/** A write that the cluster has acknowledged. */
export interface Acknowledged {
  /** Who asked; unique, and part of the command in the log. */
  readonly by: string;
  readonly index: number;
  readonly atMs: number;
}

/** Reads of the configuration are linearizable: each shows what any client had seen or written before it was asked for. */
export class KnownVersion {
  readonly #simulation: Simulation;
  #newest = 0;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  written(version: number): void {
    this.#newest = Math.max(this.#newest, version);
  }

  read(host: number, answered: (response: Extract<ApiResponse, { kind: 'config' }>) => void): void {
    const least = this.#newest;
    this.#simulation.request(host, { kind: 'config' }, (response) => {
      if (response.kind !== 'config') return;
      const { isCurrent, version } = response;
      if (isCurrent) this.written(version);
      if (isCurrent && version < least) {
        const text = `${this.#simulation.names[host]} showed version ${version} of the configuration after a client knew version ${least}`;
        this.#simulation.fail('safety', 'stale-read', text);
      }
      answered(response);
    });
  }
}

/** Clients that ask agents for changes, and remember what was promised to them. */
export class Workload {
  readonly #simulation: Simulation;
  readonly #prng: Prng;
  readonly #everyMs: number;
  readonly acknowledged: Acknowledged[] = [];
  asked = 0;
  /** Grows with each `end`, so that the clients of an earlier `begin` stop. */
  #round = 0;
  readonly #version: KnownVersion;

  constructor(simulation: Simulation, everyMs: number) {
    this.#simulation = simulation;
    this.#prng = forkPrng(simulation.seed, 'workload');
    this.#everyMs = everyMs;
    this.#version = new KnownVersion(simulation);
  }

  begin(): void {
    const round = this.#round;
    const pauseMs = exponential(this.#prng, this.#everyMs);
    this.#simulation.queue.after(pauseMs, () => {
      if (this.#round !== round) return;
      this.#ask();
      this.begin();
    });
  }

  end(): void {
    this.#round += 1;
  }

  #ask(): void {
    const host = this.#prng.integer(0, this.#simulation.hosts.length - 1);
    this.asked += 1;
    const by = `client-${this.asked}`;
    const draw = this.#prng.fraction();
    if (draw < 0.5) this.#reconfigure(host, by);
    else if (draw < 0.95) this.#write(host, by, this.#wish(by));
    else this.#leave(host, by);
  }

  #wish(by: string): ApiRequest {
    const { prng, names } = { prng: this.#prng, names: this.#simulation.names };
    const resource = resourceId(prng.pick(['front', 'db', 'backup']));
    const draw = prng.fraction();
    if (draw < 0.4) return { kind: 'move', resource, to: prng.pick(names), by };
    if (draw < 0.5) return { kind: 'move', resource, to: undefined, by };
    if (draw < 0.75)
      return { kind: 'restart', together: undefined, stoppedOn: undefined, resource, by };
    if (draw < 0.95) return { kind: 'cleanup', resource, node: undefined, by };
    return { kind: 'transfer-leadership', to: undefined, by };
  }

  #leave(host: number, by: string): void {
    const simulation = this.#simulation;
    simulation.note(`${simulation.names[host]} is asked to leave`);
    simulation.request(host, { kind: 'leave', keepReleased: undefined, by }, () => {});
    simulation.queue.after(15_000, () => simulation.host(host).powerOn());
  }

  #reconfigure(host: number, by: string): void {
    const change = this.#prng.fraction();
    const node = this.#prng.pick(this.#simulation.names);
    this.#version.read(host, (response) => {
      const config = changed(response.config, change, node, by);
      const ifVersion = response.version;
      const what = `change by ${by}`;
      const request = { config, source: by, ifVersion, by, what, dryRun: false };
      this.#write(host, by, { kind: 'configure', ...request });
    });
  }

  #write(host: number, by: string, request: ApiRequest): void {
    // Never within the answer to another request: a machine takes one input at a time.
    this.#simulation.queue.after(1, () => {
      this.#simulation.request(host, request, (response) => this.#answered(by, request, response));
    });
  }

  #answered(by: string, request: ApiRequest, response: ApiResponse): void {
    if (response.kind !== 'done' || request.kind === 'transfer-leadership') return;
    // The client that wrote it may notify another one, which then reads.
    if (request.kind === 'configure' && response.changed) {
      this.#version.written(response.index);
    }
    this.acknowledged.push({ by, index: response.index, atMs: this.#simulation.now });
  }
}

function changed(config: ClusterConfig, draw: number, node: string, by: string): ClusterConfig {
  const settings = config.nodes[node] ?? defaultNode;
  if (draw < 0.25) {
    const nodes = { ...config.nodes, [node]: { ...settings, standby: !settings.standby } };
    return { ...config, nodes };
  }
  if (draw < 0.35) {
    // A node that loses its vote leaves the voter set, and comes back later: R14 and R15 have work.
    const role = settings.role === 'auto' ? 'learner' : 'auto';
    return { ...config, nodes: { ...config.nodes, [node]: { ...settings, role } } };
  }
  if (draw < 0.6) {
    const attributes = { ...settings.attributes, changed: by };
    return { ...config, nodes: { ...config.nodes, [node]: { ...settings, attributes } } };
  }
  if (draw < 0.7) return toggled(config, primitive('extra', { kind: 'process' }));
  if (draw < 0.8) return toggled(config, cachesClone());
  const resources = config.resources.map((resource) =>
    resource.kind === 'primitive' && resource.id === 'db'
      ? { ...resource, parameters: { ...resource.parameters, option: by } }
      : resource,
  );
  return { ...config, resources };
}

/** Adds the resource if it is missing, otherwise removes it. */
function toggled(config: ClusterConfig, resource: ResourceConfig): ClusterConfig {
  const others = config.resources.filter(({ id }) => id !== resource.id);
  const isThere = others.length < config.resources.length;
  return { ...config, resources: isThere ? others : [...others, resource] };
}
