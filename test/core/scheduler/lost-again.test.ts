import { expect, test } from 'vitest';
import { instanceId, nodeId } from '../../../src/model/ids.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { World } from './world.ts';

const config = `cluster: test
options: { loss-limit: 0 }
fencing: { devices: { pdu: { agent: fence_apc, nodes: { alpha: 1, bravo: 2, charlie: 3 } } } }
resources:
  data:
    agent: ocf:heartbeat:Filesystem
    with: { device: /dev/sdb, directory: /srv, fstype: ext4 }`;

test('a file system waits for the fencing of a node that came back and was lost before its probe', () => {
  const data = instanceId('data');
  const node = nodeId('alpha');
  const world = new World(configOf(config));
  for (const name of ['alpha', 'bravo', 'charlie'].map(nodeId)) {
    world.add(name);
    world.join(name);
  }
  world.settle();
  expect(world.placesOf(data)).toEqual([node]);

  // The network comes back for a moment. The kernel has kept the file system mounted.
  const cutOff = (): void => {
    world.apply({ kind: 'lost', node, incarnation: world.incarnation(node) });
    world.down(node);
  };
  cutOff();
  world.join(node);
  cutOff();
  expect(world.settle().filter((order) => order.startsWith('start'))).toEqual([]);

  world.apply({ kind: 'down', node, incarnation: world.incarnation(node), proof: 'fencing' });
  world.settle();
  expect(world.placesOf(data)).toEqual(['bravo']);
});
