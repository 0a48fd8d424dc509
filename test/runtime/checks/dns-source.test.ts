import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import type { Finding } from '../../../src/model/health/question.ts';
import { ask } from '../../../src/runtime/checks/ask.ts';

async function bound(address: string): Promise<Socket> {
  const socket = createSocket('udp4').bind(0, address);
  onTestFinished(() => void socket.close());
  await once(socket, 'listening');
  return socket;
}

function askAt(server: Socket): Promise<Finding> {
  const { address: host, port } = server.address();
  return ask({
    kind: 'dns',
    to: { host, port },
    name: '.',
    type: 'SOA',
    needs: 'reply',
    timeoutMs: 3000,
  });
}

test('a DNS check names the address from which a reply comes instead', async () => {
  const server = await bound('127.0.0.2');
  const other = await bound('127.0.0.3');
  server.on('message', (query, from) => other.send(query, from.port, from.address));
  expect(await askAt(server)).toEqual({
    kind: 'failed',
    cause: 'protocol',
    text: 'the reply comes from 127.0.0.3 instead of 127.0.0.2, so clients discard it',
  });
});

test('a server that is so slow that it is asked twice passes', async () => {
  const server = await bound('127.0.0.2');
  const waiting: (() => void)[] = [];
  server.on('message', (query, from) => {
    waiting.unshift(() => server.send(query, from.port, from.address));
    if (waiting.length === 2) for (const reply of waiting) reply();
  });
  expect(await askAt(server)).toMatchObject({ kind: 'passed' });
});
