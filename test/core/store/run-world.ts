import { expect } from 'vitest';
import { workOf } from '../../../src/core/node/work/instance-work.ts';
import { schedule } from '../../../src/core/scheduler/schedule.ts';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { nextOrders } from '../../../src/core/transition/next-orders.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { type InstanceId, type NodeId, primitiveOf } from '../../../src/model/ids.ts';
import { isUnwatched, sightingOf } from '../../../src/model/lease/outside.ts';
import { isBound } from '../../../src/model/resources/clone-shape.ts';
import type { Order } from '../../../src/model/status.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';
import { alpha, beta, configOf, gamma, StoreWorld } from './store-world.ts';

/** A service on a host. As with a real agent, the parameter `service` or `device` identifies it, whatever its resource is called. */
interface Service {
  isOutside: boolean;
  isPromoted: boolean;
  isInGate: boolean;
  readonly isCopy: boolean;
}

interface Host {
  readonly services: Map<string, Service>;
  isOff: boolean;
}

type Command = Parameters<StoreWorld['apply']>[0];

export const nodes = [alpha, beta, gamma];

/** The real store and scheduler with three hosts that do what the log says. Time and the network are left out, so a run takes milliseconds. */
export class RunWorld {
  readonly log: StoreWorld = new StoreWorld(configOf());
  readonly hosts = new Map(
    nodes.map((node) => [node, { services: new Map(), isOff: false } as Host]),
  );
  /** Each operation that changed a host: `stop a on alpha`. */
  readonly done: string[] = [];
  /** Gets all entries, for the message of a failed test. */
  readonly #trace: (line: string) => void;
  /** The answers that are not in the log yet, by order. */
  readonly #answers = new Map<number, Command>();
  /** A node that has got the state as a snapshot. */
  #twin: ClusterState | undefined;

  constructor(level = FEATURE_LEVEL, trace = (_line: string) => {}) {
    this.#trace = trace;
    for (const node of nodes) {
      this.apply({ kind: 'add-node', node, addresses: [], tokenId: undefined });
      this.join(node);
    }
    this.apply({ kind: 'raise-level', level, by: 'test' });
  }

  get state(): ClusterState {
    return this.log.state;
  }

  apply(command: Command) {
    this.#trace(JSON.stringify(command, (key, it) => (unsaid.includes(key) ? undefined : it)));
    this.log.atMs += 100_000;
    this.#twin?.assume({ ...command, atMs: this.log.atMs } as never);
    return this.log.apply(command);
  }

