import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { apiError } from '../../../../../src/api/api-error.ts';
import { FEATURE_LEVEL } from '../../../../../src/model/version.ts';
import { eventually } from '../../../../eventually.ts';
import { ServedNode } from '../support/served-node.ts';

// Details of Consul's API on which its clients rely. The expected answers are those of its source and its Go client.

let node: ServedNode;
beforeEach(async () => {
  node = await ServedNode.start();
});
afterEach(() => node.stop());

test('a request for another data center is refused immediately, and never served by this one', async () => {
  const refused = { status: 500, text: 'No path to datacenter: this is shop, not dc2' };
  const reads = ['health/service/ldap?index=999999&', 'catalog/nodes?', 'status/leader?', 'kv/a?'];
  for (const path of reads)
    expect(await node.ask(`/v1/${path}dc=dc2`), path).toMatchObject(refused);
  for (const path of ['kv/a?dc=dc2', 'session/create?datacenter=dc2']) {
    expect(await node.ask(`/v1/${path}`, { method: 'PUT' }), path).toMatchObject(refused);
  }
  const served = ['catalog/nodes?dc=shop', 'catalog/nodes?dc=', 'catalog/datacenters?dc=dc2'];
  for (const path of [...served, 'agent/self?dc=dc2']) {
    expect((await node.ask(`/v1/${path}`)).status, path).toBe(200);
  }
});

type Rows = readonly Readonly<Record<string, unknown>>[];

const register = (body: object): Promise<string> => node.put('/v1/agent/service/register', body);
const count = async (path: string): Promise<number> =>
  (await node.json<Rows>(`/v1/${path}`)).length;

function raiseLevel(): void {
  const { world } = node;
  for (const member of world.state.members()) {
    world.apply({ kind: 'program', node: member.node, version: '2', level: FEATURE_LEVEL });
  }
  world.apply({ kind: 'raise-level', level: FEATURE_LEVEL, by: 'ann' });
}

test('a check keeps its status until its thresholds are reached', async () => {
  raiseLevel();
  const answers = [200, 500, 200, 500, 500, 500, 200, 500, 200, 200];
  const seen: unknown[] = [];
  const program = createServer(async (_, response) => {
    const checks = await node.json<Record<string, Rows[number]>>('/v1/agent/checks');
    seen.push(checks['service:cart']?.Status);
    response.writeHead(answers.shift() ?? 200).end();
  }).listen(0, '127.0.0.1');
  await once(program, 'listening');
  const HTTP = `http://127.0.0.1:${(program.address() as AddressInfo).port}/`;
  const counts = { SuccessBeforePassing: 2, FailuresBeforeWarning: 2, FailuresBeforeCritical: 3 };
  expect(await register({ Name: 'cart', Check: { HTTP, Interval: '100ms', ...counts } })).toBe(
    '200',
  );
  await eventually(() => expect(seen.length).toBeGreaterThan(10));
  await node.put('/v1/agent/service/deregister/cart');
  await new Promise((resolve) => program.close(resolve));
  // The status after each of the answers.
  expect(seen.slice(1, 11).join(' ')).toBe(
    'passing passing passing passing warning critical critical critical critical passing',
  );
  const wrong = { HTTP, Interval: '1s', FailuresBeforeWarning: 4, FailuresBeforeCritical: 3 };
  expect(await register({ Name: 'cart', Check: wrong })).toMatch(/^400 FailuresBeforeWarning/);
});

test('EnableTagOverride is read back, once all nodes know it', async () => {
  const readBack = async (): Promise<unknown> => {
    await register({ Name: 'cart', EnableTagOverride: true });
    return (await node.json<Rows[number]>('/v1/agent/service/cart')).EnableTagOverride;
  };
  expect(await readBack()).toBe(false);
  raiseLevel();
  expect(await readBack()).toBe(true);
});

test('names of services, tags and nodes have no case', async () => {
  const { headers } = await node.ask('/v1/health/service/CART');
  const waiting = node.json<Rows>(`/v1/health/service/CART?index=${headers['x-consul-index']}`);
  await register({ Name: 'Cart', Tags: ['Primary'] });
  expect(await waiting).toMatchObject([{ Service: { Service: 'Cart' } }]);
  expect(await count('catalog/service/cart?tag=primary')).toBe(1);
  expect(await count('prometheus/LDAP')).toBe(1);
  expect(await count('health/node/Alpha')).toBe(1);
  expect(await node.json('/v1/catalog/node/Alpha')).toMatchObject({ Services: { Cart: {} } });
  expect(await node.json('/v1/catalog/services')).toEqual({ Cart: ['Primary'], ldap: [] });
});

test('another case does not open a closed service', async () => {
  raiseLevel();
  expect(await register({ Name: 'Web' })).toMatch(/^400 the cluster itself runs/);
  expect(await register({ Name: 'LDAP' })).toMatch(/^400 the service LDAP is declared/);
});

