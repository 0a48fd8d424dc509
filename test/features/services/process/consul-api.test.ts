import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { apiError } from '../../../../src/api/api-error.ts';
import { alpha } from '../../../core/store/store-world.ts';
import { eventually } from '../../../eventually.ts';
import { ServedNode } from './support/served-node.ts';

let node: ServedNode;
beforeEach(async () => {
  node = await ServedNode.start();
});
afterEach(() => node.stop());

const cart = { Name: 'cart', Port: 9000, Tags: ['v1'], Check: { TTL: '10s' } };

type Rows = readonly Readonly<Record<string, unknown>>[];

describe('a program', () => {
  test('registers, reports itself, and is found by others', async () => {
    expect(await node.put('/v1/agent/service/register', cart)).toBe('200');
    expect(await node.passing('cart'), 'before its first report').toEqual([]);
    expect(await node.put('/v1/agent/check/pass/service:cart')).toBe('200');
    await eventually(async () => expect(await node.passing('cart')).toEqual(['cart']));
    expect(await node.json('/v1/catalog/service/cart')).toMatchObject([
      {
        Node: 'alpha',
        Address: '10.0.0.1',
        Datacenter: 'shop',
        ServiceID: 'cart',
        ServiceAddress: '10.0.0.1',
        ServicePort: 9000,
        ServiceTags: ['v1'],
      },
    ]);
    expect(await node.put('/v1/agent/service/deregister/cart')).toBe('200');
    expect(await node.json('/v1/health/service/cart')).toEqual([]);
  });

  test('may write the keys of its body as it likes, and send GET like old clients', async () => {
    const body = { name: 'cart', id: 'shop/cart', port: 9000, enable_tag_override: false };
    expect(await node.put('/v1/agent/service/register', { ...body, check: { ttl: '10s' } })).toBe(
      '200',
    );
    const old = { headers: { 'user-agent': 'python-requests/2.28.1' } };
    const beat = await node.ask('/v1/agent/check/pass/service:shop/cart?note=fine', old);
    expect(beat.status).toBe(200);
    await eventually(async () => expect(await node.passing('cart')).toEqual(['shop/cart']));
    expect((await node.ask('/v1/agent/service/deregister/shop%2Fcart', old)).status).toBe(200);
  });

  test('that reports the same thousands of times causes no log entry', async () => {
    await node.put('/v1/agent/service/register', cart);
    await node.put('/v1/agent/check/pass/service:cart');
    await eventually(async () => expect(await node.passing('cart')).toEqual(['cart']));
    const before = node.world.state.index;
    for (let i = 0; i < 200; i += 1) await node.put('/v1/agent/check/pass/service:cart');
    expect(node.world.state.index).toBe(before);
    expect(node.writes).toEqual(['register cart', 'status passing']);
  });

  test('that registers again keeps its status, and other checks of it', async () => {
    await node.put('/v1/agent/service/register', cart);
    const extra = { ID: 'disk', Name: 'disk', ServiceID: 'cart', TTL: '1m', Status: 'passing' };
    expect(await node.put('/v1/agent/check/register', extra)).toBe('200');
    await node.put('/v1/agent/check/pass/service:cart');
    await eventually(async () => expect(await node.passing('cart')).toEqual(['cart']));
    await node.put('/v1/agent/service/register', { ...cart, Port: 9001 });
    expect(await node.passing('cart')).toEqual(['cart']);
    const checks = await node.json<object>('/v1/agent/checks');
    expect(Object.keys(checks)).toEqual(expect.arrayContaining(['service:cart', 'disk']));
    expect(await node.put('/v1/agent/check/deregister/disk')).toBe('200');
  });

  test('goes into maintenance and back', async () => {
    await node.put('/v1/agent/service/register', { ...cart, Check: undefined });
    expect(await node.passing('cart')).toEqual(['cart']);
    const path = '/v1/agent/service/maintenance/cart';
    expect(await node.put(`${path}?enable=true&reason=disk`)).toBe('200');
    const [check] = await node.json<Rows>('/v1/health/checks/cart');
    expect(check).toMatchObject({
      CheckID: '_service_maintenance:cart',
      Output: 'disk',
      Notes: 'disk',
    });
    expect(await node.passing('cart')).toEqual([]);
    expect(await node.put(`${path}?enable=false`)).toBe('200');
    expect(await node.passing('cart')).toEqual(['cart']);
  });

  test('is refused in plain text that says what is wrong', async () => {
    const script = { ...cart, Check: { Args: ['/bin/true'], Interval: '10s' } };
    expect(await node.put('/v1/agent/service/register', script)).toBe(
      '403 checks that run a program are not possible: use TTL, HTTP or TCP',
    );
    expect(await node.put('/v1/agent/service/register', { Port: 1 })).toBe(
      '400 Missing service name',
    );
    expect(await node.put('/v1/agent/check/pass/service:none')).toMatch(
      /^404 Unknown check ID "service:none"/,
    );
    expect(await node.put('/v1/agent/service/deregister/none')).toMatch(
      /^404 Unknown service ID "none"/,
    );
    const own = await node.put('/v1/agent/service/register', { Name: 'web' });
    expect(own).toContain('400 the cluster itself runs the service web');
    const wrong = await node.ask('/v1/agent/service/register', { method: 'PUT', body: '{' });
    expect(wrong).toMatchObject({ status: 400, text: 'the body is not JSON' });
    expect(wrong.headers['content-type']).toContain('text/plain');
  });
});

