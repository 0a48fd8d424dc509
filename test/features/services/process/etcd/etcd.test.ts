import { afterAll, beforeAll, expect, test } from 'vitest';
import { TreeClient } from '../../../../../src/features/coordination/client/tree-client.ts';
import { TreeConnection } from '../../../../../src/features/coordination/client/tree-connection.ts';
import { deleteTree } from '../../../../../src/features/coordination/client/tree-copy.ts';
import {
  type EtcdFile,
  tokenHash,
  userToken,
} from '../../../../../src/features/services/model/etcd.ts';
import { leasePath, root } from '../../../../../src/features/services/process/etcd/stored.ts';
import { nodeId } from '../../../../../src/model/ids.ts';
import {
  createAuthority,
  createRequest,
  signRequest,
} from '../../../../../src/runtime/pki/authority.ts';
import {
  RunningService,
  type ServerProcess,
} from '../../../coordination/process/support/running-service.ts';
import { base64, EtcdClient, type EtcdNode, startNode } from './etcd-client.ts';

let store: RunningService;
let server: ServerProcess;
let alpha: EtcdClient;
let bravo: EtcdClient;
const nodes: EtcdNode[] = [];

async function another(changes: Partial<EtcdFile> = {}): Promise<EtcdNode> {
  const node = await startNode(server.port, changes);
  nodes.push(node);
  return node;
}

beforeAll(async () => {
  store = await RunningService.prepare(1);
  [server] = store.servers as [ServerProcess];
  store.start(server);
  await store.untilServing(server);
  [alpha, bravo] = [(await another()).client, (await another()).client];
});

afterAll(async () => {
  await Promise.all(nodes.map(({ service }) => service.close()));
  await store?.remove();
});

async function inTree(work: (tree: TreeClient) => Promise<unknown>): Promise<void> {
  const connection = await TreeConnection.open({ host: '127.0.0.1', port: server.port });
  await work(new TreeClient(connection));
  await connection.close();
}

function pair(key: string, value: string): { readonly key: string; readonly value: string } {
  return { key: base64(key), value: base64(value) };
}

test('no increment is lost when nodes compete, and a watch sees each one in order', async () => {
  const key = base64('/counter');
  const watch = await bravo.watch({ key });
  const increment = async (client: EtcdClient): Promise<void> => {
    for (let done = 0; done < 5; ) {
      const [found] = (await client.ask('kv/range', { key })).kvs ?? [];
      const next = String(Number(atob(found?.value ?? '')) + 1);
      const compare = [{ key, target: 'MOD', mod_revision: found?.mod_revision ?? 0 }];
      const success = [{ request_put: pair('/counter', next) }];
      if ((await client.ask('kv/txn', { compare, success })).succeeded) done += 1;
    }
  };
  await Promise.all([alpha, alpha, bravo, bravo].map(increment));
  const all = Array.from({ length: 20 }, (_, at) => String(at + 1));
  await expect.poll(() => watch.events().map(({ kv }) => atob(kv.value ?? ''))).toEqual(all);

  // More changes than are kept, while another node reads all keys.
  const { client: late } = await another();
  const writes = Array.from({ length: 100 }, (_, at) => alpha.ask('kv/put', pair(`/n/${at}`, '')));
  expect(await late.value('/counter')).toBe('20');
  await Promise.all(writes);
  await alpha.ask('kv/put', pair('/counter', '21'));
  const many = { key: base64('/n/'), range_end: base64('/n0') };
  expect((await late.ask('kv/range', many)).kvs).toHaveLength(100);
  const tooOld = await late.watch({ key, start_revision: 2 });
  await tooOld.ended;
  expect(tooOld.results.at(-1)).toMatchObject({ canceled: true });
  // As Patroni begins: at the revision of its read.
  const now = (await late.ask('kv/range', { key })).header?.revision;
  const recent = await late.watch({ key, start_revision: now });
  await expect.poll(recent.events).toMatchObject([{ kv: { mod_revision: now } }]);
});

test('the keys of a lease go with it, also if the node that granted it is gone', async () => {
  const { client, service } = await another();
  const { ID = '' } = await client.ask('lease/grant', { TTL: 600 });
  await client.ask('kv/put', { ...pair('/leader', 'alpha'), lease: ID });
  await service.close();
  const watch = await bravo.watch({ key: base64('/leader') });
  expect((await bravo.ask('lease/keepalive', { ID })).result?.TTL).toBe('600');
  // What the tree does when the time is over.
  await inTree((tree) => tree.delete(leasePath(BigInt(ID))));
  expect(await alpha.value('/leader')).toBeUndefined();
  await expect.poll(watch.events).toMatchObject([{ type: 'DELETE' }]);
  expect((await bravo.ask('lease/keepalive', { ID })).result).not.toHaveProperty('TTL');
  const again = await alpha.ask('kv/put', { ...pair('/leader', 'alpha'), lease: ID });
  expect(again).toMatchObject({ status: 404, error: 'etcdserver: requested lease not found' });
});

