import { describe, expect, test, vi } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { InstanceQueue, type Turn } from '../../../src/core/executor/instance-queue.ts';
import { instanceId, nodeId } from '../../../src/model/ids.ts';
import type { Order } from '../../../src/model/status.ts';
import { primitive } from '../store/store-world.ts';

const web = instanceId('web');
const now = instant(0);
const nowhere = { owned: undefined, absent: undefined };
const work = { primitive: primitive('web'), shape: undefined, isOnlyDemoted: false, isKept: false };
const order: Order = {
  id: 1,
  instance: web,
  node: nodeId('alpha'),
  incarnation: 7,
  action: 'stop',
  takeover: false,
  decision: 1,
  reason: { rule: 'node-lost', node: nodeId('alpha') },
  atMs: 0,
};
let id = 0;
const turn: Turn = {
  incarnation: 7,
  gateOpen: true,
  gateShut: false,
  now,
  mayBegin: () => true,
  hasRoom: () => true,
  nextId: () => ++id,
};

describe('the invariants of a queue', () => {
  test('find a second operation of one instance', () => {
    const queue = new InstanceQueue(web);
    queue.assign(nowhere, { order, work }, true, now);
    const reentered = {
      ...turn,
      hasRoom: () => {
        queue.advance(turn);
        return true;
      },
    };
    expect(() => queue.advance(reentered)).toThrow('a second operation of one instance');
  });

  test('find an order that would begin again', () => {
    const queue = new InstanceQueue(web);
    queue.assign(nowhere, { order, work }, true, now);
    queue.advance(turn);
    queue.assertInvariants();
    const knows = vi.spyOn(queue, 'knows').mockReturnValue(false);
    queue.assign(nowhere, { order, work }, true, now);
    expect(() => queue.assertInvariants()).toThrow('an order would begin again');
    knows.mockRestore();
  });
});
