import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { sendAlert } from '../../../src/features/alerts/host/alert-sender.ts';
import { alertDefaults } from '../../../src/features/alerts/model.ts';
import { JsonApi } from '../../../src/features/providers/host/json-api.ts';
import { instanceId, nodeId } from '../../../src/model/ids.ts';
import { ask } from '../../../src/runtime/checks/ask.ts';
import { urlQuestion } from '../../../src/runtime/checks/url-question.ts';
import { proxyFor } from '../../../src/runtime/net/web-request.ts';
import { removeScratch } from '../../remove-scratch.ts';

/** Unlike 127.0.0.1, this address is asked through a proxy. */
const host = '127.0.0.2';
const directory = mkdtempSync(join(tmpdir(), 'holdfast-web-'));
const servers: Server[] = [];
const tunnels: string[] = [];
let trusted = '';
let unknown = '';
let misnamed = '';
let proxy = '';

async function listen(server: Server, at = host) {
  servers.push(server);
  await once(server.listen(0, at), 'listening');
  return `${at}:${(server.address() as AddressInfo).port}`;
}

function certificate(name: string) {
  const line = `req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=${name} -addext subjectAltName=IP:${host}`;
  return execFileSync('openssl', line.split(' '), { stdio: 'pipe' });
}

beforeAll(async () => {
  const serve = (pem: Buffer, at = host) =>
    listen(
      createTlsServer({ key: pem, cert: pem }, (_, answer) => answer.end('"ok"')),
      at,
    );
  const own = certificate('own');
  writeFileSync(join(directory, 'ca.pem'), own);
  trusted = await serve(own);
  misnamed = await serve(own, '127.0.0.3');
  unknown = await serve(certificate('other'));
  proxy = await listen(
    createServer().on('connect', ({ url = '', headers }, client) => {
      tunnels.push(url);
      client.on('error', () => {});
      const login = atob(headers['proxy-authorization']?.slice(6) ?? '');
      if (login === 'silent:') return;
      if (login !== '') return void client.end('HTTP/1.1 407 Who\r\n\r\n');
      const { hostname, port } = new URL(`https://${url}`);
      client.write('HTTP/1.1 200 OK\r\n\r\n');
      client.pipe(connect(Number(port), hostname).on('error', () => {})).pipe(client);
    }),
  );
});
beforeEach(() => {
  tunnels.length = 0;
  for (const name of ['https_proxy', 'HTTPS_PROXY', 'no_proxy', 'NO_PROXY']) vi.stubEnv(name, '');
  vi.stubEnv('SSL_CERT_FILE', join(directory, 'ca.pem'));
});
afterAll(() => {
  vi.unstubAllEnvs();
  for (const server of servers) server.close();
  removeScratch(directory);
});

async function webhook(to: string, timeoutMs = 30_000) {
  const channel = { kind: 'webhook', webhook: `https://${to}/hush` } as const;
  const alert = {
    id: 'ops',
    channel,
    on: alertDefaults.on,
    parameters: {},
    secrets: {},
    timeoutMs,
    giveUpMs: 1,
  };
  const where = { instance: instanceId('web'), node: nodeId('alpha') };
  const what = { kind: 'failed', ...where, action: 'exit', exitCode: 1, text: '' } as const;
  const events = [{ number: 1, index: 1, atMs: 0, what }];
  const { succeeded, reason } = await sendAlert({ id: 1, cluster: 'demo', alert, events });
  return succeeded ? 'ok' : reason;
}

const provider = (to: string) =>
  new JsonApi({ endpoint: `https://${to}`, headers: () => ({}), errorOf: (it) => [it, it] })
    .get('/', AbortSignal.timeout(30_000))
    .then(({ text }) => text, String);

async function check(to: string) {
  const { kind, text } = await ask(urlQuestion(`https://${to}/`, 'system', 30_000));
  return kind === 'passed' ? 'ok' : text;
}

test.each([
  ['a webhook', webhook, 3],
  ['a provider', provider, 3],
  ['a check', check, 0],
])(
  '%s verifies servers with the CAs of the host, also if a proxy is set',
  async (_, call, count) => {
    for (const setting of ['', proxy]) {
      vi.stubEnv('HTTPS_PROXY', setting);
      expect(await call(trusted)).toBe('ok');
      expect(await call(unknown)).toContain('certificate is not signed by a trusted CA');
      expect(await call(misnamed)).toMatch(/altname|is not for/i);
    }
    vi.stubEnv('no_proxy', `.example.org, ${host}`);
    expect(await call(trusted)).toBe('ok');
    expect(tunnels).toHaveLength(count);
  },
);

test.each([
  ['http://me:hush@PROXY', /407 Who \(the proxy is 127/],
  ['socks5://me:hush@PROXY', /^https_proxy of holdfast.service must be a URL/],
  ['http://me:hush@PROXY:x', /^https_proxy of holdfast.service must be a URL/],
])('the failure of the proxy %s is reported without a secret', async (setting, text) => {
  vi.stubEnv('https_proxy', setting.replace('PROXY', proxy));
  const reason = await webhook(trusted);
  expect(reason).toMatch(text);
  expect(reason).not.toContain('hush');
});

test('a silent proxy has only the time of the alert', async () => {
  vi.stubEnv('https_proxy', `http://silent@${proxy}`);
  expect(await webhook(trusted, 200)).toBe(`${trusted} did not answer within 0.2 s`);
});

test('no proxy is chosen for loopback and metadata services', () => {
  const own = [
    'localhost',
    '[::1]',
    '169.254.169.254',
    '[fd00:ec2::254]',
    'metadata.google.internal',
  ];
  const chosen = (name: string) => proxyFor(new URL(`http://${name}/`), { http_proxy: 'p:3128' });
  expect([...own, 'metadata.example'].filter(chosen)).toEqual(['metadata.example']);
});