test('a nested transaction answers for itself, and compares with the keys from before the request', async () => {
  const absent = [{ key: base64('/nested'), target: 'CREATE', create_revision: 0 }];
  const inner = { compare: absent, success: [{ request_put: pair('/nested/inner', 'new') }] };
  const request = {
    compare: [{ ...pair('/nested', 'other'), target: 'VALUE' }],
    failure: [{ request_put: pair('/nested', 'outer') }, { request_txn: inner }],
  };
  const first = await alpha.ask('kv/txn', request);
  expect(first).not.toHaveProperty('succeeded');
  expect(first).toHaveProperty('responses.1.response_txn', {
    header: {},
    succeeded: true,
    responses: [{ response_put: { header: { revision: first.header?.revision } } }],
  });
  expect(await bravo.value('/nested/inner')).toBe('new');
  const second = await bravo.ask('kv/txn', request);
  expect(second).toHaveProperty('responses.1.response_txn', { header: {} });

  // The only write is inside.
  const remove = { success: [{ request_delete_range: pair('/nested/inner', '') }] };
  await alpha.ask('kv/txn', { success: [{ request_txn: remove }] });
  expect(await bravo.value('/nested/inner')).toBeUndefined();
});

test('bad requests get one reason, and change nothing', async () => {
  const before = await alpha.ask('kv/range', pair('/big', ''));
  const times = (count: number, operation: object): object => ({
    success: Array(count).fill(operation),
  });
  const reads = times(40, { request_range: pair('/big', '') });
  const [put, remove] = ['request_put', 'request_delete_range'].map((name) => ({
    request_txn: times(1, { [name]: pair('/big', '') }),
  }));
  const cases: readonly (readonly [string, object | string, number, string])[] = [
    ['kv/put', '{', 400, 'one JSON object'],
    ['kv/put', { key: '/plain' }, 400, 'key must be base64'],
    ['kv/put', { ...pair('/big', ''), lease: 1.5 }, 400, 'lease must be an integer'],
    ['kv/put', pair('/big', 'x'.repeat(262_141)), 400, 'the limit is 262144'],
    ['kv/put', pair('/big', 'x'.repeat(900_000)), 400, 'request is too large'],
    ['kv/put', pair('k'.repeat(1025), ''), 400, 'the limit is 1024'],
    ['kv/txn', times(40, { request_txn: reads }), 400, '1640 comparisons and operations'],
    ['kv/txn', { success: [put, remove] }, 400, 'duplicate key'],
    ['kv/compaction', {}, 501, 'holdfast has no /v3/kv/compaction'],
    ['/v2/machines', {}, 404, 'use `etcd3:`'],
  ];
  for (const [call, body, status, text] of cases) {
    const error = expect.stringContaining(text);
    expect(await alpha.ask(call, body)).toMatchObject({ status, error });
  }
  const page = new EtcdClient(nodes[0]?.settings.port ?? 0, { headers: { origin: 'null' } });
  expect(await page.ask('kv/put', pair('/big', ''))).toMatchObject({ status: 403 });
  expect(await alpha.ask('kv/range', pair('/big', ''))).toEqual(before);
  const largest = 'x'.repeat(262_140);
  await alpha.ask('kv/put', pair('/big', largest));
  expect(await bravo.value('/big')).toBe(largest);

  const alone = await startNode(undefined);
  nodes.push(alone);
  await expect(alone.client.value('a')).rejects.toThrow('add "coordination: {}"');
});

test('with users, a token works on every node until the password changes', async () => {
  const users = [tokenHash(userToken('test', 'patroni', 'secret'))];
  const first = await another({ users });
  const second = await another({ users });
  await expect(first.client.value('a')).rejects.toThrow('etcdserver: user name is empty');
  const wrong = await first.client.ask('auth/authenticate', { name: 'patroni', password: 'x' });
  expect(wrong.error).toContain('authentication failed');
  const login = { name: 'patroni', password: 'secret' };
  const { token = '' } = await first.client.ask('auth/authenticate', login);
  const known = new EtcdClient(second.settings.port, { headers: { authorization: token } });
  expect(await known.ask('kv/put', pair('a', 'b'))).toMatchObject({ status: 200 });
  const watch = await known.watch({ key: base64('a') });
  second.service.follow({ ...second.settings, users: [] });
  await watch.ended;
  await expect(known.value('a')).rejects.toThrow('etcdserver: invalid auth token');
});

test('with an authority only its clients get in, and the journal says what others lack', async () => {
  const signed = async (): Promise<{ cert: string; key: string; ca: string }> => {
    const authority = await createAuthority('test');
    const node = nodeId('alpha');
    const { keyPem: key, requestPem } = await createRequest(node);
    const cert = await signRequest({ authority, clusterUuid: 'test', node, requestPem });
    return { cert, key, ca: authority.certificatePem };
  };
  const own = await signed();
  const foreign = await signed();
  const tls = { certificate: own.cert, key: own.key, authority: own.ca };
  const secure = await another({ tls });
  const plain = await another();
  const ask = ({ settings }: EtcdNode, options: object): Promise<unknown> =>
    new EtcdClient(settings.port, { checkServerIdentity: () => undefined, ...options }).value('no');
  expect(await ask(secure, own)).toBeUndefined();
  for (const options of [{ ca: own.ca }, { ...foreign, ca: own.ca }, {}]) {
    await expect(ask(secure, options)).rejects.toThrow();
  }
  await expect(ask(plain, own)).rejects.toThrow();
  expect(secure.journal.join()).toMatch(/no certificate of `tls.authority`.*`protocol: https`/);
  expect(plain.journal.join()).toContain('set `tls` in `discovery.etcd`');
});

test('watches end when the data is deleted in the tree, and the nodes begin again', async () => {
  const watch = await bravo.watch({ key: base64('/counter') });
  await inTree((tree) => deleteTree(tree, root));
  await watch.ended;
  expect(await alpha.value('/counter')).toBeUndefined();
  expect((await bravo.ask('kv/put', pair('a', 'b'))).header?.revision).toBe('2');
});
