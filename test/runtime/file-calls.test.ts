import { setImmediate as turn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { limitedFileCall } from '../../src/features/fit/host/file-calls.ts';

test('dead file servers hold up four threads at most, and each call that ends lets another begin', async () => {
  const begun: PromiseWithResolvers<string>[] = [];
  const call = (): Promise<string> => {
    const answer = Promise.withResolvers<string>();
    begun.push(answer);
    return answer.promise;
  };
  const answers = Array.from({ length: 6 }, () => limitedFileCall(call).catch(() => 'failed'));
  await turn();
  expect(begun).toHaveLength(4);
  begun[0]?.reject(new Error('stale handle'));
  await turn();
  expect(begun).toHaveLength(5);
  begun[1]?.resolve('done');
  await turn();
  for (const { resolve } of begun) resolve('done');
  expect(await Promise.all(answers)).toEqual(['failed', ...Array(5).fill('done')]);
});
