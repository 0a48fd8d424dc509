import { describe, expect, it } from 'vitest';
import type { InstanceId } from '../../../src/model/ids.ts';
import { alpha, beta, StoreWorld } from './store-world.ts';

const web = 'web' as InstanceId;

describe('a member that reports that it is a shared witness', () => {
  it('loses the orders that it has not answered, and gets no more', () => {
    const world = new StoreWorld();
    world.join(alpha, beta);
    world.answer(world.order('probe', web, beta), 7);
    expect(world.order('start', web, beta)).toBeDefined();
    world.apply({ kind: 'shared-witness', node: beta });
    expect(world.order('probe', web, beta)).toBeUndefined();
    expect([...world.state.orders()]).toEqual([]);
    expect(world.start(web, alpha)).toBeDefined();
  });

  it('no longer blocks a resource whose stop has failed there', () => {
    const world = new StoreWorld();
    world.join(alpha, beta);
    world.start(web, beta);
    world.answer(world.order('stop', web, beta), 1);
    world.apply({ kind: 'shared-witness', node: beta });
    expect(world.start(web, alpha)).toBeDefined();
  });
});
