import { expect, test } from 'vitest';
import { defaultMeta } from '../../../src/model/config.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { FITNESS_LEVEL } from '../../../src/model/levels.ts';
import type { Unfit } from '../../../src/model/status.ts';
import { alpha, configOf, primitive, StoreWorld } from './store-world.ts';

const web = instanceId('web');
const fit = { check: 'true', everyMs: 1000, forMs: 10_000 };

class FitWorld extends StoreWorld {
  constructor(level = FITNESS_LEVEL) {
    super(configOf({ ...primitive('web'), meta: { ...defaultMeta, fit } }));
    this.join(alpha);
    this.apply({ kind: 'program', node: alpha, version: '2', level });
    this.apply({ kind: 'raise-level', level, by: 'ann' });
  }

  report(assignment: number, unfit: Pick<Unfit, 'reason' | 'isBehind'> | undefined): void {
    const incarnation = this.incarnation(alpha);
    this.apply({ kind: 'fitness', node: alpha, incarnation, instance: web, assignment, unfit });
  }

  get unfit(): Unfit | undefined {
    return this.state.instance(web, alpha)?.unfit;
  }
}

test('a copy is not fit before its first check; that is no event', () => {
  const world = new FitWorld();
  const assignment = world.start(web, alpha) ?? 0;
  expect(world.unfit).toEqual({ sinceMs: world.atMs, index: world.state.index });
  const before = world.lastEvent();
  world.report(assignment, undefined);
  expect(world.unfit).toBeUndefined();
  expect(world.lastEvent()).toEqual(before);
});

test('a change is an event, a repetition with other figures is none', () => {
  const world = new FitWorld();
  const assignment = world.start(web, alpha) ?? 0;
  world.report(assignment, { reason: '3 % are free' });
  const event = { kind: 'fitness', instance: web, node: alpha, text: '3 % are free' };
  expect(world.lastEvent()).toEqual(event);
  world.report(assignment, { reason: '2 % are free' });
  expect(world.lastEvent()).toEqual(event);
  world.report(assignment, undefined);
  expect(world.lastEvent()).toEqual({ ...event, text: undefined });
});

test('reports about an earlier start are late, and a stop ends the state', () => {
  const world = new FitWorld();
  const first = world.start(web, alpha) ?? 0;
  world.report(first, { reason: 'full' });
  world.answer(world.order('stop', web, alpha));
  expect(world.unfit).toBeUndefined();
  world.answer(world.order('start', web, alpha));
  world.report(first, { reason: 'full' });
  expect(world.unfit).toMatchObject({ sinceMs: world.atMs });
});

test('a cluster with older nodes does not mark copies that have started', () => {
  const world = new FitWorld(1);
  world.start(web, alpha);
  expect(world.unfit).toBeUndefined();
});
