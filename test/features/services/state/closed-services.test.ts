import { expect, test } from 'vitest';
import { services } from '../../../../src/features/services/state.ts';
import { CLOSED_SERVICES_LEVEL } from '../../../../src/model/levels.ts';
import { configOf } from '../../../cli/support/status-fixture.ts';
import { ServicesWorld } from './services-world.ts';

const stranger = { node: 'beta', id: 'x1', service: 'ldap', address: '192.0.2.66', port: 389 };
const file = (more = ''): string =>
  `cluster: shop\nservices:\n  ldap: { at: [192.0.2.31:389]${more} }\n`;

function upgraded(world: ServicesWorld): ServicesWorld {
  for (const { node, addresses } of world.state.members()) {
    const previous = world.incarnation(node);
    world.apply({
      kind: 'join',
      node,
      previous,
      addresses,
      selfStopMs: 500,
      version: '2',
      level: CLOSED_SERVICES_LEVEL,
    });
  }
  world.apply({ kind: 'raise-level', level: CLOSED_SERVICES_LEVEL, by: 'ann' });
  expect(world.state.level).toBe(CLOSED_SERVICES_LEVEL);
  return world;
}

function configure(world: ServicesWorld, source: string): void {
  const ifVersion = world.state.configVersion;
  world.apply({
    kind: 'configure',
    config: configOf(source),
    source,
    ifVersion,
    by: 'ann',
    what: 'apply',
  });
}

const addresses = (world: ServicesWorld): readonly string[] =>
  world
    .instancesOf('ldap')
    .map(({ address }) => address)
    .toSorted();

test('programs cannot join a service of the configuration', () => {
  const world = upgraded(new ServicesWorld(file()));
  expect(world.ask('register', stranger)).toContain('`open: true`');
  expect(addresses(world)).toEqual(['192.0.2.31']);
});

test('they can with `open: true`, and leave the list with `open: false`', () => {
  const world = upgraded(new ServicesWorld(file(', open: true')));
  expect(world.ask('register', stranger)).toBe(true);
  expect(addresses(world)).toEqual(['192.0.2.31', '192.0.2.66']);
  configure(world, file(', open: false'));
  expect(addresses(world)).toEqual(['192.0.2.31']);
  expect(world.ask('register', stranger)).toContain('`open: false`');
});

test('a service that programs joined before the upgrade stays open, also while none of them runs', () => {
  const world = new ServicesWorld(file());
  expect(world.ask('register', stranger)).toBe(true);
  // An older node could not read anything else in a snapshot.
  expect(services.save(world.state.sections.of(services))).toMatchObject([
    { kind: 'registration' },
  ]);
  expect(upgraded(world).ask('deregister', stranger)).toBe(true);
  configure(world, file(', tags: [old]'));
  const loaded = services.empty();
  services.load(loaded, services.save(world.state.sections.of(services)));
  expect([...loaded.joined.keys()]).toEqual(['ldap']);
  expect(world.ask('register', stranger)).toBe(true);
  expect(world.ask('deregister', stranger)).toBe(true);

  configure(world, file(', open: false'));
  configure(world, file());
  expect(world.ask('register', stranger)).toContain('`open: true`');
});
