import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { transact } from '../../../src/features/coordination/client/transaction.ts';
import { createFlags, TreeClient } from '../../../src/features/coordination/client/tree-client.ts';
import { TreeConnection } from '../../../src/features/coordination/client/tree-connection.ts';
import {
  createParents,
  deleteTree,
  nodesBelow,
  unless,
} from '../../../src/features/coordination/client/tree-copy.ts';
import { digestOf } from '../../../src/features/coordination/tree/identities.ts';
import { type PageQuestion, readPage } from '../../../src/features/mirrors/model/pages.ts';
import {
  MIRROR_NODES_MAX,
  MIRRORS_PATH,
  readOnlyParts,
} from '../../../src/features/mirrors/model.ts';
import { openAgentTree } from '../../../src/features/mirrors/port/agent-tree.ts';
import { Copy, type CopyParts } from '../../../src/features/mirrors/port/copy.ts';
import { CopyOwner } from '../../../src/features/mirrors/port/copy-owner.ts';
import { Feeds } from '../../../src/features/mirrors/port/feeds.ts';
import { ANSWER_BYTES_MAX } from '../../../src/features/sites/host/site-wire.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import {
  RunningService,
  type ServerProcess,
  testLimits,
} from '../coordination/process/support/running-service.ts';
import { KvClient } from '../services/process/kv/kv-client.ts';

// To copy the real number of nodes takes minutes.
vi.mock(import('../../../src/features/mirrors/model.ts'), async (original) => ({
  ...(await original()),
  MIRROR_NODES_MAX: 50 as 100_000,
}));

const text = `sites: { paris: { at: [192.0.2.1] }, oslo: { at: [192.0.2.2] }, rome: { at: [192.0.2.3] } }
coordination: {}
mirrors:
  app: { from: paris, tree: /deep/äpp, to: [oslo] }
  random: { from: paris, tree: /random }
  own: { from: paris, tree: /own }
  many: { from: paris, tree: /many }
  large: { from: paris, tree: /large }
  keys: { from: paris, keys: shop/ }
`;
const app = '/deep/äpp';
const user = 'holdfast-agent:secret';
/** The largest node that a mirror copies. */
const LARGEST_REQUEST = 10_000_000;
const soon = { timeout: 60_000, interval: 20 };

interface Site {
  readonly service: RunningService;
  readonly port: number;
  readonly agent: TreeClient;
  readonly client: TreeClient;
}

async function startSite(name: string): Promise<Site> {
  const parts = readOnlyParts(configOf(`cluster: ${name}\n${text}`));
  const limits = { ...testLimits, requestBytes: LARGEST_REQUEST };
  const service = await RunningService.prepare(1, {
    agentUser: user,
    readOnlyParts: parts,
    limits,
  });
  const [server] = service.servers as [ServerProcess];
  service.start(server);
  await service.untilServing(server);
  const { port } = server;
  const client = new TreeClient(await TreeConnection.open({ host: '127.0.0.1', port }));
  return { service, port, client, agent: await openAgentTree({ port, user }) };
}

let paris: Site;
let oslo: Site;
let feeds: Feeds;
const config = configOf(`cluster: paris\n${text}`);
const copies: Copy[] = [];

beforeAll(async () => {
  [paris, oslo] = await Promise.all([startSite('paris'), startSite('oslo')]);
  // On a node, `CopyOwner` creates it before the first copy.
  await oslo.agent.create(MIRRORS_PATH, undefined);
  const open = (): Promise<TreeClient> => openAgentTree({ port: paris.port, user });
  feeds = new Feeds(() => config, open, { waitMs: 200, aclEveryMs: 50 });
});
afterEach(() => {
  for (const copy of copies.splice(0)) copy.stop();
});
afterAll(async () => {
  feeds?.closeUnused(0);
  await Promise.all([paris, oslo].map((site) => site?.service.remove()));
});

async function overLine(question: PageQuestion): Promise<unknown> {
  const answer = JSON.stringify(await feeds.answer('oslo', question));
  if (Buffer.byteLength(answer) > ANSWER_BYTES_MAX) throw new RangeError('the line refuses it');
  return JSON.parse(answer);
}

