import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { RunningService } from '../../features/coordination/process/support/running-service.ts';
import {
  base64,
  EtcdClient,
  type EtcdNode,
  startNode,
} from '../../features/services/process/etcd/etcd-client.ts';
import { freePorts } from '../../free-ports.ts';

let directory: string;
let server: ChildProcess;
let etcd: EtcdClient;
let tree: RunningService;
let nodes: readonly EtcdNode[] = [];

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'etcd-answers-'));
  const [port = 0, peerPort = 0] = await freePorts(2);
  const url = `http://127.0.0.1:${port}`;
  const urls = [`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`];
  const peers = `--listen-peer-urls=http://127.0.0.1:${peerPort}`;
  server = spawn('etcd', [`--data-dir=${directory}`, ...urls, peers], { stdio: 'ignore' });
  etcd = new EtcdClient(port);
  tree = await RunningService.prepare(3);
  tree.startAll();
  await Promise.all(tree.servers.map((one) => tree.untilServing(one)));
  nodes = await Promise.all(tree.servers.map((one) => startNode(one.port)));
  await vi.waitFor(() => etcd.value('a'), { timeout: 60_000 });
}, 120_000);

afterAll(async () => {
  server?.kill('SIGKILL');
  await Promise.all(nodes.map(({ service }) => service.close()));
  await tree?.remove();
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
});

type Question = readonly [call: string, body: object | string];

const some = (
  fields: Record<string, fc.Arbitrary<unknown>>,
  ...requiredKeys: string[]
): fc.Arbitrary<object> => fc.record(fields, { requiredKeys });
const names = ['/a', '/a/', '/a/b', '/a0', '/b', '.', '\xff\0', 'é%2f'].map(base64);
const key = fc.constantFrom(...names);
const end = fc.constantFrom(...names, base64('\0'), '', '', '');
const value = fc.constantFrom('', 'x', 'y', '\0\xfe\n').map(base64);
const lease = fc.constantFrom('1', 2, '9223372036854775807');
const seldom = fc.constantFrom(false, false, false, false, true);
const revision = fc.oneof(fc.constant(0), fc.nat(600));

const put = some(
  { key, value, lease, prev_kv: fc.boolean(), ignore_value: seldom, ignore_lease: seldom },
  'key',
);
const remove = some({ key, range_end: end, prev_kv: fc.boolean() }, 'key');
const range = some(
  {
    key,
    range_end: end,
    limit: fc.nat(3),
    keys_only: seldom,
    count_only: seldom,
    sort_order: fc.constantFrom('ASCEND', 'DESCEND', 1),
    sort_target: fc.constantFrom('KEY', 'VERSION', 'CREATE', 'MOD', 'VALUE'),
    min_mod_revision: revision,
    max_create_revision: revision,
    serializable: fc.boolean(),
  },
  'key',
  'sort_order',
);
const comparison = fc
  .tuple(
    some({ key, range_end: end, result: fc.nat(3) }, 'key'),
    fc.oneof(
      some({ target: fc.constant('VERSION'), version: fc.nat(3) }, 'target'),
      some({ target: fc.constant('CREATE'), create_revision: revision }, 'target'),
      some({ target: fc.constant('MOD'), mod_revision: revision.map(String) }, 'target'),
      some({ target: fc.constant('VALUE'), value }, 'target'),
      some({ target: fc.constant('LEASE'), lease }, 'target'),
    ),
  )
  .map(([where, what]) => ({ ...where, ...what }));
const compare = fc.array(comparison, { maxLength: 2 });

/** A transaction with others inside it, up to this depth. */
function transaction(depth: number): fc.Arbitrary<object> {
  const operations = fc
    .array(
      fc.oneof(
        fc.record({ request_put: put }),
        fc.record({ request_range: range }),
        // etcd overlooks that a range without an end contains a key that the transaction writes.
        fc.record({ request_delete_range: some({ key, range_end: key, prev_kv: seldom }, 'key') }),
        ...(depth === 0 ? [] : [fc.record({ request_txn: transaction(depth - 1) })]),
      ),
      { maxLength: 3 },
    )
    .filter((list) => !deletesAfterNestedPut(list));
  return fc.record({ compare, success: operations, failure: operations });
}

/** etcd also overlooks that a nested transaction deletes a key that an earlier one writes. */
function deletesAfterNestedPut(operations: readonly object[]): boolean {
  const nested = operations.filter((it) => 'request_txn' in it).map((it) => JSON.stringify(it));
  const first = nested.findIndex((text) => text.includes('request_put'));
  return first >= 0 && nested.slice(first + 1).some((text) => text.includes('request_delete'));
}

const call = (name: string, body: fc.Arbitrary<object>): fc.Arbitrary<Question> =>
  body.map((fields) => [name, fields]);
