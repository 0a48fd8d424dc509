import type { ApiRequest, StatusReport } from '../../../src/api/requests.ts';
import type { NodeEffect } from '../../../src/core/node/node-io.ts';
import { NodeMachine } from '../../../src/core/node/node-machine.ts';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import type { Command } from '../../../src/model/command.ts';
import { type ClusterConfig, defaultNode } from '../../../src/model/config.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { VOTERS_MAX } from '../../../src/model/quorum/survival.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';
import { LogChecker } from '../checkers/log-checker.ts';
import { type DiskImage, emptyImage } from '../disk-image.ts';
import { Faults } from '../faults.ts';
import { addressesOf, type Host } from '../host.ts';
import { Observer } from '../observer.ts';
import { realMachines } from '../real-machines.ts';
import {
  createdCluster,
  hostNames,
  linkNames,
  primitive,
  sampleConfig,
} from '../sample-cluster.ts';
import { Simulation } from '../simulation.ts';

export interface LargeShape {
  readonly nodes: number;
  /** The first nodes are members already; the others can be added. Default: all. */
  readonly members?: number;
  readonly resources?: number;
  readonly seed?: number;
  /** The first nodes, up to this number, run nothing. */
  readonly standby?: number;
}

/** What the nodes have sent and concluded. */
class Counts extends Observer {
  readonly messages: number[] = [];
  elections = 0;

  override onNodeEffect(host: number, effect: NodeEffect): void {
    if (effect.kind === 'send') this.messages[host] = (this.messages[host] ?? 0) + 1;
    if (effect.kind !== 'note' || effect.note.kind !== 'raft') return;
    if (effect.note.note.kind === 'election-won') this.elections += 1;
  }
}

/**
 * A cluster of up to a thousand simulated nodes. Unlike `Cluster` it asks no node for its status while it waits, and checks
 * only the logs and the owners of resources: everything else would take time in proportion to the square of the nodes.
 */
export class LargeCluster {
  readonly simulation: Simulation;
  readonly faults: Faults;
  readonly counts: Counts = new Counts();
  /** The committed commands, in their order. */
  readonly commands: Command[] = [];
  readonly services: readonly string[];
  readonly #members: number;
  readonly #admittedAt = new Map<string, number>();
  readonly #machines = new Map<string, NodeMachine>();

  constructor({ nodes, members = nodes, resources = 1, seed = 1, standby = 0 }: LargeShape) {
    const names = hostNames.slice(0, nodes);
    const plain = sampleConfig(
      Array.from({ length: resources }, (_, at) => primitive(`db${at}`, { kind: 'process' })),
    );
    const idle = names.slice(0, standby).map((name) => [name, { ...defaultNode, standby: true }]);
    const config = { ...plain, nodes: Object.fromEntries(idle) };
    this.services = allPrimitives(config).map(({ id }) => id);
    this.#members = members;
    const snapshot = firstSnapshot(members, config);
    const log = new LogChecker(names, (entry) => {
      if (entry.kind === 'command') this.commands.push(entry.command as Command);
    });
    // A new node gets the members with its admission, and the log from the leader.
    const seeds = names.map((node, index) => ({
      node,
      number: index + 1,
      addresses: addressesOf(index, linkNames),
      ...(index < VOTERS_MAX ? {} : { isWorker: true as const }),
    }));
    this.simulation = new Simulation({
      seed,
      nodes,
      machines: {
        heart: realMachines.heart,
        node: (start) => {
          const machine = new NodeMachine({
            ...start,
            seeds,
            admittedAt: this.#admittedAt.get(start.self),
          });
          this.#machines.set(start.self, machine);
          return machine;
        },
      },
      image: (host) => (host < members ? { ...snapshot, entries: [] } : emptyImage()),
      observers: [log, this.counts],
      driftMax: 0.0001,
      trace: undefined,
      freeze: false,
      protection: 'none',
      hasNtp: true,
    });
    this.faults = new Faults(this.simulation);
  }

  /** Powers all members on simultaneously. Returns the time until all have joined and everything runs. */
  start(): number {
    for (const host of this.simulation.hosts.slice(0, this.#members)) host.powerOn();
    return this.untilWhole(this.#members, 60_000);
  }

  /** Admits a host that is no member yet, and powers it on. */
  add(host: Host): void {
    const addresses = addressesOf(host.index, linkNames);
    const token = { tokenId: host.id, secretHash: 'f'.repeat(64) };
    this.#change({ kind: 'create-token', ...token, lifetimeMs: 60_000, by: 'test' }, () =>
      this.#change(
        { kind: 'admit', ...token, node: host.id, addresses, fingerprint: '' },
        (index) => {
          this.#admittedAt.set(host.id, index);
          host.powerOn();
        },
      ),
    );
  }

  #change(request: ApiRequest, then: (index: number) => void): void {
    this.simulation.request(this.leader().index, request, (answer) => {
      if (answer.kind !== 'done') throw new Error(`${request.kind}: ${JSON.stringify(answer)}`);
      this.simulation.queue.after(1, () => then(answer.index));
    });
  }

