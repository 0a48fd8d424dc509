import { connect, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { eventually } from '../../../../eventually.ts';
import { ServedNode } from '../support/served-node.ts';

let node: ServedNode;
let socket: Socket;
let received: string;

beforeEach(async () => {
  node = await ServedNode.start();
  received = '';
  socket = connect(node.file.httpPort, '127.0.0.1');
  socket.setEncoding('utf8').on('data', (text: string) => {
    received += text;
  });
});
afterEach(async () => {
  socket.destroy();
  await node.stop();
});

async function query(): Promise<string> {
  const { headers } = await node.ask('/v1/health/service/cart');
  const path = `/v1/health/service/cart?index=${headers['x-consul-index']}&wait=1m`;
  return `GET ${path} HTTP/1.1\r\nhost: localhost\r\n\r\n`;
}

const register = (): Promise<string> => node.put('/v1/agent/service/register', { Name: 'cart' });

describe('a request that waits', () => {
  test('is answered when there is news, and then ends its connection', async () => {
    socket.write(await query());
    const ended = new Promise((resolve) => socket.once('close', resolve));
    await register();
    await ended;
    expect(received).toMatch(/^HTTP\/1.1 200 OK\r\n/);
    expect(received).toContain('"Service":"cart"');
  });

  test('may come in pieces', async () => {
    const text = await query();
    socket.write(text.slice(0, 30));
    await node.ask('/v1/status/leader');
    socket.write(text.slice(30));
    await node.ask('/v1/status/leader');
    expect(received).toBe('');
    await register();
    await eventually(() => expect(received).toContain('"Service":"cart"'));
  });

  test('is answered before the one that the client sends after it', async () => {
    socket.write(await query());
    await node.ask('/v1/status/leader');
    socket.write('GET /v1/catalog/datacenters HTTP/1.1\r\nhost: localhost\r\n\r\n');
    await node.ask('/v1/status/leader');
    expect(received).toBe('');
    await register();
    await eventually(() => expect(received).toContain('"Service":"cart"'));
  });

  test('ends with its client', async () => {
    const { httpPort } = node.file;
    const text = await query();
    const others = Array.from({ length: 50 }, () => connect(httpPort, '127.0.0.1'));
    for (const other of others) other.write(text);
    await node.ask('/v1/status/leader');
    for (const other of others) other.destroy();
    await register();
    expect(await node.passing('cart')).toEqual(['cart']);
  });
});
