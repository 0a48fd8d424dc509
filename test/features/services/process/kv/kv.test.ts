import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { compareText } from '../../../../../src/base/order.ts';
import { Prng } from '../../../../../src/base/prng.ts';
import { transact } from '../../../../../src/features/coordination/client/transaction.ts';
import {
  deleteSteps,
  readKeyState,
  writeSteps,
} from '../../../../../src/features/services/process/kv/key-state.ts';
import { newHead } from '../../../../../src/features/services/process/kv/stored-value.ts';
import {
  RunningService,
  type ServerProcess,
} from '../../../coordination/process/support/running-service.ts';
import { catalogOf, instance, node } from '../support/catalog.ts';
import { KvClient, type Reply } from './kv-client.ts';
import { KvModel } from './kv-model.ts';

/** Bounds what hangs. */
const soon = { timeout: 60_000 };
const { HOLDFAST_RUNS = '1' } = process.env;

let store: RunningService;
/** Two nodes that know nothing of each other but what is in the store. */
let alpha: KvClient;
let bravo: KvClient;

beforeAll(async () => {
  store = await RunningService.prepare(1);
  const [server] = store.servers as [ServerProcess];
  store.start(server);
  await store.untilServing(server);
  alpha = new KvClient([server.port], 'alpha');
  bravo = new KvClient([server.port], 'bravo');
});

afterAll(async () => {
  await Promise.all([alpha, bravo].map((client) => client?.service.close()));
  await store?.remove();
});

describe('keys', () => {
  test('are what another node has written, with flags and base64', async () => {
    expect(
      await alpha.ask('PUT /v1/kv/shop/config?flags=18446744073709551615', { body: 'red' }),
    ).toMatchObject({
      status: 200,
      text: 'true',
    });
    const reply = await bravo.ask('GET /v1/kv/shop/config');
    expect(reply.text).toMatch(
      /^\[\{"LockIndex":0,"Key":"shop\/config","Flags":18446744073709551615,"Value":"cmVk","CreateIndex":\d+,"ModifyIndex":\d+\}\]$/,
    );
    expect(reply.text).toContain(`"ModifyIndex":${reply.index}}`);
    expect((await bravo.ask('GET /v1/kv/shop/config?raw')).text).toBe('red');
    expect(await bravo.ask('GET /v1/kv/shop/other')).toMatchObject({ status: 404, text: '' });
  });

  test('may contain any character', async () => {
    const keys = [
      'x',
      'x/',
      'x//y',
      'x/.',
      'x/..',
      'x/../z',
      'x/=',
      'x/%2F',
      'x/é ü?&#',
      'x/日本',
      'x/\u0001',
    ];
    for (const key of keys) await alpha.ask(`PUT /v1/kv/${encodeURIComponent(key)}`, { body: key });
    const found = await bravo.entries('x');
    expect(found.map(({ Key }) => Key)).toEqual(keys.toSorted(compareText));
    for (const { Key, Value } of found) {
      expect(Buffer.from(Value ?? '', 'base64').toString()).toBe(Key);
    }
    await bravo.ask('DELETE /v1/kv/x?recurse');
    expect(await alpha.entries('x')).toEqual([]);
  });

  test('are listed up to a separator', async () => {
    for (const key of ['l/a', 'l/b/1', 'l/b/2', 'l/c-1']) await alpha.ask(`PUT /v1/kv/${key}`);
    const list = async (query: string): Promise<string> =>
      (await bravo.ask(`GET /v1/kv/${query}`)).text;
    expect(await list('l/?keys')).toBe('["l/a","l/b/1","l/b/2","l/c-1"]');
    expect(await list('l/?keys&separator=/')).toBe('["l/a","l/b/","l/c-1"]');
    expect(await list('l/?keys&separator=-')).toBe('["l/a","l/b/1","l/b/2","l/c-"]');
    expect(await bravo.ask('GET /v1/kv/nothing?keys')).toMatchObject({ status: 404 });
  });

  test('change only if they are as the client knows them', async () => {
    const put = async (query: string): Promise<string> =>
      (await alpha.ask(`PUT /v1/kv/cas?${query}`)).text;
    expect(await put('cas=0')).toBe('true');
    expect(await put('cas=0')).toBe('false');
    const { index } = await alpha.ask('GET /v1/kv/cas');
    expect(await put(`cas=${index}&flags=1`)).toBe('true');
    expect(await put(`cas=${index}&flags=2`)).toBe('false');
    expect((await alpha.ask(`DELETE /v1/kv/cas?cas=${index}`)).text).toBe('false');
    const { index: later } = await alpha.ask('GET /v1/kv/cas');
    expect((await alpha.ask(`DELETE /v1/kv/cas?cas=${later}`)).text).toBe('true');
    expect(await put(`cas=${later}`)).toBe('false');
  });
});

