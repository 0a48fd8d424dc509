import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../../../free-ports.ts';
import { removeScratch } from '../../../remove-scratch.ts';

test('examples/haproxy-pair repeats a GET whose server dies, and never a POST', async () => {
  const [port = 0, webPort = 0] = await freePorts(2);
  const orders: (string | undefined)[] = [];
  const web = createServer((asked, response) => {
    if (asked.url !== '/order') return response.end();
    orders.push(asked.method);
    return asked.resume().on('end', () => asked.socket.end());
  }).listen(webPort, '127.0.0.1');
  const directory = mkdtempSync(join(tmpdir(), 'haproxy-pair-'));
  const file = join(directory, 'haproxy.cfg');
  const text = readFileSync(
    join(import.meta.dirname, '../../../../examples/haproxy-pair/haproxy.cfg'),
    'utf8',
  );
  writeFileSync(
    file,
    text
      .replace('*:80', `127.0.0.1:${port}`)
      .replaceAll(/192\.0\.2\.\d:8080/g, `127.0.0.1:${webPort}`),
  );
  await once(web, 'listening');
  const haproxy = spawn('haproxy', ['-db', '-f', file], { stdio: 'ignore' });
  onTestFinished(() => {
    haproxy.kill('SIGKILL');
    web.close();
    removeScratch(directory);
  });
  // On a connection that was used before, HAProxy leaves the decision to the client.
  const ask = (method: string, path: string): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const options = { host: '127.0.0.1', port, method, path, agent: false };
      request(options, (response) => resolve(response.resume().statusCode))
        .on('error', reject)
        .end();
    });
  await expect.poll(() => ask('GET', '/'), { timeout: 30_000 }).toBe(200);
  expect(await ask('POST', '/order')).toBe(502);
  expect(orders.splice(0)).toEqual(['POST']);
  await ask('GET', '/order');
  expect(orders).toEqual(['GET', 'GET', 'GET', 'GET']);
});
