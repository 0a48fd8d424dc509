import { expect, it } from 'vitest';
import { noFencing } from '../../../src/model/fencing/fencing.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { device } from '../fencing/fence-world.ts';
import { alpha, configOf, primitive, StoreWorld } from './store-world.ts';

it.each([
  [11, 'open'],
  [12, 'void'],
])('at level %i, a cleanup that only ends a block leaves a fence request %s', (level, phase) => {
  const web = primitive('web');
  const config = configOf({
    ...web,
    operations: { ...web.operations, onFail: { start: 'block' } },
  });
  const fencing = { ...noFencing, devices: [device('board', alpha)] };
  const world = new StoreWorld({ ...config, fencing });
  const instance = instanceId('web');
  const node = alpha;
  const by = 'test';
  const cleanup = { kind: 'cleanup', resource: undefined, node: undefined, by } as const;
  world.join(node);
  world.answer(world.order('probe', instance, node), 7);
  world.answer(world.order('start', instance, node), 1);
  world.apply(cleanup); // Below level 11 it deletes the record of the failure, and the block remains.
  world.apply({ kind: 'program', node, version: '1', level });
  world.apply({ kind: 'raise-level', level, by });
  const incarnation = world.incarnation(node);
  const cause = { kind: 'stop-failed', instance } as const;
  world.apply({ kind: 'fence', node, incarnation, action: fencing.action, cause, by });

  world.apply(cleanup);

  expect(world.state.instance(instance, node)?.failed?.isCleared).toBe(true);
  expect(world.state.fencing.requests).toMatchObject([{ phase }]);
});
