import { rmSync } from 'node:fs';
import { canonicalJson } from '../../../base/canonical-json.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { type InstanceId, type NodeId, primitiveOf } from '../../../model/ids.ts';
import type { Catalog } from '../../services/model/catalog.ts';
import { NO_STATES } from '../core/balancer-view.ts';
import { type ReportRequest, ReportSchedule } from '../core/report-schedule.ts';
import type { TablePeers } from '../core/shared-table.ts';
import type { BalancerStatus } from '../model/farm-status.ts';
import { balancerName, type FarmConfig, farmPlace } from '../model.ts';
import { saveStates } from './balancer-effects.ts';
import { HaproxyRunner } from './haproxy-runner.ts';
import type { Runner } from './runner.ts';
import { UdpRunner } from './udp-runner.ts';

export interface FarmKeeperOptions {
  readonly self: NodeId;
  readonly clusterId: string;
  readonly config: () => ClusterConfig | undefined;
  /** Undefined while this node does not know it. */
  readonly catalog: () => Promise<Catalog | undefined>;
  /** The last report of this node that the cluster has. */
  readonly reported: (farm: string) => BalancerStatus | undefined;
  /** Undefined: the farm has no table of clients. */
  readonly peers: (farm: FarmConfig) => TablePeers | undefined;
  /** Puts a report of this node into the log. */
  readonly ask: (request: ReportRequest) => Promise<unknown>;
}

/** Certificates and pages change without a change of the cluster. */
const FILES_EVERY_LOOKS = 10;

/** The balancers of this node. They run without it, with the last list of back ends. */
export class FarmKeeper {
  readonly #options: FarmKeeperOptions;
  readonly #runners = new Map<string, Runner>();
  readonly #reports = new ReportSchedule();
  #looks = 0;
  /** The peers of all farms at the last look. They change without the configuration. */
  #peers: string | undefined;

  constructor(options: FarmKeeperOptions) {
    this.#options = options;
    this.changed();
  }

  /** The configuration or the services may have changed. */
  changed(): void {
    const farms = this.#farms();
    for (const [name, runner] of this.#runners) {
      if (farms.some((farm) => farm.name === name)) continue;
      runner.stop();
      this.#runners.delete(name);
      rmSync(farmPlace(name).directory, { recursive: true, force: true });
    }
    for (const farm of farms) void this.#follow(farm);
  }

  /** Call it every second. */
  look(): void {
    this.#looks += 1;
    const peers = canonicalJson(this.#farms().flatMap((farm) => this.#options.peers(farm) ?? []));
    if (this.#looks % FILES_EVERY_LOOKS === 0 || peers !== this.#peers) this.changed();
    this.#peers = peers;
    for (const [farm, runner] of this.#runners) this.#report(farm, runner);
  }

  /** Writes the files of a balancer before it starts. */
  async prepare(instance: InstanceId): Promise<void> {
    const resource = primitiveOf(instance);
    const farm = this.#farms().find(({ name }) => balancerName(name) === resource);
    if (farm === undefined) return;
    saveStates(farmPlace(farm.name), NO_STATES);
    await this.#follow(farm);
  }

  stop(): void {
    for (const runner of this.#runners.values()) runner.stop();
  }

  #farms(): readonly FarmConfig[] {
    const { config, self } = this.#options;
    return (config()?.farms ?? []).filter(({ on }) => on.includes(self));
  }

  async #follow(farm: FarmConfig): Promise<void> {
    const { config, clusterId } = this.#options;
    const around = { cluster: config()?.name ?? clusterId, clusterId };
    const Kind = farm.mode === 'udp' ? UdpRunner : HaproxyRunner;
    const former = this.#runners.get(farm.name);
    const runner = former instanceof Kind ? former : new Kind(farm);
    if (runner !== former) former?.stop();
    this.#runners.set(farm.name, runner);
    const catalog = await this.#options.catalog();
    // It may have been removed meanwhile.
    if (this.#runners.get(farm.name) !== runner) return;
    await runner.follow({ ...around, farm, catalog, peers: this.#options.peers(farm) });
  }

  #report(farm: string, runner: Runner): void {
    const { reported, ask, self } = this.#options;
    const status = runner.status();
    const request = status && this.#reports.next({ farm, node: self, ...status }, reported(farm));
    if (request !== undefined) void ask(request);
  }
}
