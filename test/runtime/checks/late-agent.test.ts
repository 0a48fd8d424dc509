import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { ask } from '../../../src/runtime/checks/ask.ts';

function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

test('a server has its whole timeout, although the agent has sent the request late', async () => {
  const server = createServer((_, response) => setTimeout(() => response.end(), 510));
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const to = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const finding = ask({ kind: 'http', to, path: '/', timeoutMs: 600 });
  block(300);
  expect(await finding).toMatchObject({ kind: 'passed' });
});

test('a command passes if it has exited while the agent was blocked', async () => {
  // After an immediate, timers run before the exit is read.
  await nextTurn();
  const finding = ask({ kind: 'command', line: 'true', timeoutMs: 600 });
  block(650);
  expect(await finding).toMatchObject({ kind: 'passed' });
});
