import { createHash } from 'node:crypto';
import { connect } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import { roleOf } from '../../../../../src/features/services/process/http/access.ts';
import { DiscoveryHttp } from '../../../../../src/features/services/process/http/server.ts';
import type { AccessRole } from '../../../../../src/model/security/access.ts';
import { RareJournal } from '../../../../../src/runtime/service/rare-journal.ts';
import { freePorts } from '../../../../free-ports.ts';
import { ServedNode } from '../support/served-node.ts';

const token = 'a-token-of-some-length';
const tokens = [
  { hash: createHash('sha256').update(token).digest('hex'), role: 'operate' as const },
];

function role(isLocal: boolean, headers: Record<string, string> = {}, query = ''): AccessRole {
  return roleOf({ isLocal, headers, query: new URLSearchParams(query) }, tokens);
}

describe('the role of a client', () => {
  test('is to register for programs of this host, and to read for others', () => {
    expect(role(true)).toBe('register');
    expect(role(false)).toBe('view');
  });

  test('follows from its token, which never takes rights away', () => {
    expect(role(false, { 'x-consul-token': token })).toBe('operate');
    expect(role(false, { authorization: `Bearer ${token}` })).toBe('operate');
    expect(role(false, {}, `token=${token}`)).toBe('operate');
    expect(role(false, { 'x-consul-token': 'wrong' })).toBe('view');
    expect(role(true, { 'x-consul-token': 'wrong' })).toBe('register');
  });

  test('is to read for web pages, also in a browser on this host', () => {
    expect(role(true, { origin: 'http://shop.example' })).toBe('view');
    expect(role(true, { 'sec-fetch-mode': 'no-cors' })).toBe('view');
  });
});

describe('the server', () => {
  const ends: (() => unknown)[] = [];
  afterEach(async () => {
    for (const end of ends.splice(0)) await end();
  });

  test('refuses a registration by a web page, which could be sent with GET', async () => {
    const node = await ServedNode.start();
    ends.push(() => node.stop());
    const headers = { 'sec-fetch-mode': 'navigate' };
    const answer = await node.ask('/v1/agent/service/deregister/cart', { headers });
    expect(answer).toMatchObject({
      status: 403,
      text: expect.stringContaining('needs the role register'),
    });
    expect((await node.ask('/v1/agent/services', { headers })).status).toBe(200);
  });

  test('lets no web page remove a service or end a lock, however it hides', async () => {
    const node = await ServedNode.start(undefined, { tokens, httpNames: 'status.example.org' });
    ends.push(() => node.stop());
    await node.put('/v1/agent/service/register', { Name: 'cart' });
    const removal = '/v1/agent/service/deregister/cart';
    const statusOf = async (
      path: string,
      headers: Record<string, string>,
      method = 'GET',
    ): Promise<number> => (await node.ask(path, { headers, method })).status;
    // A name of the page that resolves to this host: the browser adds no header.
    for (const path of [
      removal,
      '/v1/session/destroy/7',
      '/v1/session/list',
      '/v1/kv/?recurse',
      '/',
    ]) {
      expect(await statusOf(path, { host: 'local.example:8500' }), path).toBe(403);
    }
    expect(await statusOf(removal, { host: 'local.example:8500' }, 'PUT')).toBe(403);
    // An image at an address that the browser does not count as trustworthy: no header either.
    for (const path of [removal, '/v1/agent/service/maintenance/cart?enable=true']) {
      for (const method of ['GET', 'HEAD']) {
        expect(await statusOf(path, { host: '0.0.0.0:8500' }, method), path).toBe(405);
      }
    }
    expect(await statusOf(removal, { origin: 'http://foreign.example' }, 'POST')).toBe(403);
    expect(node.writes).toHaveLength(1);

    for (const host of ['alpha:8500', 'status.example.org', 'web.service.consul']) {
      expect(await statusOf('/v1/agent/services', { host }), host).toBe(200);
    }
    expect(await statusOf(removal, { host: 'local.example', 'x-consul-token': token })).toBe(200);
  });

  test('names the limit that a client has reached, and serves it again after that', async () => {
    const [port = 0] = await freePorts(1);
    const places = { all: 0, address: 1 };
    const part = (): Promise<{ readonly status: number }> => Promise.resolve({ status: 200 });
    const http = new DiscoveryHttp({
      parts: [part],
      tokens: () => [],
      names: () => ({ nodes: ['x'], configured: undefined }),
      journal: new RareJournal(),
      places,
    });
    const server = http.server();
    await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
    ends.push(() => server.close());
    const answer = (): Promise<string> =>
      new Promise((resolve) => {
        let text = '';
        const socket = connect(port, '127.0.0.1');
        socket.on('data', (piece) => {
          text += piece;
        });
        socket.on('error', () => resolve(text));
        socket.on('close', () => resolve(text));
        socket.write('GET / HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n');
      });
    const refused = await answer();
    expect(refused).toMatch(/^HTTP\/1.1 429 /);
    expect(refused).toContain(
      'there is no place for this host: this service has 0 connections, and the limit is 0',
    );
    places.all = 2;
    await expect.poll(answer).toMatch(/^HTTP\/1.1 200 /);
  });

  test('refuses large bodies and broken paths', async () => {
    const node = await ServedNode.start();
    ends.push(() => node.stop());
    const body = 'x'.repeat(1_100_000);
    const large = node.ask('/v1/agent/service/register', { method: 'PUT', body });
    expect(await large).toMatchObject({
      status: 413,
      text: expect.stringContaining('the limit is 1048576'),
    });
    expect(await node.ask('/v1/health/service/%zz')).toMatchObject({ status: 400 });
    expect(await node.ask('/v2/nothing')).toMatchObject({ status: 404 });
    expect(await node.ask('/v1/catalog/nodes', { method: 'DELETE' })).toMatchObject({
      status: 405,
    });
  });
});
