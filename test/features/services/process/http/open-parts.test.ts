import { expect, test } from 'vitest';
import { closedText } from '../../../../../src/features/services/process/http/open-parts.ts';

const present = [
  { device: 'eth0', address: '192.0.2.1' },
  { device: 'eth1', address: '198.51.100.1' },
];
const paths = [
  '/',
  '/v1/health/service/web',
  '/v1/prometheus',
  '/v1/kv/',
  '/v1/kv',
  '/v1/session/list',
];
const none = { dns: [], services: [], keys: [], page: [] };

function open(asked: string, settings: Parameters<typeof closedText>[2]): readonly string[] {
  return paths.filter((path) => closedText(path, asked, settings, present) === undefined);
}

test('`listen` does not open the keys', () => {
  const rules = { localWrites: false, clearTextPasswords: false, listenOpensKeys: false };
  expect(open('192.0.2.1', { listen: ['eth0'], rules })).toEqual(paths.slice(0, 3));
  const listenFor = { ...none, keys: ['eth0'] };
  expect(open('192.0.2.1', { listen: ['eth0'], listenFor, rules })).toEqual(paths);
});

test('below feature level 30 `listen` opens every part, at its addresses', () => {
  expect(open('192.0.2.1', { listen: ['eth0'] })).toEqual(paths);
  expect(open('198.51.100.1', { listen: ['eth0'] })).toEqual([]);
  expect(open('198.51.100.1', { listen: ['0.0.0.0'] })).toEqual(paths);
  expect(open('2001:db8::1', { listen: ['0.0.0.0'] })).toEqual([]);
  expect(open('198.51.100.1', { listen: ['::'] })).toEqual(paths);
});

test('`listen-for` opens only what it names', () => {
  const listenFor = { ...none, dns: ['::'], services: ['192.0.2.0/24'], page: ['eth1'] };
  const settings = { listen: [], listenFor };
  expect(open('192.0.2.1', settings)).toEqual(['/v1/health/service/web', '/v1/prometheus']);
  expect(open('198.51.100.1', settings)).toEqual(['/']);
  expect(closedText('/v1/kv/a', '192.0.2.1', settings, present)).toContain('`listen-for.keys`');
});
