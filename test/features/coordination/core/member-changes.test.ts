import { expect, test } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import {
  type CoordinationServerList,
  isListed,
} from '../../../../src/features/coordination/model/coordination-status.ts';
import {
  firstList,
  withMembers,
  withWanted,
} from '../../../../src/features/coordination/state/server-list.ts';
import { type NodeId, nodeId } from '../../../../src/model/ids.ts';
import { SimGroup } from '../../../sim/coordination/sim-group.ts';
import { EventQueue } from '../../../sim/event-queue.ts';
import { testSettings } from './support/solo-server.ts';

const nodes = ['alpha', 'bravo', 'charlie', 'delta', 'echo'].map(nodeId);

/** Servers in virtual time, with agents that start, inform and end them by the list of the cluster, each at its own time. */
class World {
  /** Nodes without power. */
  readonly #dead = new Set<NodeId>();
  /** Nodes whose agent has stopped: their server continues with its last settings. */
  readonly stale = new Set<NodeId>();
  readonly #versions = new Map<NodeId, number>();
  readonly #queue = new EventQueue();
  readonly #group: SimGroup;
  list: CoordinationServerList;

  constructor(founders: readonly NodeId[], prng: Prng) {
    const queue = this.#queue;
    this.#group = new SimGroup(nodes, testSettings, queue, prng, (machine) => machine, founders);
    this.list = firstList({ id: 1, sinceMs: 0, founders, begun: [] });
    this.want(founders);
    const look = (node: NodeId): void => {
      this.#look(node);
      queue.after(prng.integer(500, 2000), () => look(node));
    };
    for (const node of nodes) look(node);
    this.pass(3000);
  }

  get leader(): NodeId | undefined {
    return nodes.find((node) => this.#group.server(node).machine?.settledMembers !== undefined);
  }

  get running(): readonly NodeId[] {
    return nodes.filter((node) => this.#group.server(node).isRunning);
  }

  want(voters: readonly NodeId[]): void {
    const wanted = voters.map((node) => ({ node, votes: true }));
    this.list = withWanted(this.list, wanted, { index: this.list.version + 1, atMs: 0 });
  }

  powerOff(node: NodeId): void {
    this.#dead.add(node);
    this.#group.crash(node);
  }

  powerOn(node: NodeId): void {
    this.#dead.delete(node);
  }

  pass(ms: number): void {
    this.#queue.runUntil(this.#queue.now + ms, () => false);
  }

  #look(node: NodeId): void {
    if (this.#dead.has(node) || this.stale.has(node)) return;
    const server = this.#group.server(node);
    const members = server.machine?.settledMembers;
    const followed = this.#versions.get(node) ?? 0;
    if (members !== undefined) {
      this.list = withMembers(this.list, { ...members, version: followed, zxidBase: 0 });
    }
    const { wanted, version } = this.list;
    if (!isListed(this.list, node)) {
      this.#group.crash(node);
      return;
    }
    if (followed !== version) {
      server.configure({ ...testSettings, members: wanted, membersVersion: version });
    }
    this.#versions.set(node, version);
    this.#group.start(node);
  }
}

function leaderOf({ leader }: World): NodeId {
  if (leader === undefined) throw new Error('no server leads');
  return leader;
}

function expectGroup(world: World, voters: readonly NodeId[]): void {
  expect(world.list.voters?.toSorted()).toEqual(voters.toSorted());
  expect(world.list.leaving).toEqual([]);
  expect(voters).toContain(world.leader);
}

const three = nodes.slice(0, 3);

test.each(three)('three servers become %s alone, whichever of them leads', (last) => {
  const world = new World(three, new Prng(1));
  world.want([last]);
  world.pass(10_000);
  expectGroup(world, [last]);
  expect(world.running).toEqual([last]);
});

test('the data moves to servers that have none in common with the former ones', () => {
  const world = new World(three, new Prng(2));
  world.want(nodes.slice(3));
  world.pass(15_000);
  expectGroup(world, nodes.slice(3));
  expect(world.running).toEqual(nodes.slice(3));
});

test('a leader whose agent has stopped hands over, and is taken out', () => {
  const world = new World(nodes.slice(0, 2), new Prng(3));
  const leader = leaderOf(world);
  const others = nodes.slice(0, 2).filter((node) => node !== leader);
  world.stale.add(leader);
  world.want(others);
  world.pass(12_000);
  expectGroup(world, others);
});

test('a server stays while a dead one is wanted and the rest would have no majority', () => {
  const world = new World(three, new Prng(4));
  const [alpha, bravo, charlie] = three as [NodeId, NodeId, NodeId];
  world.powerOff(bravo);
  world.want([alpha, bravo]);
  world.pass(10_000);
  expect(world.running).toEqual([alpha, charlie]);
  expect(world.leader).toBeDefined();
  world.powerOn(bravo);
  world.pass(10_000);
  expectGroup(world, [alpha, bravo]);
});

test('five servers that fail one after the other, and lose their votes, leave the last two serving', () => {
  const world = new World(nodes, new Prng(5));
  let living = nodes;
  while (living.length > 2) {
    const leader = leaderOf(world);
    world.powerOff(leader);
    living = living.filter((node) => node !== leader);
    if (living.length >= 3) world.want(living);
    world.pass(10_000);
  }
  expect(living).toContain(world.leader);
});

test('whatever is wanted in quick succession, also while nodes fail, the group arrives at the last wish', () => {
  const runs = Number(process.env.HOLDFAST_RUNS ?? 25);
  for (let seed = 1; seed <= runs; seed += 1) {
    const prng = new Prng(seed);
    const world = new World(three, prng);
    let wanted = three;
    for (let step = 0; step < 8; step += 1) {
      const some = nodes.filter(() => prng.chance(0.5));
      wanted = some.length > 0 ? some : wanted;
      world.want(wanted);
      const node = prng.pick(nodes);
      if (prng.chance(0.3)) world.powerOff(node);
      else if (prng.chance(0.2)) world.stale.add(node);
      else world.powerOn(node);
      world.pass(prng.integer(100, 4000));
    }
    for (const node of nodes) world.powerOn(node);
    world.stale.clear();
    world.pass(20_000);
    const { voters, leaving } = world.list;
    const found = { seed, voters: voters?.toSorted(), leaving, running: world.running };
    expect(found).toEqual({ seed, voters: wanted, leaving: [], running: wanted });
    expect(wanted).toContain(world.leader);
  }
});
