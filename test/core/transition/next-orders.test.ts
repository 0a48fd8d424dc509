import { describe, expect, it } from 'vitest';
import {
  isSettled,
  nextOrders,
  ORDERS_PER_NODE,
} from '../../../src/core/transition/next-orders.ts';
import {
  type InstanceId,
  instanceId,
  type NodeId,
  nodeId,
  resourceId,
} from '../../../src/model/ids.ts';
import type { Plan, PlannedAction } from '../../../src/model/plan.ts';
import { alpha, beta, StoreWorld } from '../store/store-world.ts';

const ready: PlannedAction = {
  id: 'start web alpha',
  action: 'start',
  instance: instanceId('web'),
  node: alpha,
  takeover: false,
  reason: { rule: 'node-lost', node: beta },
  after: [],
  inFlight: false,
  blockedBy: undefined,
};

function plan(...actions: readonly PlannedAction[]): Plan {
  return { assignments: [], actions, wishesDone: [], bans: [], recheckAtMs: undefined };
}

function world(): StoreWorld {
  const made = new StoreWorld();
  made.join(alpha);
  return made;
}

describe('the orders that a plan allows now', () => {
  it('are those that wait for nothing, for the present incarnation', () => {
    const made = world();
    const waiting = { ...ready, after: ['stop web beta'] };
    const underWay = { ...ready, inFlight: true };
    const blocked = { ...ready, blockedBy: ready.reason };
    const orders = nextOrders(plan(ready, waiting, underWay, blocked), made.state.facts());
    expect(orders).toEqual([
      {
        instance: ready.instance,
        node: alpha,
        incarnation: made.incarnation(alpha),
        action: 'start',
        takeover: false,
        reason: ready.reason,
      },
    ]);
  });

  it('go to no node that is not joined', () => {
    const made = world();
    made.apply({ kind: 'lost', node: alpha, incarnation: made.incarnation(alpha) });
    const elsewhere = { ...ready, node: nodeId('gamma') };
    expect(nextOrders(plan(ready, elsewhere), made.state.facts())).toEqual([]);
  });

  it('have no node in more migrations than the limit, as source or target', () => {
    const made = world();
    made.join(beta);
    const gamma = nodeId('gamma');
    const migration = (name: string, node: NodeId, peer: NodeId): PlannedAction => ({
      ...ready,
      action: 'migrate-to',
      instance: instanceId(name),
      node,
      peer,
    });
    const all = [
      migration('a', alpha, gamma),
      migration('b', beta, gamma),
      migration('c', alpha, gamma),
      migration('d', alpha, beta),
    ];
    const facts = made.state.facts();
    const names = (status: typeof facts, migrationsMax?: number): string =>
      nextOrders(plan(...all), status, { migrationsMax })
        .map(({ instance }) => instance)
        .join('');
    expect([names(facts, 1), names(facts), names(facts, 3)]).toEqual(['a', 'abd', 'abcd']);
    const [first] = nextOrders(plan(migration('e', alpha, beta)), facts);
    const orders = first === undefined ? [] : [{ ...first, id: 1, decision: 1, atMs: 0 }];
    expect(names({ ...facts, orders }, 1)).toBe('');
  });

  it('are not more for one node at a time than it can bear', () => {
    const many = Array.from({ length: ORDERS_PER_NODE + 5 }, (_, i) => ({
      ...ready,
      instance: instanceId(`r${i}`),
    }));
    expect(nextOrders(plan(...many), world().state.facts())).toHaveLength(ORDERS_PER_NODE);
    const probes = many.map((it) => ({ ...it, action: 'probe' as const }));
    expect(nextOrders(plan(...probes), world().state.facts())).toHaveLength(many.length);
  });
});

describe('quick orders', () => {
  const isQuick = (): boolean => true;
  const named = (name: string, ...after: readonly string[]): PlannedAction => ({
    ...ready,
    id: name,
    instance: instanceId(name),
    after,
  });

  it('are given together with what they wait for on the same node', () => {
    const made = world();
    const chain = plan(named('a'), named('b', 'a'), named('c', 'b'));
    const orders = nextOrders(chain, made.state.facts(), { isQuick });
    expect(orders.map(({ instance, after }) => [instance, after])).toEqual([
      ['a', undefined],
      ['b', [0]],
      ['c', [1]],
    ]);
    expect(nextOrders(chain, made.state.facts())).toHaveLength(1);
  });

  it('do not follow another one for the same instance, which has one at a time', () => {
    const made = world();
    const ip = { ...ready, instance: instanceId('ip') };
    const probed = plan(
      { ...ip, id: 'probe ip', action: 'probe' },
      { ...ip, id: 'start ip', after: ['probe ip'] },
      { ...ready, id: 'start web', after: ['start ip'] },
    );
    const orders = nextOrders(probed, made.state.facts(), { isQuick });
    expect(orders.map(({ action, instance }) => `${action} ${instance}`)).toEqual(['probe ip']);
  });

  it('wait for what is slow, is under way, or is done on another node', () => {
    const made = world();
    made.join(beta);
    const isFast = (instance: InstanceId): boolean => instance !== 'slow';
    const orders = nextOrders(
      plan(
        named('slow'),
        named('after-slow', 'slow'),
        { ...named('there'), node: beta },
        named('after-there', 'there'),
        { ...named('busy'), inFlight: true },
        named('after-busy', 'busy'),
        named('quick'),
        { ...named('promoted', 'quick'), action: 'promote' },
      ),
      made.state.facts(),
      { isQuick: isFast },
    );
    expect(orders.map(({ instance }) => instance)).toEqual(['slow', 'there', 'quick']);
  });
});

describe('a plan is settled', () => {
  it('when only what is blocked is left, and no wish is to be ended', () => {
    expect(isSettled(plan())).toBe(true);
    expect(isSettled(plan({ ...ready, blockedBy: ready.reason }))).toBe(true);
    expect(isSettled(plan(ready))).toBe(false);
    const place = { resource: resourceId('web'), node: alpha };
    const blockedBy = { rule: 'backs-off', ...place, failures: 2, untilMs: 1000 } as const;
    expect(isSettled(plan({ ...ready, blockedBy }))).toBe(false);
    expect(
      isSettled({ ...plan(), wishesDone: [{ id: 1, fulfilled: true, reason: undefined }] }),
    ).toBe(false);
  });
});