describe('refusals', () => {
  test.each([
    ['GET /v1/kv/', 400, 'Missing key name'],
    ['PUT /v1/kv/a?cas=0&acquire=x', 400, 'Conflicting flags: cas=0&acquire=x'],
    ['PUT /v1/kv/a?cas=-1', 400, 'Invalid cas: it must be a whole number'],
    ['PUT /v1/kv/a?acquire=none', 500, 'invalid session "none"'],
    [
      'PUT /v1/kv/a?acquire=00000000-0000-0000-0000-000000000000',
      500,
      'invalid session "00000000-0000-0000-0000-000000000000"',
    ],
    ['PUT /v1/session/renew/none', 404, "Session id 'none' not found"],
    ['PATCH /v1/kv/a', 405, 'method PATCH not allowed'],
    [
      `GET /v1/kv/${'k'.repeat(2049)}`,
      400,
      'the key is longer than 2048 bytes, which is the limit',
    ],
  ])('%s', async (call, status, text) => {
    expect(await alpha.ask(call)).toMatchObject({ status, text });
  });

  test('a value above 512 KiB has the code for that, and one of 512 KiB is kept', async () => {
    const body = Buffer.alloc(512 * 1024, 'x');
    expect(await alpha.ask('PUT /v1/kv/large', { body })).toMatchObject({ text: 'true' });
    const larger = Buffer.concat([body, body.subarray(0, 1)]);
    expect(await alpha.ask('PUT /v1/kv/large', { body: larger })).toMatchObject({ status: 413 });
    expect((await alpha.ask('GET /v1/kv/large?raw')).text).toHaveLength(body.length);
    await alpha.ask('DELETE /v1/kv/large');
  });

  test('a client that may only read gets a sentence with the remedy', async () => {
    for (const call of ['PUT /v1/kv/a', 'DELETE /v1/kv/a', 'PUT /v1/session/create']) {
      const { status, text } = await alpha.ask(call, { role: 'view' });
      expect([status, text]).toEqual([403, expect.stringContaining('X-Consul-Token')]);
    }
  });

  test.each([
    ['{"TTL": "5s"}', "Invalid Session TTL '5000000000', must be between [10s=24h0m0s]"],
    ['{"Node": "zulu"}', 'Missing node registration'],
    ['{"Checks": ["db"]}', "Missing check 'db' registration"],
    ['{"Behavior": "keep"}', "Invalid Behavior setting 'keep'"],
  ])('a session with %s', async (body, text) => {
    expect(await alpha.ask('PUT /v1/session/create', { body })).toMatchObject({
      status: 500,
      text,
    });
  });

  test('without the coordination service all calls say what is missing', async () => {
    const alone = new KvClient(undefined);
    expect(await alone.ask('GET /v1/kv/a')).toMatchObject({
      status: 500,
      text: expect.stringContaining('add "coordination: {}" to the configuration') as string,
    });
    await alone.service.close();
  });
});

