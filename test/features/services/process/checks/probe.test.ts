import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { probe } from '../../../../../src/features/services/process/checks/probe.ts';

let server: Server;
let port: number;
let visits: string[];

beforeEach(async () => {
  visits = [];
  server = createServer((request, response) => {
    visits.push(`${request.method} ${request.url} ${request.headers.host}`);
    const status = Number(request.url?.slice(1));
    if (status === 0) return;
    response.writeHead(status, status === 302 ? { location: '/200' } : {});
    response.end('a secret');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  ({ port } = server.address() as AddressInfo);
});
afterEach(() => {
  server.closeAllConnections();
  server.close();
});

const pace = { everyMs: 1000, timeoutMs: 200 };

function http(path: string): ReturnType<typeof probe> {
  const url = `http://localhost:${port}/${path}`;
  return probe(
    { kind: 'http', url, method: 'GET', headers: {}, ...pace },
    (host) => host === '127.0.0.1',
  );
}

describe('a probe', () => {
  test('judges by the status alone, and does not follow a redirect', async () => {
    expect((await http('200')).status).toBe('passing');
    expect((await http('429')).status).toBe('warning');
    expect((await http('500')).status).toBe('critical');
    expect((await http('302')).status).toBe('critical');
    expect(visits).toHaveLength(4);
    expect(visits[0]).toBe(`GET /200 localhost:${port}`);
    expect((await http('200')).output).toBe(`HTTP GET http://localhost:${port}/200: 200 OK`);
  });

  test('gives up after its time', async () => {
    expect(await http('0')).toMatchObject({
      status: 'critical',
      output: expect.stringContaining('no answer within 0.2 s'),
    });
  });

  test('connects only where it may', async () => {
    const tcp = { kind: 'tcp', host: '127.0.0.1', port, ...pace } as const;
    expect(await probe(tcp, () => true)).toEqual({
      status: 'passing',
      output: `TCP 127.0.0.1:${port}: connected`,
    });
    expect(await probe(tcp, () => false)).toMatchObject({
      status: 'critical',
      output: expect.stringContaining('in no network of the cluster'),
    });
    server.close();
    server.closeAllConnections();
    expect((await probe(tcp, () => true)).output).toContain('ECONNREFUSED');
  });
});

test('a stored check that would change something is not sent', async () => {
  const url = `http://127.0.0.1:${port}/200`;
  const result = await probe(
    { kind: 'http', url, method: 'DELETE', headers: {}, ...pace },
    () => true,
  );
  expect(result.status).toBe('critical');
  expect(visits).toEqual([]);
});
