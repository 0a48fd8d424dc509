import { expect, test } from 'vitest';
import { nodeId, resourceId } from '../../src/model/ids.ts';
import { cloneShapeOf } from '../../src/model/resources/clone-shape.ts';
import { configOf } from '../cli/support/status-fixture.ts';

/** The agent `mariadb` promotes none before this number of copies has reported. */
test('agents are told the number of copies that can run, without a witness', () => {
  const config = configOf(`cluster: shop
nodes: { alpha: {}, bravo: {}, small: { role: witness } }
resources: { mariadb: { agent: "ocf:heartbeat:mariadb" } }
clones: { databases: { of: mariadb, promotable: true, notify: true } }
`);
  const members = ['alpha', 'bravo', 'small'].map(nodeId);
  expect(cloneShapeOf(config, resourceId('mariadb'), members)?.copies).toBe(2);
});