describe('a blocking query', () => {
  test('answers when its own key changes, and not for another one', async () => {
    for (const key of ['w/leader', 'w/member']) await alpha.ask(`PUT /v1/kv/${key}`, { body: '0' });
    const { index } = await bravo.ask('GET /v1/kv/w/leader');
    let isAnswered = false;
    const waiting = bravo.ask(`GET /v1/kv/w/leader?index=${index}&wait=50s`).finally(() => {
      isAnswered = true;
    });
    for (let count = 1; count <= 20; count += 1) {
      await alpha.ask('PUT /v1/kv/w/member', { body: `${count}` });
    }
    // Events of the other key have arrived by now.
    expect((await bravo.ask('GET /v1/kv/w/member?raw')).text).toBe('20');
    expect(isAnswered).toBe(false);
    await alpha.ask('PUT /v1/kv/w/leader', { body: 'new' });
    expect((await waiting).index).toBeGreaterThan(index);
  });

  test('for a prefix answers also after a deletion, and its index never falls', async () => {
    for (const key of ['p/a', 'p/b/c']) await alpha.ask(`PUT /v1/kv/${key}`);
    let { index } = await bravo.ask('GET /v1/kv/p/?recurse');
    for (const call of ['DELETE /v1/kv/p/b/c', 'PUT /v1/kv/p/d', 'DELETE /v1/kv/p/?recurse']) {
      const waiting = bravo.ask(`GET /v1/kv/p/?recurse&index=${index}&wait=50s`);
      await alpha.ask(call);
      const reply = await waiting;
      expect(reply.index).toBeGreaterThan(index);
      index = reply.index;
    }
  });

  test('ends at its time, or when the client has gone', async () => {
    await alpha.ask('PUT /v1/kv/quiet');
    const { index } = await alpha.ask('GET /v1/kv/quiet');
    const late = await alpha.ask(`GET /v1/kv/quiet?index=${index}&wait=20ms`);
    expect(late).toMatchObject({ status: 200, index });
    const client = new AbortController();
    const left = alpha.ask(`GET /v1/kv/quiet?index=${index}`, { signal: client.signal });
    client.abort();
    expect((await left).status).toBe(499);
  });
});

describe('a session', () => {
  test('can be renewed and read on any node', async () => {
    const id = await alpha.session({ Name: 'one', TTL: '15s', LockDelay: '0.5s' });
    const expected = {
      ID: id,
      Name: 'one',
      Node: 'alpha',
      TTL: '15s',
      LockDelay: 500_000_000,
      Behavior: 'release',
      Checks: ['serfHealth'],
    };
    for (const call of ['PUT /v1/session/renew', 'GET /v1/session/info']) {
      const { text } = await bravo.ask(`${call}/${id}`);
      expect(JSON.parse(text)).toEqual([expect.objectContaining(expected)]);
    }
    expect((await bravo.ask('GET /v1/session/node/alpha')).text).toContain(id);
    expect((await bravo.ask('GET /v1/session/node/bravo')).text).not.toContain(id);
    await bravo.ask(`PUT /v1/session/destroy/${id}`);
    expect((await alpha.ask(`GET /v1/session/info/${id}`)).text).toBe('[]');
  });

  test('that is not renewed loses its locks, although its node has gone', async () => {
    const { port } = store.servers[0] as ServerProcess;
    const lost = new KvClient([port], 'charlie');
    const create = (behavior: 'release' | 'delete'): Promise<string> =>
      lost.service.sessions.create({
        name: '',
        node: 'alpha',
        checks: [],
        lockDelayMs: 0,
        behavior,
        ttl: { text: '0.3s', ms: 300 },
      });
    const released = await create('release');
    const deleted = await create('delete');
    expect((await lost.ask(`PUT /v1/kv/t/released?acquire=${released}`)).text).toBe('true');
    expect((await lost.ask(`PUT /v1/kv/t/deleted?acquire=${deleted}`)).text).toBe('true');
    await lost.service.close();
    await expect
      .poll(async () => (await bravo.entries('t/')).map(({ Key, Session }) => [Key, Session]), soon)
      .toEqual([['t/released', undefined]]);
  });

  test('ends when its node or a check of it fails', async () => {
    const one = node('alpha', 1);
    const two = node('bravo', 2);
    const web = (status: 'passing' | 'critical') =>
      instance('web', one, { checks: [{ id: 'web-check', name: '', status, output: '' }] });
    for (const client of [alpha, bravo])
      client.view.change(catalogOf([one, two], [web('passing')]));
    const ofNode = await alpha.session({ Node: 'bravo' });
    const ofCheck = await alpha.session({ Node: 'alpha', Checks: ['web-check'] });
    const others = await alpha.session({ Node: 'bravo', Checks: [] });
    const present = async (): Promise<readonly boolean[]> => {
      const { text } = await bravo.ask('GET /v1/session/list');
      return [ofNode, ofCheck, others].map((id) => text.includes(id));
    };
    expect(await present()).toEqual([true, true, true]);
    alpha.view.change(catalogOf([one, { ...two, isMember: false }], [web('passing')]));
    await expect.poll(present, soon).toEqual([false, true, true]);
    alpha.view.change(catalogOf([one, two], [web('critical')]));
    await expect.poll(present, soon).toEqual([false, false, true]);
    const refused = await alpha.ask('PUT /v1/session/create', {
      body: '{"Checks": ["web-check"]}',
    });
    expect(refused.text).toBe("Check 'web-check' is in critical state");
  });
});

