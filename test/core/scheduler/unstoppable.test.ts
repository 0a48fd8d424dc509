import { describe, expect, test } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { SAFE_DEFAULTS_LEVEL } from '../../../src/model/levels.ts';
import { reasonText } from '../../../src/model/reason-text.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { World } from './world.ts';

const nodes = ['alpha', 'bravo'].map(nodeId);
const device = 'fencing: { devices: { pdu: { agent: fence_apc, nodes: { alpha: 1, bravo: 2 } } } }';

/** What keeps a resource from starting elsewhere when its node is lost and the time to stop is over. */
function heldAfterLoss(
  agent: string,
  more = '',
  fencing = device,
  level = SAFE_DEFAULTS_LEVEL,
): string | undefined {
  const resource = `{ agent: "${agent}", ${more} }`;
  const world = new World(
    configOf(
      `cluster: test\noptions: { two-node: false, takeover: lease }\n${fencing}\nresources: { vm: ${resource} }`,
    ),
  );
  for (const node of nodes) {
    world.add(node);
    world.join(node);
  }
  world.apply({ kind: 'raise-level', level, by: 'test' });
  world.settle();
  const owner = nodes.find((node) => world.running.has(`vm@${node}`));
  if (owner === undefined) throw new Error('it runs nowhere');
  world.apply({ kind: 'lost', node: owner, incarnation: world.incarnation(owner) });
  world.down(owner);
  const start = world.plan().actions.find(({ action }) => action === 'start');
  return start?.blockedBy && reasonText(start.blockedBy).replace(owner, 'its node');
}

describe('a resource that the end of the lease cannot stop', () => {
  const held = 'its node is lost and may still be running vm until fencing is confirmed';
  const agent = 'ocf:heartbeat:VirtualDomain';

  test('waits for the proof that its lost node is off, also without a device', () => {
    expect(heldAfterLoss(agent)).toBe(held);
    expect(heldAfterLoss('ocf:heartbeat:Filesystem', '', '')).toBe(held);
    expect(heldAfterLoss(agent, 'needs: quorum', '')).toBe(held);
  });

  test('starts elsewhere if its owner accepts that', () => {
    expect(heldAfterLoss(agent, 'accept-split-brain: true')).toBeUndefined();
  });

  test('waits only for a device until the upgrade is finished', () => {
    const level = SAFE_DEFAULTS_LEVEL - 1;
    expect(heldAfterLoss(agent, '', device, level)).toBe(held);
    expect(heldAfterLoss(agent, '', '', level)).toBeUndefined();
    expect(heldAfterLoss(agent, 'needs: quorum', device, level)).toBeUndefined();
  });

  test('is none whose processes end with the lease', () => {
    expect(heldAfterLoss('ocf:heartbeat:redis')).toBeUndefined();
    expect(heldAfterLoss('ocf:heartbeat:Filesystem', 'with: { fstype: nfs }')).toBeUndefined();
  });
});
