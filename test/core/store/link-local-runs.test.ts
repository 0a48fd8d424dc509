import { expect, it } from 'vitest';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { RunWorld } from './run-world.ts';

/** The device of fe80::1 in each resource; empty: none. */
type Devices = Readonly<Record<string, string>>;

function configure(world: RunWorld, devices: Devices): void {
  const resources = Object.entries(devices).map(
    ([id, device]) =>
      `${id}: { agent: address, with: { ip: "fe80::1/64", ${device && `device: ${device}`} } }`,
  );
  const read = readConfig(`cluster: test\nresources: { ${resources.join(', ')} }`);
  if (read.kind === 'invalid') throw new Error(JSON.stringify(read.problems));
  world.configure(read.config, JSON.stringify(devices));
}

const two = { a: 'eth0', b: 'eth1' };

it.each<[string, number, Devices, Devices, string]>([
  ['a rename', 22, two, { c: 'eth0', d: 'eth1' }, 'a>c b>d'],
  ['an exchange of the devices', 22, two, { a: 'eth1', b: 'eth0' }, 'a>b b>a'],
  ['a further network', 22, { a: 'eth0' }, two, ''],
  ['a split of one without a device', 22, { c: '' }, two, 'c>a,b'],
  ['a rename with another name of the device', 22, { a: 'eth0' }, { c: 'enp1s0' }, 'a>c'],
  ['a rename, as older nodes apply it', 21, two, { c: 'eth0', d: 'eth1' }, 'a>c,d b>c,d'],
])(
  'the runs of a link-local address get their successors at %s',
  (_, level, before, after, expected) => {
    const world = new RunWorld(level);
    configure(world, before);
    world.settle();
    configure(world, after);
    const { runs = [] } = world.state.facts();
    const found = runs.flatMap(({ instance, successors }) =>
      successors ? `${instance}>${successors}` : [],
    );
    expect([...new Set(found)].toSorted().join(' ')).toBe(expected);
  },
);
