import { expect } from 'vitest';
import type { ApiRequest, ApiResponse, StatusReport } from '../../../src/api/requests.ts';
import type { TaskConfig } from '../../../src/features/tasks/model.ts';
import type {
  ClusterConfig,
  ClusterOptions,
  ResourceConfig,
  Rule,
} from '../../../src/model/config.ts';
import type { FenceDevice } from '../../../src/model/fencing/fencing.ts';
import { instanceId, type NodeId } from '../../../src/model/ids.ts';
import { CalmChecker } from '../checkers/calm-checker.ts';
import { LogChecker } from '../checkers/log-checker.ts';
import { missing } from '../checkers/recovery-checker.ts';
import { TakeoverChecker } from '../checkers/takeover-checker.ts';
import { TaskChecker } from '../checkers/task-checker.ts';
import { Faults } from '../faults.ts';
import type { Host } from '../host.ts';
import type { Machines } from '../machines.ts';
import type { Observer } from '../observer.ts';
import { realMachines } from '../real-machines.ts';
import { DecisionChecker } from '../run-seed.ts';
import {
  createdCluster,
  firstVoters,
  frontGroup,
  hostNames,
  primitive,
  protect,
  sampleConfig,
  withWitness,
} from '../sample-cluster.ts';
import { type Protection, Simulation } from '../simulation.ts';
import { type Sites, withSites } from '../sites.ts';

export interface ClusterShape {
  /** Beside those that the protection brings. */
  readonly devices?: readonly FenceDevice[];
  readonly seed?: number;
  readonly nodes?: number;
  /** The feature level of the cluster, if its nodes have just been upgraded. */
  readonly level?: number | undefined;
  /** The manager that the cluster watches from its first start. */
  readonly watching?: string | undefined;
  readonly sites?: Sites;
  readonly driftMax?: number;
  /** Otherwise the wall clocks differ by seconds, anew after each boot. */
  readonly hasNtp?: boolean;
  readonly protection?: Protection;
  /** The last of three or more nodes is a witness. */
  readonly witness?: boolean;
  /** The last node runs the program of a shared witness. */
  readonly sharedWitness?: boolean;
  /** In place of the usual ones. */
  readonly machines?: Machines;
  readonly resources?: readonly ResourceConfig[];
  readonly options?: Partial<ClusterOptions>;
  readonly rules?: readonly Rule[];
  readonly tasks?: readonly TaskConfig[];
  /** Makes the final configuration of the one that the other fields give. */
  readonly change?: (config: ClusterConfig, names: readonly NodeId[]) => ClusterConfig;
  readonly observers?: readonly Observer[];
  /** A person makes two histories of it: then the logs need not agree. */
  readonly twoHistories?: boolean;
  /** Gets the story, while a scenario is being understood. */
  readonly trace?: (line: string) => void;
}

/** A cluster for a scenario: the machines of the product, all checkers, and what a scenario asks for. */
export class Cluster {
  readonly simulation: Simulation;
  readonly faults: Faults;
  readonly takeover: TakeoverChecker;
  readonly tasks: TaskChecker;
  readonly #calm: CalmChecker;

  constructor(shape: ClusterShape = {}) {
    const { seed = 1, nodes = 5, driftMax = 0.0001, protection = 'none', trace } = shape;
    const names = hostNames.slice(0, nodes);
    const resources = shape.resources ?? [frontGroup(), primitive('db', { kind: 'process' })];
    const bare = sampleConfig(resources, shape.options, shape.rules);
    const plain = shape.tasks === undefined ? bare : { ...bare, tasks: shape.tasks };
    const protectedConfig = withDevices(protect(plain, protection, names), shape.devices);
    const whole = shape.witness ? withWitness(protectedConfig, names.slice(-3)) : protectedConfig;
    const config = withSites(shape.change?.(whole, names) ?? whole, names, shape.sites);
    this.takeover = new TakeoverChecker(protection, config);
    this.#calm = new CalmChecker(names, protection === 'pair');
    this.tasks = new TaskChecker(shape.tasks ?? []);
    const log = new LogChecker(names, (entry) => {
      this.takeover.onCommit(entry);
      this.#calm.onCommit(entry);
      this.tasks.onCommit(entry);
    });
    this.simulation = new Simulation({
      seed,
      nodes,
      machines: shape.machines ?? {
        ...realMachines,
        node: (start) => {
          const isSharedWitness = shape.sharedWitness === true && start.self === names.at(-1);
          return realMachines.node({ ...start, isSharedWitness });
        },
      },
      image: createdCluster(
        names,
        firstVoters(names, protection),
        config,
        shape.level,
        shape.watching,
      ),
      observers: [
        ...(shape.twoHistories === true ? [] : [log]),
        this.takeover,
        this.#calm,
        this.tasks,
        new DecisionChecker(),
        ...(shape.observers ?? []),
      ],
      driftMax,
      hasNtp: shape.hasNtp ?? false,
      trace,
      sites: shape.sites,
      freeze: true,
      protection,
    });
    this.takeover.watch(this.simulation);
    this.faults = new Faults(this.simulation);
  }

