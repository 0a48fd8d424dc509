import { expect, test } from 'vitest';
import { WorkQueue } from '../../src/runtime/work-queue.ts';

test('a piece begins after the previous one has ended, also by a failure', async () => {
  const queue = new WorkQueue();
  const first = Promise.withResolvers();
  const seen = [];
  const failed = queue.run(() => first.promise);
  const second = queue.run(() => seen.push('second'));
  await new Promise(setImmediate);
  expect(seen).toEqual([]);
  first.reject(new Error('no room'));
  await expect(failed).rejects.toThrow('no room');
  await queue.settled();
  expect(seen).toEqual(['second']);
  expect(await second).toBe(1);
});

test('callers share only a run that has not begun', async () => {
  const begun = Promise.withResolvers();
  const end = Promise.withResolvers();
  let runs = 0;
  const ask = new WorkQueue().shared(async () => {
    const run = ++runs;
    begun.resolve();
    await end.promise;
    return run;
  });
  const early = [ask(), ask()];
  await begun.promise;
  const late = [ask(), ask()];
  end.resolve();
  expect(await Promise.all([...early, ...late])).toEqual([1, 1, 2, 2]);
});
