import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { Network } from '../../../src/runtime/kernel/network.ts';

function openNetwork() {
  const network = new Network();
  onTestFinished(() => network.close());
  return network;
}

test('questions in each turn of the event loop leave at most two of a kind open', async () => {
  const network = openNetwork();
  const kinds = [() => network.devices(), () => network.link('lo'), () => network.neighbours()];
  const open = new Set();
  let most = 0;
  for (let turn = 0; turn < 50; turn += 1) {
    for (const answer of kinds.map((ask) => ask())) {
      open.add(answer);
      void answer.then(() => open.delete(answer));
    }
    most = Math.max(most, open.size);
    await nextTurn();
  }
  expect((await network.devices()).map(({ name }) => name)).toContain('lo');
  expect(await network.link('lo')).toMatchObject({ isLoopback: true });
  expect(most).toBeLessThanOrEqual(2 * kinds.length);
});

test('no answer is shared across a change, or after the kernel has been asked', async () => {
  const network = openNetwork();
  const before = network.devices();
  network.post(() => []);
  const after = network.devices();
  expect(await after).not.toBe(await before);
  const begun = network.devices();
  await nextTurn();
  expect(await network.devices()).not.toBe(await begun);
});
