import { describe, expect, it } from 'vitest';
import { fencesFirst } from '../../../src/core/node/members/pair-controller.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { alpha, beta, configOf, primitive, StoreWorld } from '../store/store-world.ts';

/** Who fences immediately when neither hears the other; the other one waits. */
function first(runs: { readonly alpha: readonly string[]; readonly beta: readonly string[] }) {
  const of = (id: string, priority: number) => {
    const found = primitive(id);
    return { ...found, meta: { ...found.meta, priority } };
  };
  const world = new StoreWorld(configOf(of('db', 10), of('web', 2), of('mail', 2), of('cron', 0)));
  world.join(alpha, beta);
  for (const id of runs.alpha) world.start(instanceId(id), alpha);
  for (const id of runs.beta) world.start(instanceId(id), beta);
  const { state } = world;
  const isAlpha = fencesFirst(beta, { state, self: alpha });
  // Never both, and never neither.
  expect(fencesFirst(alpha, { state, self: beta })).toBe(!isAlpha);
  return isAlpha ? alpha : beta;
}

describe('of two nodes that fence each other', () => {
  it('the one goes first whose resources have more priority, however few they are', () => {
    expect(first({ alpha: ['web', 'mail', 'cron'], beta: ['db'] })).toBe(beta);
  });

  it('with equal priorities the one that runs more, and else the first by name', () => {
    expect(first({ alpha: ['web'], beta: ['mail', 'cron'] })).toBe(beta);
    expect(first({ alpha: ['web'], beta: ['mail'] })).toBe(alpha);
    expect(first({ alpha: [], beta: [] })).toBe(alpha);
  });
});
