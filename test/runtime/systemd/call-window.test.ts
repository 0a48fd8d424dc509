import { expect, test } from 'vitest';
import { CallWindow, OPEN_CALLS_MAX } from '../../../src/runtime/systemd/call-window.ts';

test('a stop overtakes the calls that wait, and one that is given up takes no room', async () => {
  const window = new CallWindow();
  const open = Array.from({ length: OPEN_CALLS_MAX }, () => window.enter('background'));
  const begun: string[] = [];
  window.enter('stop').end();
  for (const urgency of ['background', 'operation', 'stop'] as const)
    void window.enter(urgency).begun.then(() => begun.push(urgency));
  for (const turn of open.slice(0, 2)) turn.end();
  await new Promise(setImmediate);
  expect(begun).toEqual(['stop', 'operation']);
});
