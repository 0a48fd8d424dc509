import { afterAll, beforeAll, expect, test } from 'vitest';
import { holdfast, TestPackages } from './machine-cluster.ts';
import { MachinePair, statusOn } from './machine-pair.ts';

const packages = new TestPackages();
const rounds = [1, 2];
let pair: MachinePair;

beforeAll(async () => {
  pair = await MachinePair.up('test-returns', (await packages.current()).deb);
});
afterAll(async () => {
  await pair?.cluster.down();
  packages.remove();
});

test.each(
  ['a failover', 'a boot alone'].flatMap((after) => rounds.map((round) => ({ after, round }))),
)('the voter returns after $after, and no client notices ($round)', async ({ after }) => {
  const voter = pair.host('alpha');
  const left = pair.host('bravo');
  expect((await statusOn(left)).raft.voters).toEqual([voter.name]);
  await holdfast(left, 'resource', 'move', 'site', voter.name, '--wait');
  await voter.powerOff();
  if (after === 'a boot alone') {
    await left.powerOff();
    await left.powerOn();
  }
  await pair.untilServedBy(left);
  await pair.undisturbed(left, async () => {
    await voter.powerOn();
    await pair.untilWhole();
  });
});
