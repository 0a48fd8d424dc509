import { describe, expect, it } from 'vitest';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { type ClusterConfig, defaultOptions } from '../../../src/model/config.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { unchanged } from '../../../src/model/outcome.ts';
import { alpha, beta, configOf, primitive, StoreWorld } from './store-world.ts';

const web = instanceId('web');

/** `web` runs on alpha. `die` applies the report of a node that has stopped it and starts it again. */
function running(change: Partial<ClusterConfig> = {}, level = 20) {
  const world = new StoreWorld({ ...configOf(primitive('web'), primitive('db')), ...change });
  for (const node of [alpha, beta]) {
    world.apply({ kind: 'add-node', node, addresses: [], tokenId: undefined });
    const program = { version: '1', level };
    world.apply({ kind: 'join', node, previous: 0, addresses: [], selfStopMs: 500, ...program });
  }
  world.apply({ kind: 'raise-level', level, by: 'test' });
  world.answer(world.order('probe', web, beta), 7);
  const first = world.start(web, alpha) ?? expect.fail('web has not started');
  const place = { instance: web, node: alpha, incarnation: world.incarnation(alpha) };
  const end = { action: 'exit', exitCode: 7, reason: 'killed', stoppedAfterMs: 4 } as const;
  const die = (assignment = first) =>
    world.apply({ kind: 'failure', ...place, ...end, assignment });
  return { world, first, die, orders: () => [...world.state.orders()] };
}

describe('the failure of an instance that its node restarts', () => {
  it('leaves an open start, so that no other node gets the instance', () => {
    const { world, first, die, orders } = running();
    die();
    expect(orders()).toMatchObject([{ action: 'start', node: alpha, restartOf: first }]);
    expect(world.order('start', web, beta)).toBeUndefined();
    expect(world.state.facts().failures).toHaveLength(1);
    expect([...ClusterState.restore(world.state.snapshot()).orders()]).toEqual(orders());
  });

  it('counts once if it is repeated', () => {
    const { world, die, orders } = running();
    die();
    expect(die()).toBe(unchanged);
    world.answer(orders()[0]?.id);
    expect(die()).toBe(unchanged);
    expect(world.state.facts().failures).toHaveLength(1);
  });

  it('does nothing to a later run', () => {
    const { world, die, orders } = running();
    world.answer(world.order('stop', web, alpha));
    world.answer(world.order('start', web, alpha));
    expect([die(), orders()]).toEqual([unchanged, []]);
  });

  it('needs the leader for the second time within the window, and not after it', () => {
    const { world, die, orders } = running();
    die();
    world.answer(orders()[0]?.id);
    const mayRestart = (afterMs: number): boolean =>
      world.state.mayRestartLocally(web, alpha, world.atMs + afterMs);
    expect([mayRestart(599_000), mayRestart(601_000)]).toEqual([false, true]);
  });

  it('is an ordinary one beside an open stop', () => {
    const { world, first, die, orders } = running();
    world.order('stop', web, alpha);
    die();
    expect(orders()).toMatchObject([{ action: 'stop' }]);
    expect(world.state.instance(web, alpha)).toMatchObject({ role: 'started', assignment: first });
  });

  const ownId = resourceId('web');
  const otherId = resourceId('db');
  const once = { ...primitive('web'), meta: { restarts: 0 } };
  const ordinary: readonly (readonly [string, Partial<ClusterConfig>, number?])[] = [
    ['below feature level 20', {}, 19],
    ['in maintenance', { options: { ...defaultOptions, maintenance: true } }],
    ['with `restarts: 0`', { resources: [once] }],
    [
      'with a ticket',
      { rules: [{ kind: 'ticket', id: 'a', ticket: 'east', resources: [{ resource: ownId }] }] },
    ],
    [
      'with a dependent',
      {
        rules: [
          {
            kind: 'order',
            id: 'a',
            first: ownId,
            then: otherId,
            strength: 'mandatory',
            symmetrical: true,
          },
        ],
      },
    ],
    [
      'with a better node',
      { rules: [{ kind: 'location', id: 'a', resource: ownId, node: beta, score: 5 }] },
    ],
  ];
  it.each(ordinary.map(([title, change, level]) => ({ title, change, level })))(
    'is an ordinary one $title: the node keeps the instance until a stop',
    ({ change, level }) => {
      const { world, first, die, orders } = running(change, level);
      die();
      expect(orders()).toEqual([]);
      const failed = { action: 'exit' };
      expect(world.state.instance(web, alpha)).toMatchObject({ assignment: first, failed });
    },
  );
});
