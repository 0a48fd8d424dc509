import { expect, it } from 'vitest';
import { withVolumes } from '../../../src/features/volumes/model/parts.ts';
import { volumeBans } from '../../../src/features/volumes/model/placement.ts';
import { alpha } from '../../core/store/store-world.ts';
import { DB, siteOf, VolumeWorld, WWW } from './volume-world.ts';

const orders = ({ state }) => state.config.rules.flatMap((it) => it.then ?? []);
const bans = ({ state }, resource) =>
  volumeBans({ config: state.config, status: state.facts() }, () => false)
    .filter((it) => it.resource === resource)
    .map(({ node, reason }) => `${node} ${reason.rule}`);

it('leaves a configuration without volumes as it is', () => {
  const config = siteOf({ replicate: [DB] });
  expect(withVolumes(config, {})).toBe(config);
});

it('ties the owner only when its directories are ordered, and gives the written configuration back', () => {
  const world = new VolumeWorld();
  expect(orders(world)).toEqual([]);
  expect(orders(world.whole())).toEqual(['site']);
  expect(withVolumes(world.state.config, {})).toEqual(siteOf({ replicate: [DB] }));
});

it('ties the members of a group that is gone until their data has left', () => {
  const world = new VolumeWorld().whole();
  const config = siteOf({}, { group: 'shop' });
  world.configure(config);
  expect(orders(world)).toEqual(['db', 'web']);
  for (const kind of ['order', 'switched'] as const) world.change(alpha, { kind, paths: [] });
  world.configure(config);
  expect(orders(world)).toEqual([]);
});

it('gives the volume the maintenance of its owner, but not its stop', () => {
  const world = new VolumeWorld().whole();
  world.configure(siteOf({ replicate: [DB], stopped: true, maintenance: true }));
  const { meta } = world.state.config.resources.at(-1);
  expect(meta).toMatchObject({ targetRole: 'started', maintenance: true });
});

it('holds the service on its node while a directory enters, but not while the first copy leaves', () => {
  const world = new VolumeWorld().whole();
  world.configure(siteOf({ replicate: [DB, WWW] }));
  expect(bans(world, 'db')).toEqual(['beta data-moving', 'gamma no-copy']);
  world.configure(siteOf({}));
  expect(bans(world, 'db')).toEqual(['gamma no-copy']);
});