const question = fc.oneof(
  ...Array.from({ length: 6 }, () => call('kv/put', put)),
  ...Array.from({ length: 3 }, () => call('kv/range', range)),
  ...[0, 0, 0, 1, 1, 1, 2].map((depth) => call('kv/txn', transaction(depth))),
  call('kv/deleterange', remove),
  call('lease/grant', fc.record({ ID: lease, TTL: fc.constantFrom(600, '700') })),
  call('lease/grant', fc.record({ ID: lease, TTL: fc.constant(900) })),
  call('lease/revoke', fc.record({ ID: lease })),
  call('lease/keepalive', fc.record({ ID: lease })),
  call('lease/timetolive', fc.record({ ID: lease, keys: fc.boolean() })),
  call('lease/leases', fc.constant({})),
);

/** Without the numbers of the servers, the time that a lease has left, and the order of what has none. */
function comparable(answer: unknown): unknown {
  return JSON.parse(JSON.stringify(answer), (name, field) => {
    if (['cluster_id', 'member_id', 'raft_term'].includes(name)) return undefined;
    if (name === 'keys' || name === 'leases') return field.map(JSON.stringify).sort();
    return field?.grantedTTL === undefined ? field : { ...field, TTL: Number(field.TTL) > 500 };
  });
}

async function expectSame([name, body]: Question, at: number): Promise<void> {
  const { client } = nodes[at % nodes.length] as EtcdNode;
  const answers = await Promise.all([client.ask(name, body), etcd.ask(name, body)]);
  // A request with two faults may get either reason.
  const isMissing = answers.every(({ error }) => /(?:key|lease) not found/.test(error ?? ''));
  if (isMissing && /^(?=.*"lease":).*"ignore_\w+":true/.test(JSON.stringify(body))) return;
  // A renewal does not wait until the copy of its node has the last revision.
  const [ours, theirs] = answers.map((it) => ({ ...it, result: { ...it.result, header: 0 } }));
  expect(comparable(ours), `${at}: ${name} ${JSON.stringify(body)}`).toEqual(comparable(theirs));
}

it('answers 2000 random calls through three nodes as etcd does, and sends the same events', async () => {
  const all = { key: base64('\0'), range_end: base64('\0') };
  const wanted = [
    { ...all, prev_kv: true },
    { key: base64('/a/'), range_end: base64('/a0'), start_revision: '1', filters: [] },
    { key: base64('/b'), filters: ['NOPUT'], start_revision: 50 },
  ];
  const watches = await Promise.all(
    wanted.map((create, at) =>
      Promise.all([(nodes[at] as EtcdNode).client.watch(create), etcd.watch(create)]),
    ),
  );
  for (const [at, one] of fc.sample(question, { numRuns: 2000, seed: 81 }).entries()) {
    await expectSame(one, at);
  }
  const now = Number((await etcd.ask('kv/range', all)).header?.revision);
  const past = { ...all, start_revision: now - 50 };
  watches.push(await Promise.all([(nodes[0] as EtcdNode).client.watch(past), etcd.watch(past)]));
  for (const [ours, theirs] of watches) {
    await expect
      .poll(() => theirs.events().length > 10 && theirs.events().length - ours.events().length)
      .toBe(0);
    expect(ours.events()).toEqual(theirs.events());
  }
}, 300_000);

it('refuses and accepts unusual calls as etcd does', async () => {
  const a = base64('a');
  const reads = (length: number): readonly object[] =>
    Array(length).fill({ request_range: { key: a } });
  const write = { request_put: { key: a } };
  const questions: readonly Question[] = [
    ['auth/authenticate', { name: 'patroni', password: 'secret' }],
    ['kv/put', ''],
    ['kv/put', { key: a, value: a, retry: null, lease: null }],
    ['/v3beta/kv/put', { key: a, prevKv: true }],
    ['kv/range', { key: a, revision: 1e9 }],
    ['kv/deleterange', {}],
    ['kv/txn', {}],
    ['kv/txn', { success: [{}] }],
    ['kv/txn', { compare: Array.from({ length: 129 }, () => ({ key: a })) }],
    ['kv/txn', { success: [{ request_txn: {} }] }],
    ['kv/txn', { failure: [{ request_txn: { success: [{}] } }] }],
    ['kv/txn', { success: [{ request_txn: { success: reads(28) } }], failure: reads(100) }],
    ['kv/txn', { success: [{ request_txn: { success: reads(29) } }], failure: reads(100) }],
    ['kv/txn', { success: [{ request_txn: { success: [write], failure: [write] } }] }],
    ['kv/txn', { success: [write, { request_txn: { failure: [write] } }] }],
    ['lease/grant', '{"ID": 9007199254740993, "TTL": 600}'],
    ['kv/lease/revoke', { ID: '9007199254740993' }],
    ['lease/grant', { TTL: 9_000_000_001 }],
    ['lease/grant', { ID: 77, TTL: 1 }],
    ['kv/put', { key: a, lease: 77 }],
  ];
  for (const [at, one] of questions.entries()) await expectSame(one, at);
  await expect.poll(() => etcd.value('a'), { timeout: 20_000 }).toBeUndefined();
  await expect.poll(() => nodes[0]?.client.value('a'), { timeout: 20_000 }).toBeUndefined();
  await expectSame(['kv/range', { key: a }], 1);
}, 60_000);