  /** Powers all hosts on and waits until everything runs; then long enough that every voter may promise (R8). */
  start(): this {
    this.simulation.powerOnAll();
    this.untilWhole(10_000);
    this.run(6000);
    return this;
  }

  run(ms: number): void {
    this.simulation.runFor(ms);
    expect(this.simulation.failure).toBeUndefined();
  }

  /** Waits until every node is a member, everything runs and nothing is left to do. Returns how long that took. */
  untilWhole(withinMs: number): number {
    const began = this.simulation.now;
    let lacks: string | undefined;
    const isWhole = this.simulation.waitFor(
      withinMs,
      () => {
        lacks = missing(this.simulation, this.reports());
        return lacks === undefined;
      },
      100,
    );
    expect(this.simulation.failure).toBeUndefined();
    expect(isWhole ? undefined : lacks).toBeUndefined();
    return this.simulation.now - began;
  }

  /** Waits until all of these are active somewhere. Returns how long that took. */
  untilActive(instances: readonly string[], withinMs: number): number {
    const began = this.simulation.now;
    const isActive = this.simulation.waitFor(
      withinMs,
      () => instances.every((name) => this.ownersOf(name).length > 0),
      1,
    );
    expect(this.simulation.failure).toBeUndefined();
    expect(isActive, `${instances.join(', ')} active within ${withinMs} ms`).toBe(true);
    return this.simulation.now - began;
  }

  /** Nothing may start, stop or be lost while this runs. */
  calmly(action: () => void): void {
    this.#calm.arm(true);
    action();
    this.#calm.arm(false);
    expect(this.simulation.failure).toBeUndefined();
  }

  reports(): (StatusReport | undefined)[] {
    return this.simulation.hosts.map((_host, index) => this.status(index));
  }

  status(host: number): StatusReport | undefined {
    const response = this.ask(host, { kind: 'status' });
    return response?.kind === 'status' ? response.status : undefined;
  }

  /** The answer, if it comes within the same moment. */
  ask(host: number, request: ApiRequest): ApiResponse | undefined {
    let answer: ApiResponse | undefined;
    this.simulation.request(host, request, (response) => {
      answer = response;
    });
    return answer;
  }

  /** The answer that comes within a while. */
  askAndWait(host: number, request: ApiRequest, withinMs: number): ApiResponse | undefined {
    let answer: ApiResponse | undefined;
    this.simulation.request(host, request, (response) => {
      answer = response;
    });
    this.simulation.waitFor(withinMs, () => answer !== undefined, 1);
    return answer;
  }

  /** Changes the configuration that is in force. */
  configure(
    change: (config: ClusterConfig) => Partial<ClusterConfig>,
    by: Host = this.leader(),
  ): ApiResponse | undefined {
    const read = this.askAndWait(by.index, { kind: 'config' }, 1000);
    if (read?.kind !== 'config') return read;
    const config = { ...read.config, ...change(read.config) };
    const text = { source: 'by a test', by: 'test', what: 'a change', dryRun: false };
    const asked = { kind: 'configure', config, ifVersion: read.version, ...text } as const;
    return this.askAndWait(by.index, asked, 5000);
  }

  leader(): Host {
    for (const [index, report] of this.reports().entries()) {
      if (report?.raft.role === 'leader' && report.raft.quorate) return this.host(index);
    }
    throw new Error('no leader');
  }

  ownersOf(instance: string): number[] {
    return this.simulation.world.activeOn(instanceId(instance));
  }

  ownerOf(instance: string): Host {
    const [owner] = this.ownersOf(instance);
    if (owner === undefined) throw new Error(`${instance} is active nowhere`);
    return this.host(owner);
  }

  host(index: number): Host {
    return this.simulation.host(index);
  }

  /** A host that is none of these. */
  otherThan(...hosts: readonly Host[]): Host {
    const other = this.simulation.hosts.find((host) => !hosts.includes(host));
    if (other === undefined) throw new Error('no other host');
    return other;
  }

  /** Double owners that the stated limit (a frozen host) explains. */
  limits(): readonly string[] {
    return this.simulation.world.judge.doubles.map((double) => `${double.instance} ${double.kind}`);
  }
}

/** The status of a host that must answer. */
export function statusOf(cluster: Cluster, host: Host): StatusReport {
  return cluster.status(host.index) ?? expect.fail(`${host.id} does not answer`);
}

/** The options of a file that says `on-lease-lost: stop`. */
export const stopsWithLease: Partial<ClusterOptions> = { writtenDefaults: ['onLeaseLost'] };

/** What the scenarios' clusters run. */
export const services: readonly string[] = ['vip', 'web', 'db'];

function withDevices(config: ClusterConfig, devices: readonly FenceDevice[] = []): ClusterConfig {
  const { fencing } = config;
  if (fencing === undefined || devices.length === 0) return config;
  return { ...config, fencing: { ...fencing, devices: [...fencing.devices, ...devices] } };
}
