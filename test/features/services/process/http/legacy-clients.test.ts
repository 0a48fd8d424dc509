import { expect, onTestFinished, test } from 'vitest';
import type { StatusReport } from '../../../../../src/api/requests.ts';
import { LegacyClients } from '../../../../../src/features/services/process/http/legacy-clients.ts';
import { acceptedKinds, legacyKinds } from '../../../../../src/model/security/legacy-http.ts';
import { calm } from '../../../../cli/support/status-fixture.ts';
import { ServedNode } from '../support/served-node.ts';

const curl = { 'user-agent': 'curl/7.88.1' };
const beat = '/v1/agent/check/pass/service:cart';
const health = '/v1/agent/health/service/id/cart';

async function start(): Promise<ServedNode> {
  const node = await ServedNode.start(undefined, { legacyHttp: legacyKinds });
  onTestFinished(() => node.stop());
  await node.put('/v1/agent/service/register', {
    Name: 'cart',
    Check: { TTL: '1h', Status: 'passing' },
  });
  return node;
}

test('with legacy-http the clients of 0.1.0 get its answers, and each use is reported once', async () => {
  const node = await start();
  const answers = (): Promise<readonly string[]> =>
    Promise.all(
      [
        node.ask('/v1/catalog/services', { headers: { host: 'consul.example.org:8500' } }),
        node.ask('/v1/catalog/services?dc=dc1'),
        node.ask(beat, { headers: curl }),
        node.ask(health),
      ].map(async (asked) => {
        const { status, text } = await asked;
        return status === 200 ? text.replace(/^\{.*/, 'JSON') : String(status);
      }),
    );
  for (const _ of [1, 2]) expect(await answers()).toEqual(['JSON', 'JSON', '', 'passing']);
  await expect
    .poll(() => node.legacyUses.toSorted())
    .toEqual(['datacenter dc1', 'get-change ', 'health-text ', 'host consul.example.org']);
  expect(await node.json(`${health}?format=json`)).toMatchObject({ AggregatedStatus: 'passing' });

  node.discovery.follow({ ...node.file, legacyHttp: acceptedKinds(11) });
  expect(await answers()).toEqual(['403', 'JSON', '405', 'passing']);
  node.discovery.follow({ ...node.file, legacyHttp: [] });
  expect(await answers()).toEqual(['403', '500', '405', 'JSON']);
});

test('with legacy-http a web page still changes nothing', async () => {
  const node = await start();
  const host = 'local.example:8500';
  const cases: readonly (readonly [string, Record<string, string>, number])[] = [
    ['PUT', { host }, 403],
    ['GET', { host, ...curl }, 405],
    ['GET', { host, 'user-agent': 'python-requests/2.28' }, 405],
    ['GET', { host: '0.0.0.0:8500', 'user-agent': 'Mozilla/5.0 (X11; Linux x86_64)' }, 405],
    ['GET', { origin: 'http://foreign.example', ...curl }, 403],
  ];
  for (const [method, headers, status] of cases) {
    const answer = await node.ask('/v1/agent/service/deregister/cart', { method, headers });
    expect(answer.status, JSON.stringify(headers)).toBe(status);
  }
  expect(node.writes).toHaveLength(1);
});

test.each([
  [10, true],
  [12, false],
])(
  'while an older agent of level %i runs, former clients are accepted: %s',
  async (level, expected) => {
    const status: StatusReport = { ...calm(), facts: { ...calm().facts, level } };
    const agent = {
      status: async () => status,
      changeSection: () => Promise.reject(new Error('unknown')),
    };
    const clients = new LegacyClients(
      () => undefined,
      () => agent,
    );
    await clients.prepare();
    expect(clients.accepts({ kind: 'host', name: 'consul.example.org' })).toBe(expected);
  },
);
