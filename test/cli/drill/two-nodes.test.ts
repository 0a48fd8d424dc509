import { afterEach, expect, test } from 'vitest';
import { primitive } from '../../sim/sample-cluster.ts';
import { runCommand } from '../support/run-command.ts';
import { ServedCluster } from '../support/served-cluster.ts';

let served: ServedCluster;
afterEach(() => served.stop());

test.each([0, 1])('a drill in the two-node mode powers off host %i', async (host) => {
  const resources = ['db', 'web'].map((id) => primitive(id, { kind: 'process' }));
  served = await ServedCluster.start({ nodes: 2, protection: 'pair', resources });
  const { cluster } = served;
  const node = cluster.host(host);
  const owners = (): readonly string[] => resources.map(({ id }) => cluster.ownerOf(id).id);
  const before = owners();
  const drill = ['drill', node.id, '--power-off', '--yes'];
  const { exitCode, error, out } = await runCommand(served.socket(1 - host), ...drill);
  expect({ exitCode, error }).toEqual({ exitCode: 0, error: '' });
  expect(out).toContain(`${node.id} → ${cluster.otherThan(node).id}`);
  expect(owners()).toEqual(before);
});

test('a drill does not power off the only voter, although services would continue', async () => {
  const resources = [primitive('web', { kind: 'process' }, { overlap: 'allowed' })];
  served = await ServedCluster.start({ nodes: 2, resources });
  const { error } = await runCommand(served.socket(1), 'drill', 'alpha', '--power-off', '--yes');
  expect(error).toContain('no drill now: the cluster would lose its quorum');
});