describe('a lock', () => {
  test('has one owner, and counts its owners', async () => {
    const first = await alpha.session();
    const second = await bravo.session();
    expect((await alpha.ask(`PUT /v1/kv/lock?acquire=${first}`, { body: 'a' })).text).toBe('true');
    expect((await bravo.ask(`PUT /v1/kv/lock?acquire=${second}`, { body: 'b' })).text).toBe(
      'false',
    );
    expect((await bravo.ask(`PUT /v1/kv/lock?release=${second}`)).text).toBe('false');
    expect((await alpha.ask(`PUT /v1/kv/lock?acquire=${first}`, { body: 'c' })).text).toBe('true');
    expect(await bravo.entries('lock')).toMatchObject([
      { LockIndex: 1, Session: first, Value: 'Yw==' },
    ]);
    expect((await alpha.ask(`PUT /v1/kv/lock?release=${first}`)).text).toBe('true');
    expect((await bravo.ask(`PUT /v1/kv/lock?acquire=${second}`)).text).toBe('true');
    expect(await bravo.entries('lock')).toMatchObject([{ LockIndex: 2, Session: second }]);
  });

  test('cannot be had for a while after its session was ended', async () => {
    const first = await alpha.session({ LockDelay: '400ms' });
    const second = await bravo.session();
    await alpha.ask(`PUT /v1/kv/delayed?acquire=${first}`);
    const endedAt = performance.now();
    await bravo.ask(`PUT /v1/session/destroy/${first}`);
    expect((await bravo.ask(`PUT /v1/kv/delayed?acquire=${second}`)).text).toBe('false');
    await expect
      .poll(async () => (await bravo.ask(`PUT /v1/kv/delayed?acquire=${second}`)).text, soon)
      .toBe('true');
    expect(performance.now() - endedAt).toBeGreaterThan(400);
  });

  test('never has two owners, whatever clients do at the same time', async () => {
    const prng = new Prng(5);
    const owners = new Map<string, string>();
    let owned = 0;
    const work = async (client: KvClient, rounds: number): Promise<void> => {
      let session = await client.session({ Behavior: prng.pick(['release', 'delete']) });
      for (let round = 0; round < rounds; round += 1) {
        const key = prng.pick(['m/one', 'm/two']);
        if (
          (await client.ask(`PUT /v1/kv/${key}?acquire=${session}`, { body: session })).text !==
          'true'
        ) {
          // Writes of others keep the lock.
          await client.ask(`PUT /v1/kv/${key}`, { body: `${round}` });
          continue;
        }
        owned += 1;
        expect(owners.get(key)).toBeUndefined();
        owners.set(key, session);
        await client.ask(`GET /v1/kv/${key}`);
        expect(owners.get(key)).toBe(session);
        owners.delete(key);
        if (prng.chance(0.5)) {
          expect((await client.ask(`PUT /v1/kv/${key}?release=${session}`)).text).toBe('true');
        } else {
          await prng.pick([alpha, bravo]).ask(`PUT /v1/session/destroy/${session}`);
          session = await client.session({ Behavior: prng.pick(['release', 'delete']) });
        }
      }
    };
    const rounds = 15 * Number(HOLDFAST_RUNS);
    await Promise.all(
      [alpha, bravo, alpha, bravo, alpha, bravo].map((client) => work(client, rounds)),
    );
    expect(owned).toBeGreaterThan(10);
  });
});