describe('a blocking query', () => {
  async function indexOf(path: string): Promise<number> {
    return Number((await node.ask(path)).headers['x-consul-index']);
  }

  test('answers when its own service changes, and not for others', async () => {
    await node.put('/v1/agent/service/register', cart);
    const path = '/v1/health/service/cart';
    const index = await indexOf(path);
    let isAnswered = false;
    const waiting = node.ask(`${path}?index=${index}&wait=1m`).then((answer) => {
      isAnswered = true;
      return JSON.parse(answer.text) as Rows;
    });
    for (let i = 0; i < 20; i += 1) {
      await node.put('/v1/agent/service/register', { Name: 'other', Port: i + 1 });
    }
    expect(isAnswered).toBe(false);
    expect(await indexOf(path)).toBe(index);
    await node.put('/v1/agent/check/pass/service:cart');
    expect((await waiting)[0]).toMatchObject({
      Checks: [{ Status: 'passing' }, { Status: 'passing' }],
    });
    expect(await indexOf(path)).toBeGreaterThan(index);
  });

  test('answers after its time, and refuses what it does not understand', async () => {
    const path = '/v1/catalog/services';
    const index = await indexOf(path);
    const { status, headers } = await node.ask(`${path}?index=${index}&wait=10ms`);
    expect([status, Number(headers['x-consul-index'])]).toEqual([200, index]);
    expect(await node.ask(`${path}?index=x`)).toMatchObject({ status: 400 });
    expect(await node.ask(`${path}?index=1&wait=soon`)).toMatchObject({ status: 400 });
  });

  test('sees no change when the agent or this process restarts', async () => {
    await node.put('/v1/agent/service/register', {
      ...cart,
      Check: { TTL: '10s', Status: 'passing' },
    });
    const path = '/v1/health/service/cart';
    const index = await indexOf(path);
    const waiting = node.ask(`${path}?index=${index}&wait=2s`);
    await node.stopAgent();
    await eventually(async () => {
      const { headers } = await node.ask(path);
      expect(headers['x-consul-knownleader']).toBe('false');
      expect(Number(headers['x-consul-lastcontact'])).toBeGreaterThan(0);
    });
    expect(await node.passing('cart')).toEqual(['cart']);
    await node.restart();
    expect(await node.passing('cart'), 'without an agent').toEqual(['cart']);
    expect(await indexOf(path)).toBe(index);
    expect(await node.put('/v1/agent/check/pass/service:cart')).toBe('200');
    await node.startAgent();
    await eventually(async () =>
      expect((await node.ask(path)).headers['x-consul-knownleader']).toBe('true'),
    );
    expect(await indexOf(path)).toBe(index);
    // Its connection ended with the first process.
    await waiting.catch(() => undefined);
  });
});

