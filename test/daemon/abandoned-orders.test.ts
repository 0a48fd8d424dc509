import { mkdtempSync, renameSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { AbandonedOrders, type AbandonedOrdersOptions } from '../../src/daemon/abandoned-orders.ts';
import type { ResetOrder } from '../../src/model/fencing/fence-disk.ts';
import type { NodeId } from '../../src/model/ids.ts';
import { AREA_BYTES, blockText } from '../../src/runtime/fence/disk-blocks.ts';
import { FenceDisks } from '../../src/runtime/fence/fence-disks.ts';
import { configOf } from '../cli/support/status-fixture.ts';
import { alpha, beta, gamma, StoreWorld } from '../core/store/store-world.ts';
import { removeScratch } from '../remove-scratch.ts';

const directory = mkdtempSync(join(tmpdir(), 'orders-'));
const disk = join(directory, 'disk');
const disks = new FenceDisks('c');
afterAll(() => {
  disks.keepOnly([]);
  removeScratch(directory);
});

let world: StoreWorld;
let order: ResetOrder;
beforeEach(async () => {
  const device = `san: { disk: [${disk}], nodes: [alpha, beta, gamma] }`;
  world = new StoreWorld(configOf(`cluster: test\nfencing: { devices: { ${device} } }\n`));
  world.join(alpha, beta, gamma);
  const area = Buffer.alloc(AREA_BYTES);
  area.write(`${blockText('header', { cluster: 'c' })}\n`);
  writeFileSync(disk, area);
  const since = world.state.fencing.disksSince?.san ?? 0;
  order = { node: beta, incarnation: world.incarnation(beta), since, by: alpha, id: 'a' };
  await disks.access({ kind: 'write-order', disk, slot: 1, order });
});

function ordersOf(self: NodeId, leader?: NodeId, isAttempted = false): AbandonedOrders {
  const node = (() => ({ state: world.state, raft: { leader } })) as AbandonedOrdersOptions['node'];
  return new AbandonedOrders({ self, node, disks, isAttempted: () => isAttempted });
}

async function staysAfter(orders: AbandonedOrders): Promise<boolean> {
  await orders.sweep(disk, 3);
  const slots = await disks.slots(disk, 1, 1);
  return typeof slots === 'string' ? expect.fail(slots) : slots[0]?.order !== undefined;
}

test('the node that has written an order removes it when it has given up', async () => {
  expect(await staysAfter(ordersOf(alpha, undefined, true))).toBe(true);
  expect(await staysAfter(ordersOf(alpha))).toBe(false);
});

test('of the other nodes only the leader removes it, and not from its own slot', async () => {
  expect(await staysAfter(ordersOf(gamma, alpha))).toBe(true);
  expect(await staysAfter(ordersOf(beta, beta))).toBe(true);
  expect(await staysAfter(ordersOf(gamma, gamma))).toBe(false);
});

test('an order stays while the log wants its node fenced', async () => {
  const wanted = { action: 'reboot', cause: { kind: 'asked' }, by: 'root' } as const;
  world.apply({ kind: 'fence', node: beta, incarnation: order.incarnation, ...wanted });
  expect(await staysAfter(ordersOf(alpha, alpha))).toBe(true);
});

test('a node that has lost the disk still knows of its order, and removes it later', async () => {
  const orders = ordersOf(alpha);
  orders.wrote(disk, order);
  renameSync(disk, `${disk}.away`);
  await orders.sweep(disk, 3);
  expect(orders.on(disk)).toEqual([order]);
  renameSync(`${disk}.away`, disk);
  expect([await staysAfter(orders), orders.on(disk)]).toEqual([false, []]);
});