  /** The former twin must have reached the same state. */
  sendSnapshot(): void {
    if (this.#twin !== undefined) expect(this.#twin.snapshot()).toBe(this.state.snapshot());
    this.#twin = ClusterState.restore(this.state.snapshot());
  }

  configure(config: ClusterConfig, what = '') {
    const ifVersion = this.state.configVersion;
    return this.apply({ kind: 'configure', config, ifVersion, source: undefined, by: '', what });
  }

  host(node: NodeId): Host {
    return this.hosts.get(node) ?? expect.fail(node);
  }

  isJoined(node: NodeId): boolean {
    return this.state.member(node)?.presence === 'joined';
  }

  join(node: NodeId): void {
    const host = this.host(node);
    this.#endLease(node);
    const program = { addresses: [], selfStopMs: 500, version: '1', level: FEATURE_LEVEL };
    const previous = this.log.incarnation(node);
    this.apply({ kind: 'join', node, previous, ...program, isAfterBoot: host.isOff || undefined });
    host.isOff = false;
  }

  lose(node: NodeId): void {
    this.apply({ kind: 'lost', ...this.#member(node) });
  }

  cut(node: NodeId): void {
    this.lose(node);
    this.#endLease(node);
    this.apply({ kind: 'down', ...this.#member(node), proof: 'lease' });
  }

  switchOff(node: NodeId): void {
    this.host(node).services.clear();
    this.host(node).isOff = true;
    this.cut(node);
  }

  confirm(node: NodeId): void {
    this.switchOff(node);
    this.apply({ kind: 'down', ...this.#member(node), proof: 'confirmed' });
  }

  #endLease(node: NodeId): void {
    const { services } = this.host(node);
    for (const [name, it] of services) {
      if (!it.isOutside && (it.isInGate || it.isPromoted)) services.delete(name);
    }
  }

  #member(node: NodeId) {
    return { node, incarnation: this.log.incarnation(node) };
  }

  plan() {
    return schedule(this.state.schedulerInput(this.log.atMs) ?? expect.fail());
  }

  /** One step of the leader. The store must take all that it orders. */
  lead(): void {
    const plan = this.plan();
    const { awaitingAdoption } = this.state;
    const orders = nextOrders(plan, this.state.facts(), {
      isWithheld: (it) => it.action !== 'probe' && awaitingAdoption.has(primitiveOf(it.instance)),
    });
    const seen = this.state.lastEvent;
    for (const command of plan.updateCommands ?? []) this.apply(command);
    if (orders.length > 0) this.apply({ kind: 'order', decision: 1, orders });
    else this.log.atMs += 100_000;
    const refusals = this.state
      .eventsAfter(seen, 100)
      .filter(({ what }) => what.kind === 'refused');
    expect(refusals.map(({ what }) => what)).toEqual([]);
  }

  /** Carries an order out, or reports it if that is done. */
  advance(order: Order): void {
    const { id, node, incarnation } = order;
    if (!this.isJoined(node)) return;
    const answer = this.#answers.get(id);
    if (answer !== undefined) this.apply(answer);
    else {
      const end = { ...this.#perform(order), durationMs: 1 };
      this.#answers.set(id, { kind: 'result', order: id, node, incarnation, ...end });
    }
  }

  #find(instance: InstanceId, node: NodeId) {
    const work = workOf(this.state, instance, node) ?? expect.fail(`${instance} has no definition`);
    const name = work.primitive.parameters.service ?? work.primitive.parameters.device ?? '';
    return {
      name,
      isInGate: isBound(instance, work.shape),
      it: this.host(node).services.get(name),
    };
  }

  #probe(instance: InstanceId, node: NodeId) {
    const { it } = this.#find(instance, node);
    const isOutside = it && (it.isOutside || this.state.disarmed !== undefined);
    const exitCode = it === undefined ? 7 : it.isPromoted ? 8 : 0;
    return { status: 'done' as const, exitCode, reason: '', ...(isOutside && { outside: {} }) };
  }

  #perform({ action, instance, node }: Order) {
    if (action === 'probe') return this.#probe(instance, node);
    const { name, isInGate, it } = this.#find(instance, node);
    const { services } = this.host(node);
    this.done.push(`${action} ${name} on ${node}`);
    const isCopy = instance.includes(':');
    if (action === 'start') {
      services.set(name, it ?? { isOutside: false, isPromoted: false, isInGate, isCopy });
    } else if (action === 'stop') services.delete(name);
    else if (it !== undefined) it.isPromoted = action === 'promote';
    const isMissing = it === undefined && (action === 'promote' || action === 'demote');
    return { status: 'done' as const, exitCode: isMissing ? 7 : 0, reason: '' };
  }

  /** The work of a member without an order: monitors, preparations, and its part in disarming and taking over. */
  tend(node: NodeId): void {
    const { state } = this;
    if (!this.isJoined(node) || [...state.orders()].some((order) => order.node === node)) return;
    const member = this.#member(node);
    for (const { resource, asked } of state.preparationsOn(node))
      this.apply({ kind: 'prepared', resource, asked, node });
    for (const { instance, assignment, outside, failed } of state.instancesOn(node)) {
      if (assignment === undefined || failed !== undefined) continue;
      const { it, isInGate } = this.#find(instance, node);
      const run = { ...member, instance, assignment };
      if (outside !== undefined) {
        Object.assign(it ?? {}, { isOutside: false, isInGate });
        this.apply({ kind: 'adopted', ...run });
      } else if (!it)
        this.apply({ kind: 'failure', ...run, action: 'exit', exitCode: 7, reason: '' });
    }
    const { phase, index = 0 } = state.disarmed ?? {};
    if (phase === undefined || state.lacksProbes(node)) return;
    const own = state.instancesOn(node).filter(isUnwatched);
    const sightings = own.map(({ instance }) => sightingOf(instance, this.#probe(instance, node)));
    if (phase === 'ending') this.apply({ kind: 'armed', ...member, index, sightings });
    else {
      for (const { instance } of own)
        Object.assign(this.#find(instance, node).it ?? {}, { isOutside: true });
      for (const sighting of sightings) this.apply({ kind: 'seen', ...member, sighting });
    }
  }

  /** Lets the leader and all members work until nothing more happens. */
  settle(): void {
    for (let round = 0, calm = 0; calm < 2; round += 1) {
      expect(round, 'rounds').toBeLessThan(200);
      const before = this.state.lastEvent;
      this.lead();
      for (const order of [...this.state.orders(), ...this.state.orders()]) this.advance(order);
      for (const node of nodes) this.tend(node);
      this.expectOneOwner();
      const isUpdating = this.state
        .facts()
        .updates?.some(({ turns }) => turns.length > 0 || this.plan().updateCommands);
      calm = this.state.lastEvent === before && !(isUpdating && round < 150) ? calm + 1 : 0;
    }
  }

  /** What the hosts run: `a on alpha`. */
  running(): readonly string[] {
    return nodes
      .flatMap((node) => [...this.host(node).services.keys()].map((name) => `${name} on ${node}`))
      .sort();
  }

  expectOneOwner(): void {
    const single = nodes.flatMap((node) =>
      [...this.host(node).services].flatMap(([name, it]) =>
        !it.isCopy || it.isPromoted ? [name] : [],
      ),
    );
    if (new Set(single).size < single.length) expect.fail(`two owners: ${this.running()}`);
  }
}

const unsaid = [
  'reason',
  'config',
  'incarnation',
  'takeover',
  'durationMs',
  'addresses',
  'version',
  'status',
  'decision',
  'selfStopMs',
];