test('the health of a local service is JSON, unless the client asks for text', async () => {
  await register({ Name: 'cart', ID: 'a' });
  const path = '/v1/agent/health/service';
  const healthy = { AggregatedStatus: 'passing', Service: { ID: 'a' }, Checks: [] };
  expect(await node.json(`${path}/id/a?format=json`)).toMatchObject(healthy);
  expect(await node.json(`${path}/name/cart`)).toMatchObject([healthy]);
  await register({ Name: 'cart', ID: 'b', Check: { TTL: '1m' } });
  const asText = { headers: { accept: 'text/plain' } };
  expect(await node.ask(`${path}/name/cart`, asText)).toMatchObject({
    status: 503,
    text: 'critical',
  });
  expect(await node.ask(`${path}/id/a?format=text`)).toMatchObject({
    status: 200,
    text: 'passing',
  });
  expect(await node.ask(`${path}/name/none`)).toMatchObject({ status: 404, text: '[]' });
});

test('?consistent has the newest list or an error, never the last list', async () => {
  const path = '/v1/health/service/cart';
  node.world.ask('register', { node: 'alpha', id: 'cart', service: 'cart' });
  const waiting = node.json<Rows>(`${path}?consistent`);
  setTimeout(() => node.changed(), 50);
  expect(await waiting).toHaveLength(1);
  expect((await node.ask(`${path}?consistent&stale`)).status).toBe(400);
  node.refusal = apiError('no-quorum', 'no quorum');
  const refused = { status: 500, text: expect.stringMatching(/^No cluster leader/) };
  expect(await node.ask(`${path}?consistent`)).toMatchObject(refused);
  await node.stopAgent();
  expect(await node.ask(`${path}?consistent`)).toMatchObject(refused);
  expect(await node.json(path)).toHaveLength(1);
});

test('node-meta and filter also limit the lists of services and checks', async () => {
  await register({ Name: 'cart', Tags: ['v1'], Check: { TTL: '1m' } });
  const services = (query: string): Promise<unknown> => node.json(`/v1/catalog/services?${query}`);
  expect(await services('node-meta=site:north')).toEqual({ cart: ['v1'] });
  expect(await services('node-meta=site:none')).toEqual({});
  expect(await count('health/checks/cart?node-meta=site:north')).toBe(1);
  expect(await count('health/checks/cart?node-meta=site:none')).toBe(0);
  expect(await count('health/state/any?node-meta=site:none')).toBe(0);
  expect(await node.json('/v1/catalog/node-services/alpha?filter=Port==1')).toMatchObject({
    Services: [],
  });
  // A change that leaves names and tags as they are wakes a filter.
  const { text, headers } = await node.ask('/v1/catalog/services?filter=ServicePort==7');
  expect(text).toBe('{}');
  const waiting = services(`filter=ServicePort==7&index=${headers['x-consul-index']}`);
  await register({ Name: 'cart', Tags: ['v1'], Port: 7 });
  expect(await waiting).toEqual({ cart: ['v1'] });
});

test('values in a query are read as in Go', async () => {
  await register({ Name: 'cart' });
  expect(await count('health/service/cart?index=&wait=10s')).toBe(1);
  expect(await node.put('/v1/agent/service/maintenance/cart?enable=True')).toBe('200');
  for (const no of ['f', 'F', 'False', 'FALSE', '0']) {
    expect(await count(`health/service/cart?passing=${no}`), no).toBe(1);
  }
  expect(await count('health/service/cart?passing')).toBe(0);
  expect((await node.ask('/v1/health/service/cart?passing=maybe')).status).toBe(400);
  expect(await node.put('/v1/agent/service/maintenance/cart')).toMatch(/^400 Missing value/);
});

test('an unknown node is null, and the agent has all parts that clients read', async () => {
  expect(await node.json('/v1/catalog/node/none')).toBeNull();
  expect(await node.json('/v1/catalog/node-services/none')).toEqual({ Node: null, Services: null });
  const self = { DebugConfig: { NodeName: 'alpha' }, Coord: null };
  expect(await node.json('/v1/agent/self')).toMatchObject(self);
});

test('the catalog takes a registration only if it changes nothing', async () => {
  const known = { Node: 'alpha', Address: '10.0.0.1' };
  expect(await node.put('/v1/catalog/register', known)).toBe('200 true');
  const changes = [
    ...[{ Node: 'other' }, { Address: '10.0.0.9' }, { Datacenter: 'dc2' }],
    ...[{ Service: { Service: 'cart' } }, { Checks: [{}] }, { NodeMeta: { site: 'south' } }],
  ];
  for (const change of changes) {
    expect(await node.put('/v1/catalog/register', { ...known, ...change })).toMatch(
      /^403 register/,
    );
  }
  expect(node.writes).toEqual([]);
});

test('a refused name or method comes with what is possible', async () => {
  expect(await register({ Name: 'app#1' })).toMatch(
    /^400 'app#1' cannot name a service: use letters/,
  );
  const Check = { HTTP: 'http://127.0.0.1:9/', Interval: '1s', Method: 'POST' };
  expect(await register({ Name: 'cart', Check })).toMatch(/^400 Method must be one of GET.*TTL$/);
});