test('of all changes that depend on the same index one succeeds, also if the key is deleted in between', async () => {
  const prng = new Prng(6);
  const used = new Set<number>();
  const work = async (client: KvClient, rounds: number): Promise<void> => {
    // How many changes succeed depends on how the clients meet.
    for (let round = 0; round < rounds || used.size <= 10; round += 1) {
      const [found] = await client.entries('counter');
      const index = found?.ModifyIndex ?? 0;
      const isDeletion = found !== undefined && prng.chance(0.4);
      const call = isDeletion ? 'DELETE' : 'PUT';
      const { text } = await client.ask(`${call} /v1/kv/counter?cas=${index}`, {
        body: `${prng.uint32()}`,
      });
      // A deletion also succeeds if the key has gone already.
      if (text !== 'true' || index === 0 || isDeletion) continue;
      expect(used.has(index)).toBe(false);
      used.add(index);
    }
  };
  const rounds = 25 * Number(HOLDFAST_RUNS);
  await Promise.all([alpha, bravo, alpha, bravo].map((client) => work(client, rounds)));
});

test('a change that was decided before the key was deleted and created again is not made', async () => {
  const put = (body: string): Promise<Reply> => alpha.ask('PUT /v1/kv/again', { body });
  await put('first');
  const tree = await bravo.service.link.client();
  const before = await readKeyState(tree, 'again');
  await alpha.ask('DELETE /v1/kv/again');
  await put('second');
  const after = await readKeyState(tree, 'again');
  // Its version alone would not show that.
  expect(after.value?.version).toBe(before.value?.version);
  expect(await transact(tree, writeSteps(before, newHead, Buffer.from('late')))).toBe(false);
  expect(await transact(tree, deleteSteps(before, false))).toBe(false);
  expect((await bravo.ask('GET /v1/kv/again?raw')).text).toBe('second');
});

test('random calls through two nodes have the results of a simple model', async () => {
  const prng = new Prng(7);
  const model = new KvModel();
  const names = ['a', 'a/', 'a/b', 'a/b/c', 'ab', '/', '..'].map((name) => `random/${name}`);
  const ended: string[] = [];
  const result = (text: string): boolean | 'no-session' =>
    text.startsWith('invalid session') ? 'no-session' : text === 'true';
  for (let step = 0; step < 250 * Number(HOLDFAST_RUNS); step += 1) {
    const client = prng.pick([alpha, bravo]);
    const key = prng.pick(names);
    const path = `/v1/kv/${encodeURIComponent(key)}`;
    const value = `${step}`;
    const session = prng.pick([...model.sessions.keys(), ...ended.slice(-1), 'none']);
    const ask = async (call: string): Promise<boolean | 'no-session'> =>
      result((await client.ask(call, { body: value })).text);
    switch (prng.integer(0, 8)) {
      case 0: {
        const behavior = prng.pick(['release', 'delete'] as const);
        if (model.sessions.size < 4)
          model.sessions.set(await client.session({ Behavior: behavior }), behavior);
        break;
      }
      case 1:
        if (!model.sessions.has(session) || prng.chance(0.5)) break;
        await client.ask(`PUT /v1/session/destroy/${session}`);
        model.end(session);
        ended.push(session);
        break;
      case 2:
        expect(await ask(`PUT ${path}`)).toBe(model.put(key, value));
        break;
      case 3:
        await client.ask(`DELETE ${path}`);
        model.keys.delete(key);
        break;
      case 4:
        if (prng.chance(0.8)) break;
        await client.ask(`DELETE ${path}?recurse`);
        model.deleteAll(key);
        break;
      case 5:
      case 6:
        expect(await ask(`PUT ${path}?release=${session}`)).toBe(
          model.release(key, value, session),
        );
        break;
      default:
        expect(await ask(`PUT ${path}?acquire=${session}`)).toBe(
          model.acquire(key, value, session),
        );
    }
    const found = await prng.pick([alpha, bravo]).entries('random/');
    expect(
      found.map(({ Key, Value, LockIndex, Session }) => [
        Key,
        {
          value: Buffer.from(Value ?? '', 'base64').toString(),
          locks: LockIndex,
          session: Session,
        },
      ]),
    ).toEqual([...model.keys].toSorted(([a], [b]) => compareText(a, b)));
  }
});
