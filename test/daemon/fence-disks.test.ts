import { describe, expect, test } from 'vitest';
import { completeConfig } from '../../src/daemon/complete-config.ts';
import { diskVerdict } from '../../src/daemon/disk-check.ts';
import { dutyOf } from '../../src/daemon/fence-devices.ts';
import type { ClusterConfig } from '../../src/model/config.ts';
import type { ResetOrder } from '../../src/model/fencing/fence-disk.ts';
import { instanceId } from '../../src/model/ids.ts';
import { FenceAgents } from '../../src/runtime/fence/fence-agents.ts';
import { configOf } from '../cli/support/status-fixture.ts';
import { alpha, beta, StoreWorld } from '../core/store/store-world.ts';

const plain = 'cluster: test\nresources: { web: { agent: "systemd:nginx" } }\n';
const withDisk: ClusterConfig = configOf(
  `${plain}fencing: { devices: { san: { disk: [/dev/san], nodes: [alpha, beta] } } }\n`,
);

/** Only alpha has a watchdog. */
function pair(): StoreWorld {
  const world = new StoreWorld(configOf(plain));
  world.join(alpha, beta);
  const previous = world.incarnation(alpha);
  const times = { selfStopMs: 500, watchdogMs: 5000 };
  world.apply({ kind: 'join', node: alpha, previous, addresses: [], version: '1', ...times });
  return world;
}

test('a new disk is refused for a node without a watchdog', async () => {
  const { problems } = await completeConfig(withDisk, pair().state, alpha, new FenceAgents());
  expect(problems).toMatchObject([
    {
      path: ['fencing', 'devices', 'san', 'nodes'],
      message: expect.stringMatching(/has a watchdog, and there is none on beta$/),
    },
  ]);
});

test('a node that has joined again may have resources until they are probed', () => {
  const world = pair();
  const web = instanceId('web');
  const hasResources = (): boolean => dutyOf(world.state, alpha).hasResources;
  world.start(web, alpha);
  expect(hasResources()).toBe(true);
  world.join(alpha);
  expect(hasResources()).toBe(true);
  world.answer(world.order('probe', web, alpha), 7);
  expect(hasResources()).toBe(false);
});

describe('the check of a disk', () => {
  const member = pair().state.member(alpha);
  const owner = { node: alpha, incarnation: member?.incarnation ?? 0, since: 3 };

  function verdict(tookMs: number, order?: ResetOrder): ReturnType<typeof diskVerdict> {
    const slots = [{ watch: { ...owner, watchdogMs: 5000 }, order }];
    const orders = order === undefined ? [] : [order];
    return diskVerdict('san', [{ path: '/dev/san', slots, orders, tookMs }], [member], owner.since);
  }

  test('fails if reads are too slow to keep a host without a lease alive', () => {
    expect([verdict(240).isGood, verdict(400).isGood]).toEqual([true, false]);
  });

  test('reports an order that a working node has not read yet', () => {
    const order = { ...owner, by: beta, id: 'a' };
    expect(verdict(1, order)).toEqual({
      isGood: false,
      reason: expect.stringContaining('alpha will reset itself'),
    });
    expect(verdict(1, { ...order, incarnation: owner.incarnation - 1 }).isGood).toBe(true);
  });
});
