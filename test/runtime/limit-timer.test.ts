import { expect, it } from 'vitest';
import { runProgram } from '../../src/runtime/run-program.ts';

/** Computes in a child of the program. A patient limit of 200 ms waits for 2.4 s. */
const slow = (seconds) => ['sh', '-c', `timeout ${seconds} sh -c "while :; do :; done"; echo done`];

it('a patient limit waits for a program that is at work', async () => {
  const [patient, fixed] = await Promise.all([
    runProgram(slow(0.6), { timeoutMs: 200, isPatient: true }),
    runProgram(slow(2.3), { timeoutMs: 200 }),
  ]);
  expect([patient.stdout, fixed.kind]).toEqual(['done\n', 'timed-out']);
});

it.each([
  ['waits', 'sleep 2', 200],
  ['never ends', 'while :; do :; done', 20],
])('it ends a program that %s', async (_, line, timeoutMs) => {
  const end = await runProgram(['sh', '-c', line], { timeoutMs, isPatient: true });
  expect(end.kind).toBe('timed-out');
});

it('a program that has ended while this process was stalled is not late', async () => {
  const end = runProgram(['echo', 'done'], { timeoutMs: 100 });
  await new Promise((resolve) =>
    setImmediate(() => resolve(Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000))),
  );
  expect((await end).kind).not.toBe('timed-out');
});
