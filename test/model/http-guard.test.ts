import { expect, test } from 'vitest';
import { readConfig } from '../../src/model/config-file/read-config.ts';
import { httpRefusal, type OwnNames } from '../../src/model/security/http-guard.ts';

const files: Readonly<Record<string, string>> = {
  '/etc/hostname': 'srv-17\n',
  '/etc/resolv.conf':
    '# search old.example\nnameserver 192.0.2.53\nsearch dc1.example.org. example.org\n',
  '/etc/hosts': '127.0.0.1 localhost\n0.0.0.0 ads.example\n192.0.2.12\tb.lan bravo # was.example\n',
};
const own: OwnNames = {
  nodes: ['Alpha', 'bravo'],
  configured: 'Status.example.org, *.shop.example',
  domain: 'consul',
  read: (path) => files[path] ?? '',
};

test.each([
  ...['127.0.0.1:8500', '192.0.2.7', '[::1]:8500', '[fe80::1%25eth0]', '::1', 'localhost:8500', ''],
  ...['alpha', 'ALPHA.:8500', 'alpha.dc1.example.org', 'srv-17.example.org', 'b.lan'],
  ...['consul.service.consul', 'status.example.org', 'a.b.shop.example'],
])('the host %j is known', (host) => {
  expect(httpRefusal({ host }, own)).toBeUndefined();
});

test.each([
  ...['alpha.foreign.example', '127.0.0.1.foreign.example', 'localhost.foreign.example'],
  ...['ads.example', 'was.example', 'alpha.old.example', 'myshop.example', 'notconsul'],
])('the host %s is refused, with the command that keeps the other names', (host) => {
  expect(httpRefusal({ host: `${host}:8500` }, own)).toBe(
    `${host} is not a known name of this cluster. If it is yours: holdfast set http-names='status.example.org,*.shop.example,${host}'`,
  );
});

test('a malformed name is not repeated in a command', () => {
  expect(httpRefusal({ host: "x'; reboot; '" }, own)).toBe('the header Host is malformed');
});

test('files that cannot be read leave the other names', () => {
  const read = (): string => {
    throw new Error('ENOENT');
  };
  expect(httpRefusal({ host: 'alpha' }, { ...own, read })).toBeUndefined();
  expect(httpRefusal({ host: 'b.lan' }, { ...own, read })).toContain('not a known name');
});

test.each([
  [{ origin: 'http://foreign.example' }, false],
  [{ origin: 'null' }, false],
  [{ origin: 'http://localhost:3000' }, false],
  [{ 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors' }, false],
  [{ 'sec-fetch-site': 'same-site', 'sec-fetch-mode': 'no-cors' }, false],
  [
    { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate', origin: 'http://form.example' },
    false,
  ],
  [{ 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate' }, true],
  [{ 'sec-fetch-site': 'same-origin', 'sec-fetch-mode': 'cors' }, true],
  [{ origin: 'http://localhost:8500' }, true],
  // The `fetch` of Node.js.
  [{ 'sec-fetch-mode': 'cors' }, true],
])('a request with %j passes: %s', (headers, passes) => {
  expect(httpRefusal({ host: 'localhost:8500', ...headers }, own) === undefined).toBe(passes);
});

test('a URL in place of a name is a mistake of the configuration', () => {
  expect(readConfig('cluster: shop\noptions: { http-names: "http://a.example/" }\n')).toMatchObject(
    {
      problems: [{ path: 'options.http-names', message: "'http://a.example/' is not a host name" }],
    },
  );
});