function startCopy(name: string, changes: Partial<CopyParts> = {}): Copy {
  const mirror = config.mirrors?.find(({ id }) => id === name);
  if (mirror === undefined) throw new Error(`no mirror ${name}`);
  const accept = (): Promise<boolean> => Promise.resolve(true);
  const copy = new Copy({ mirror, tree: oslo.agent, ask: overLine, accept, ...changes });
  copies.push(copy);
  return copy;
}

/** Without ephemeral nodes. */
async function contentOf({ agent }: Site, root: string): Promise<readonly string[] | undefined> {
  const nodes = await unless(['no-node'], Array.fromAsync(nodesBelow(agent, root)));
  return nodes?.map(({ path, data, acl }) => `${path} ${data} ${JSON.stringify(acl)}`).sort();
}

async function untilEqual(root: string): Promise<void> {
  const wanted = await contentOf(paris, root);
  await expect.poll(() => contentOf(oslo, root), soon).toEqual(wanted);
}

test('a copy has the data and ACLs of the original over several pages, and no ephemeral node', async () => {
  const secret = [{ rights: 31, scheme: 'digest', id: digestOf('ann:word') }];
  await createParents(paris.client, `${app}/large/0`);
  for (const name of 'abc')
    await paris.client.create(`${app}/large/${name}`, Buffer.alloc(150_000));
  await paris.client.create(`${app}/secret`, Buffer.from('hidden'), 0, secret);
  await paris.client.create(`${app}/lock`, undefined, createFlags.ephemeral);
  await paris.client.create('/deep/private', undefined);
  const copy = startCopy('app');
  await untilEqual(app);
  expect(await oslo.client.children(app)).toEqual(['large', 'secret']);
  expect(await oslo.client.children('/deep')).toEqual(['äpp']);
  await expect(oslo.client.data(`${app}/secret`)).rejects.toThrow('ACL');
  await expect.poll(() => copy.progress?.state, soon).toBe('current');

  await paris.client.setAcl(`${app}/large/a`, secret);
  await untilEqual(app);
});

test('clients cannot change a copy in any way, and can change all beside it', async () => {
  const { client } = oslo;
  const path = `${app}/large/b`;
  const inTransaction = [
    { kind: 'create', path: '/beside' },
    { kind: 'delete', path, version: -1 },
  ] as const;
  for (const change of [
    () => client.set(path, Buffer.from('x')),
    () => client.create(`${app}/new`, undefined),
    () => client.delete(path),
    () => client.setAcl(path, [{ rights: 1, scheme: 'world', id: 'anyone' }]),
    () => client.create('/zookeeper/mirrors/=owner', undefined),
    () => transact(client, inTransaction),
  ]) {
    await expect(change()).rejects.toThrow('is a read-only copy');
  }
  const checked = [
    { kind: 'check', path, version: -1 },
    { kind: 'create', path: `${app}2` },
  ] as const;
  expect(await transact(client, checked)).toBe(true);
});

test('a copy becomes equal after random changes, repeated questions and new feeds', async () => {
  const prng = new Prng(7);
  const ask = async (question: PageQuestion): Promise<unknown> => {
    if (question.page % 2 === 1) await overLine(question);
    return await overLine(question);
  };
  const name = (): string => prng.pick(['a', 'b', 'c']);
  for (let turn = 0; turn < 2; turn += 1) {
    let copy: Copy | undefined;
    for (let step = 0; step < 60; step += 1) {
      // What changes before this happens while no node makes the copy.
      if (step === 20) copy = startCopy('random', { ask });
      const path = prng.pick(
        [1, 2, 3].map((n) => ['/random', ...Array.from({ length: n }, name)].join('/')),
      );
      const data = Buffer.from(`${turn} ${step}`);
      if (prng.pick([true, false, false]))
        await unless(['no-node'], deleteTree(paris.client, path));
      else if ((await unless(['no-node'], paris.client.set(path, data))) === undefined) {
        await createParents(paris.client, path);
        await paris.client.create(path, data);
      }
    }
    await untilEqual('/random');
    copy?.stop();
  }
});

test('data of the own site is not overwritten until the cluster accepts that', async () => {
  await oslo.agent.create('/own', Buffer.from('newer'));
  await paris.client.create('/own', Buffer.from('older'));
  const blocked = startCopy('own', { accept: (isFree) => Promise.resolve(isFree) });
  await expect.poll(() => blocked.progress?.state, soon).toBe('has-own-data');
  expect(String((await oslo.client.data('/own')).data)).toBe('newer');
  blocked.stop();
  startCopy('own');
  await untilEqual('/own');
});

