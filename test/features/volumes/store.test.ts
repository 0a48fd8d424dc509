import { expect, it } from 'vitest';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { alpha, beta, gamma } from '../../core/store/store-world.ts';
import { DB, siteOf, VolumeWorld, WWW } from './volume-world.ts';

it('drops a request whose index has changed, even by a request that was refused', () => {
  const world = new VolumeWorld().whole();
  const { index } = world.volume;
  expect(world.ask(beta, 'yield')).toBe(false);
  expect(world.ask(beta, 'alone', index)).toBe(false);
  expect(world.ask(beta, 'alone')).toBe(true);
});

it('drops a request of an earlier incarnation', () => {
  const world = new VolumeWorld().whole();
  const change = { kind: 'ask', request: 'alone', seen: world.volume.index } as const;
  expect(world.change(beta, change, world.incarnation(beta) - 1).kind).toBe('refused');
});

it('lets neither a copy nor a person take the volume from the node that runs it', () => {
  const world = new VolumeWorld().whole();
  expect(world.start('site-data', alpha)).toBeDefined();
  expect(world.ask(beta, 'alone')).toBe(false);
  expect(world.change(beta, { kind: 'force' }).kind).toBe('refused');
});

it('takes a move of directories only from the node with the plain data', () => {
  const world = new VolumeWorld();
  world.change(beta, { kind: 'order', paths: [DB] });
  expect(world.volume).toMatchObject({ pin: alpha, ordered: [] });
  expect(world.whole().volume).toMatchObject({ pin: undefined, paths: [DB] });
});

it('takes another partner only while the link is cut', () => {
  const world = new VolumeWorld().whole();
  const place = () =>
    world.change(alpha, { kind: 'place', seen: world.volume.index, partner: gamma, sizeMb: 100 });
  place();
  expect(world.volume.nodes).toEqual([alpha, beta]);
  world.ask(alpha, 'alone');
  place();
  expect(world.volume).toMatchObject({ nodes: [alpha, gamma], former: [beta], outdated: gamma });
});

it('keeps a volume without `replicate` until its data has left and both nodes have retired it', () => {
  const world = new VolumeWorld().whole();
  world.configure(siteOf({}));
  for (const kind of ['order', 'switched'] as const) world.change(alpha, { kind, paths: [] });
  expect(world.volume.isEnded).toBeUndefined();
  world.configure(siteOf({}));
  world.change(alpha, { kind: 'retired' });
  expect(world.volume).toMatchObject({ isEnded: true, former: [beta] });
  world.change(beta, { kind: 'retired' });
  expect(world.volume).toBeUndefined();
});

it('has the same volume after a snapshot', () => {
  const { state } = new VolumeWorld().whole();
  expect(ClusterState.fromImage(state.image()).facts().volumes).toEqual(state.facts().volumes);
});

it.each([
  ['a smaller size', siteOf({ replicate: { paths: [DB], size: '50MB' } }), 'cannot shrink'],
  ['other storage', siteOf({ replicate: { paths: [DB], storage: 'vg0' } }), 'cannot change'],
  ['a directory around a present one', siteOf({ replicate: ['/srv/db/a', WWW] }), 'still in'],
  ['a renamed service without `replicate`', siteOf({}, { db: 'app' }), 'cannot be renamed'],
])('objects to %s', (_, config, text) => {
  expect(JSON.stringify(new VolumeWorld().whole().configure(config))).toContain(text);
});

it('lets a service be renamed within its group', () => {
  const world = new VolumeWorld().whole();
  expect(world.configure(siteOf({ replicate: [DB] }, { db: 'app' })).kind).toBe('applied');
  expect(world.volume.users).toEqual(['app', 'web']);
});
