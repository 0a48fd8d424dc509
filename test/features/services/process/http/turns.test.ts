import { expect, test } from 'vitest';
import { Turns } from '../../../../../src/features/services/process/http/turns.ts';

test('a client with many changes waits for itself, and another one does not wait', async () => {
  const turns = new Turns(60_000);
  const { promise: answered, resolve } = Promise.withResolvers<string>();
  let begun = 0;
  const change = (): Promise<string> => {
    begun += 1;
    return answered;
  };
  const many = Array.from({ length: 64 }, () => turns.take('user 1000', change));
  expect(await turns.take('user 1001', async () => 'made')).toBe('made');
  expect(begun).toBe(4);
  resolve('made');
  expect(await Promise.all(many)).toEqual(many.map(() => 'made'));
  expect(turns.isIdle).toBe(true);
});

test('a change whose turn does not come in time is not made', async () => {
  const turns = new Turns(1);
  for (let i = 0; i < 4; i += 1) void turns.take('a', () => new Promise(() => {}));
  expect(await turns.take('a', () => expect.fail('it was made'))).toBeUndefined();
});