test('a mirror that has outgrown its number of nodes says so, and continues when it is smaller', async () => {
  const create = ({ agent }: Site, name: number | string): Promise<unknown> =>
    agent.create(`/many/${name}`, undefined);
  await paris.client.create('/many', undefined);
  await Promise.all(Array.from({ length: MIRROR_NODES_MAX - 1 }, (_, i) => create(paris, i)));
  const full = startCopy('many');
  await expect.poll(() => full.progress?.state, soon).toBe('current');
  await untilEqual('/many');
  full.stop();
  // A feed sends new nodes until it counts them again, so the copy can be too large as well.
  await create(oslo, 'more');
  await create(paris, 'more');
  const copy = startCopy('many');
  await expect.poll(() => copy.progress?.trouble, soon).toContain('more than the 50 nodes');
  await paris.client.delete('/many/0');
  await untilEqual('/many');
});

test('a node of the largest size fits into an answer between sites, after a nearly full page', async () => {
  const data = Buffer.alloc(LARGEST_REQUEST - 100, 'x');
  await paris.client.create('/large', Buffer.alloc(190_000));
  await paris.client.create('/large/b', data);
  startCopy('large');
  await expect.poll(() => unless(['no-node'], oslo.client.stat('/large/b')), soon).toBeDefined();
  expect((await oslo.client.data('/large/b')).data?.equals(data)).toBe(true);
});

test('keys arrive with their flags and without their locks, and wake blocking queries', async () => {
  startCopy('keys');
  const there = new KvClient([paris.port]);
  const here = new KvClient([oslo.port]);
  const { ID } = JSON.parse((await there.ask('PUT /v1/session/create')).text);
  const { index } = await here.ask('GET /v1/kv/shop/leader');
  const waiting = here.ask(`GET /v1/kv/shop/leader?index=${index}`);
  await there.ask('PUT /v1/kv/shopping', { body: 'private' });
  await there.ask(`PUT /v1/kv/shop/leader?acquire=${ID}&flags=7`, { body: 'ann' });
  expect((await waiting).index).toBeGreaterThan(index);
  await expect.poll(() => here.entries(''), soon).toMatchObject([{ Flags: 7, Value: 'YW5u' }]);
  expect((await there.entries('shop/'))[0]?.Session).toBe(ID);
  expect((await here.entries(''))[0]).not.toHaveProperty('Session');
  await Promise.all([there, here].map(({ service }) => service.close()));
});

test('one node owns the work, and the next one takes over when its session ends', async () => {
  const open = (): Promise<TreeClient> => openAgentTree({ port: oslo.port, user });
  const owners = [new CopyOwner('alpha', open), new CopyOwner('bravo', open)];
  const working = (): readonly CopyOwner[] => owners.filter(({ tree }) => tree !== undefined);
  await expect.poll(working, soon).toHaveLength(1);
  const [first] = working();
  const former = first?.tree;
  await first?.close();
  await expect.poll(working, soon).toHaveLength(1);
  await expect(former?.set('/own', Buffer.from('late'))).rejects.toThrow('closed');
  await Promise.all(owners.map((owner) => owner.close()));
});

test('a site gets only what the configuration of the original gives it', async () => {
  const question = { mirror: 'app', source: `tree ${app} of paris`, feed: 'x', page: 0 };
  await expect(feeds.answer('rome', question)).rejects.toThrow('do not give this to rome');
  const wider = { ...question, source: 'tree / of paris' };
  await expect(feeds.answer('oslo', wider)).rejects.toThrow(`there this mirror is tree ${app}`);
  await expect(feeds.answer('oslo', [])).rejects.toThrow('malformed');
  expect(await feeds.answer('oslo', { ...question, page: 5 })).toBe('no-feed');
});

test('a page with a node outside its mirror is refused', () => {
  const part = { root: '/', except: ['/consul'] };
  expect(readPage({ nodes: [], deleted: ['/a'] }, part)).toBeDefined();
  expect(readPage({ nodes: [], deleted: ['/'] }, part)).toBeUndefined();
  expect(readPage({ nodes: [{ path: '/consul/a', acl: [] }], deleted: [] }, part)).toBeUndefined();
  expect(readPage('text', part)).toBeUndefined();
});