  run(ms: number): void {
    this.simulation.runFor(ms);
    this.#check();
  }

  untilWhole(joined: number, withinMs: number): number {
    return this.until(`${joined} nodes have joined and were probed`, withinMs, () => {
      const state = this.#leading()?.state;
      if (state === undefined || state.orderCount > 0 || !this.#areActive()) return false;
      const members = state.members().filter(({ presence }) => presence === 'joined');
      const probed = state.facts().instances.length;
      return members.length === joined && probed >= joined * this.services.length;
    });
  }

  /** Returns the time until all services are active. */
  untilActive(withinMs: number): number {
    return this.until('all services run', withinMs, () => this.#areActive(), 10);
  }

  until(what: string, withinMs: number, holds: () => boolean, everyMs = 100): number {
    const began = this.simulation.now;
    const isReached = this.simulation.waitFor(withinMs, holds, everyMs);
    this.#check();
    if (!isReached) throw new Error(`not within ${withinMs} ms: ${what}`);
    return this.simulation.now - began;
  }

  leader(): Host {
    const id = this.#leading()?.raft.leader;
    const host = this.simulation.hosts.find((item) => item.id === id);
    if (host === undefined) throw new Error('no leader');
    return host;
  }

  get hasLeader(): boolean {
    return this.#leading() !== undefined;
  }

  voters(): readonly Host[] {
    const voters = this.#leading()?.raft.configurationStatus().configuration.voters ?? [];
    return this.simulation.hosts.filter(({ id }) => voters.includes(id));
  }

  workers(): readonly Host[] {
    const voters = this.voters();
    return this.simulation.hosts.filter((host) => host.powered && !voters.includes(host));
  }

  ownerOf(service: string): Host {
    const [owner = -1] = this.simulation.world.activeOn(instanceId(service));
    return this.simulation.host(owner);
  }

  /** The nodes that were declared lost. */
  lost(): readonly string[] {
    return this.commands.flatMap((command) => (command.kind === 'lost' ? [command.node] : []));
  }

  machineOf(host: Host): NodeMachine {
    const machine = this.#machines.get(host.id);
    if (machine === undefined) throw new Error(`${host.id} has never run`);
    return machine;
  }

  status(host: Host): StatusReport {
    const answer = host.agent?.peek({ kind: 'status' });
    if (answer?.kind !== 'status') throw new Error(`${host.id} does not answer`);
    return answer.status;
  }

  /** The messages a second that each of these hosts sends to other agents while the cluster runs on. */
  messageRates(hosts: readonly Host[], forMs: number): readonly number[] {
    const before = [...this.counts.messages];
    this.run(forMs);
    const sent = ({ index }: Host): number =>
      (this.counts.messages[index] ?? 0) - (before[index] ?? 0);
    return hosts.map((host) => (1000 * sent(host)) / forMs);
  }

  #leading(): NodeMachine | undefined {
    const running = this.simulation.hosts.filter(({ agent }) => agent !== undefined);
    return running.map((host) => this.machineOf(host)).find(({ raft }) => raft.role === 'leader');
  }

  #areActive(): boolean {
    return this.services.every((id) => this.simulation.world.activeOn(instanceId(id)).length > 0);
  }

  #check(): void {
    const { failure } = this.simulation;
    if (failure !== undefined)
      throw new Error(`${failure.rule} at ${failure.atMs} ms: ${failure.text}`);
  }
}

/** The disk of a new cluster as a snapshot, so that not every node has to apply the entries that add all others. */
function firstSnapshot(members: number, config: ClusterConfig): DiskImage {
  const names = hostNames.slice(0, members);
  const configuration = { voters: names.slice(0, VOTERS_MAX), learners: names.slice(VOTERS_MAX) };
  const image = createdCluster(names, configuration.voters, config)();
  const state = new ClusterState();
  for (const entry of image.entries) {
    if (entry.kind === 'command') state.apply(entry.command as Command, entry.index);
    else state.skip(entry.index);
  }
  const head = { index: state.index, term: 1, configuration, configurationIndex: 1 };
  return { ...image, snapshot: { ...head, data: state.snapshot() } };
}
