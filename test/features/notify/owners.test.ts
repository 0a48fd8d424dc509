import { expect, test } from 'vitest';
import { Owners } from '../../../src/features/notify/host/owners.ts';
import { readNotifyParameters } from '../../../src/features/notify/model/parameters.ts';

const parameters = readNotifyParameters({ follows: '192.0.2.10' });

/** Two nodes, and those on which the scripts for MASTER were repeated. */
function pair(waitMs = 60_000): {
  readonly alpha: Owners;
  readonly bravo: Owners;
  readonly repeated: readonly Owners[];
  begin(node: Owners): Promise<void>;
} {
  const alpha = new Owners(waitMs);
  const bravo = new Owners(waitMs);
  const repeated: Owners[] = [];
  alpha.send = (news) => bravo.hear(news);
  bravo.send = (news) => alpha.hear(news);
  async function begin(node: Owners): Promise<void> {
    node.begin('role', parameters, () => {
      repeated.push(node);
      node.begin('role', parameters, () => repeated.push(node));
    });
    // Terms differ by more than a message takes.
    const sinceMs = performance.now();
    await expect.poll(() => performance.now() - sinceMs).toBeGreaterThan(100);
  }
  return { alpha, bravo, repeated, begin };
}

test('the next MASTER waits for the scripts of the former one', async () => {
  const { alpha, bravo, begin } = pair();
  await begin(alpha);
  alpha.stopped(() => false);
  expect(bravo.former('role')).toBeUndefined();
  alpha.stopped(() => true);
  const order: string[] = [];
  const waited = bravo.former('role')?.then(() => order.push('master'));
  await alpha.leave('role', async () => void order.push('backup'));
  await waited;
  expect(order).toEqual(['backup', 'master']);
  expect(bravo.former('role')).toBeUndefined();
});

test('it does not wait without end', async () => {
  const { alpha, bravo, begin } = pair(1);
  await begin(alpha);
  alpha.stopped(() => true);
  expect(bravo.former('role')).toBeDefined();
  await expect.poll(() => bravo.former('role') === undefined).toBe(true);
});

test('of two owners the one that stays repeats its scripts only if the other began later', async () => {
  for (const isOlderLeaving of [false, true]) {
    const { alpha, bravo, repeated, begin } = pair();
    await begin(alpha);
    await begin(bravo);
    await (isOlderLeaving ? alpha : bravo).leave('role', async () => {});
    expect(repeated).toEqual(isOlderLeaving ? [] : [alpha]);
  }
});

test('lost news take effect when they are sent again, and only once', async () => {
  const { alpha, bravo, repeated, begin } = pair();
  bravo.send = () => {};
  await begin(alpha);
  await begin(bravo);
  await bravo.leave('role', async () => {});
  for (const news of [...bravo.pastNews(), ...bravo.pastNews()]) alpha.hear(news);
  expect(repeated).toEqual([alpha]);
});
