import { expect, test } from 'vitest';
import type { HostCheckUp } from '../../../../src/api/host-check-up.ts';
import { sharedWitnesses } from '../../../../src/cli/shared-witness.ts';
import { ClusterError } from '../../../../src/client/cluster-error.ts';
import { defaultNode } from '../../../../src/model/config.ts';
import { nodeId } from '../../../../src/model/ids.ts';
import { healthyHost } from '../../../cli/support/host-fixture.ts';

test('an upgrade leaves out only witnesses whose machine belongs to no cluster', async () => {
  const witness = { ...defaultNode, role: 'witness' as const };
  const nodes = { alpha: defaultNode, ordinary: witness, shared: witness, silent: witness };
  const client = {
    checkUp: async (node: string): Promise<{ value: HostCheckUp; clock: undefined }> => {
      if (node === 'shared') throw new ClusterError('bad-request', 'shared is a shared witness');
      if (node === 'silent') throw new ClusterError('timeout', 'silent does not answer');
      return { value: healthyHost(node), clock: undefined };
    },
  };
  const names = Object.keys(nodes).map(nodeId);
  expect([...(await sharedWitnesses(client, { nodes }, names))]).toEqual(['shared']);
});
