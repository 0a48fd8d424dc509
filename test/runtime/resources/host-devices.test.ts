import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { Network } from '../../../src/runtime/kernel/network.ts';
import { HostDevices } from '../../../src/runtime/resources/host-devices.ts';

test('a question in each turn of the event loop leaves at most two looks open', async () => {
  const network = new Network();
  const devices = new HostDevices(network);
  const open = new Set();
  let most = 0;
  for (let turn = 0; turn < 50; turn += 1) {
    const look = devices.look();
    open.add(look);
    void look.then(() => open.delete(look));
    most = Math.max(most, open.size);
    await nextTurn();
  }
  expect((await devices.look()).map(({ name }) => name)).toContain('lo');
  await network.close();
  expect(most).toBeLessThanOrEqual(2);
});