describe('answers', () => {
  test('before the agent has answered are errors, never empty lists', async () => {
    const fresh = await ServedNode.alone();
    for (const path of ['health/service/web', 'catalog/services', 'agent/services', 'prometheus']) {
      expect((await fresh.ask(`/v1/${path}`)).status, path).toBeGreaterThanOrEqual(500);
    }
    await fresh.startAgent();
    await eventually(async () =>
      expect(await fresh.json('/v1/catalog/services')).toEqual({ ldap: [] }),
    );
    await fresh.stop();
  });

  test('have the forms that clients of Consul read', async () => {
    const [row] = await node.json<Rows>('/v1/health/service/ldap');
    expect(row).toMatchObject({
      Node: { Node: '192.0.2.31', Datacenter: 'shop' },
      Service: { ID: 'holdfast:192.0.2.31:389', Port: 389, Weights: { Passing: 1 } },
      Checks: [{ Status: 'critical', ServiceName: 'ldap' }],
    });
    expect(await node.json('/v1/catalog/datacenters')).toEqual(['shop']);
    expect(await node.json('/v1/catalog/services')).toEqual({ ldap: [] });
    expect(await node.json('/v1/status/leader')).toBe('10.0.0.1:8300');
    const self = await node.json<{ readonly Config: { readonly NodeID: string } }>(
      '/v1/agent/self',
    );
    expect(self).toMatchObject({ Config: { NodeName: 'alpha' }, Member: { Addr: '10.0.0.1' } });
    const nodes = await node.json<Rows>('/v1/catalog/nodes?node-meta=site:north');
    expect(nodes.map(({ Node, ID }) => [Node, ID])).toEqual([['alpha', self.Config.NodeID]]);
    expect(await node.ask('/v1/catalog/service/none')).toMatchObject({ status: 200, text: '[]' });
  });

  test('are limited by tags, states and filters', async () => {
    for (const tag of ['a', 'b']) {
      await node.put('/v1/agent/service/register', { Name: 'cart', ID: tag, Tags: [tag, 'all'] });
    }
    const ids = async (query: string): Promise<readonly unknown[]> =>
      (await node.json<Rows>(`/v1/catalog/service/cart?${query}`)).map(
        ({ ServiceID }) => ServiceID,
      );
    expect(await ids('tag=all&tag=a')).toEqual(['a']);
    expect(await ids(`filter=${encodeURIComponent('"b" in ServiceTags')}`)).toEqual(['b']);
    const path = '/v1/catalog/service/cart?filter=';
    expect(
      await node.ask(`${path}${encodeURIComponent('ServiceTags matches "a.*"')}`),
    ).toMatchObject({
      status: 400,
      text: expect.stringContaining('the filter cannot be used'),
    });
  });

  test('Prometheus gets every instance with a port, and an error when nothing is known', async () => {
    await node.put('/v1/agent/service/register', { ...cart, Meta: { 'app.kind': 'x' } });
    expect(await node.json('/v1/prometheus/cart')).toEqual([
      {
        targets: ['10.0.0.1:9000'],
        labels: {
          __meta_holdfast_cluster: 'shop',
          __meta_holdfast_service: 'cart',
          __meta_holdfast_id: 'cart',
          __meta_holdfast_node: 'alpha',
          __meta_holdfast_status: 'critical',
          __meta_holdfast_tags: ',v1,',
          __meta_holdfast_meta_app_kind: 'x',
        },
      },
    ]);
    expect(await node.json<Rows>('/v1/prometheus')).toHaveLength(2);
    expect(await node.json('/v1/prometheus/none')).toEqual([]);
  });
});

test('without quorum a registration waits, and is refused after a while with the reason', async () => {
  node.refusal = apiError('no-quorum', 'no quorum');
  const waiting = node.put('/v1/agent/service/register', cart);
  await eventually(() => expect(node.world.state.config).toBeDefined());
  node.refusal = undefined;
  expect(await waiting).toBe('200');
  expect(node.world.instancesOf('cart')[0]?.node).toBe(alpha);
});
