import { beforeEach, describe, expect, it } from 'vitest';
import type { NodeContext } from '../../../src/core/node/context.ts';
import { PendingProposals } from '../../../src/core/node/log/pending-proposals.ts';
import { Reports } from '../../../src/core/node/work/reports.ts';
import { SharedWitnessWork } from '../../../src/core/node/work/shared-witness-work.ts';
import { schedule } from '../../../src/core/scheduler/schedule.ts';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { nextOrders } from '../../../src/core/transition/next-orders.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { SHARED_WITNESS_LEVEL } from '../../../src/model/levels.ts';
import { withWitnessRole } from '../../../src/model/quorum/shared-witness.ts';
import { alpha, beta, configOf, gamma, primitive, type StoreWorld } from '../store/store-world.ts';
import { FakeContext } from './fake-context.ts';

const witness = alpha;
const web = instanceId('web');
const plain = configOf(primitive('web'));

let world: StoreWorld;
let fake: FakeContext;
beforeEach(() => {
  fake = new FakeContext();
  world = fake.world;
  world.join(witness, beta, gamma);
});

function configure(config: ClusterConfig): void {
  const ifVersion = world.state.configVersion;
  world.apply({ kind: 'configure', config, ifVersion, source: undefined, by: 'root', what: 'x' });
}

function raiseLevel(): void {
  const level = SHARED_WITNESS_LEVEL;
  for (const { node } of world.state.members()) {
    world.apply({ kind: 'program', node, version: '2', level });
  }
  world.apply({ kind: 'raise-level', level, by: 'root' });
}

/** The real scheduler and the witness work until nothing is left to do; operations of the other nodes succeed. */
function settle(): void {
  const proposals = new PendingProposals();
  const work = new SharedWitnessWork(proposals, new Reports(proposals));
  const context = Object.assign(fake.context, { incarnation: world.incarnation(witness) });
  for (let round = 0; round < 12; round += 1) {
    work.advance(context as NodeContext);
    for (const command of proposals.due(fake.now)) world.apply(command);
    proposals.settle(world.state);
    world.atMs += 10_000;
    const input = world.state.schedulerInput(world.atMs);
    const orders = input === undefined ? [] : nextOrders(schedule(input), world.state.facts());
    world.apply({ kind: 'order', decision: round, orders });
    for (const { id, node, action } of [...world.state.orders()]) {
      if (node !== witness) world.answer(id, action === 'probe' ? 7 : 0);
    }
  }
  expect([...world.state.orders()]).toEqual([]);
}

const places = (): readonly string[] =>
  world.state
    .facts()
    .instances.filter(({ role }) => role !== 'stopped')
    .map(({ node }) => node);
const role = (): string | undefined => world.state.config?.nodes[witness]?.role;

describe('a shared witness', () => {
  it('writes nothing that older nodes do not know, and reports itself once the level is raised', () => {
    settle();
    expect(world.state.member(witness)?.isSharedWitness).toBeUndefined();
    raiseLevel();
    settle();
    expect([world.state.member(witness)?.isSharedWitness, role()]).toEqual([true, 'witness']);
  });

  it('keeps its role through any configuration, a new join and a snapshot, until it is removed', () => {
    raiseLevel();
    settle();
    world.join(witness);
    world.state = ClusterState.restore(world.state.snapshot());
    configure(configOf(primitive('web'), primitive('db')));
    expect(role()).toBe('witness');
    world.apply({ kind: 'leave', node: witness, incarnation: world.incarnation(witness) });
    world.apply({ kind: 'remove-node', node: witness, newDatagramSecret: undefined, by: 'root' });
    world.join(witness);
    configure(plain);
    expect(role()).toBeUndefined();
  });

  it('blocks nothing while it is without its role', () => {
    settle();
    expect(places()).toEqual([expect.stringMatching(/beta|gamma/)]);
  });

  it.each(['blocked', 'stopping'])('repairs a resource that an earlier version left %s', (left) => {
    world.answer(world.order('probe', web, witness), 1, 'timed-out');
    const stop = world.order('stop', web, witness);
    if (left === 'blocked') world.answer(stop, 1, 'timed-out');
    expect(places()).toEqual([witness]);
    configure(withWitnessRole(plain, [witness]));
    settle();
    expect(places()).toEqual([expect.stringMatching(/beta|gamma/)]);
  });
});
