import { afterAll, beforeAll, expect, test } from 'vitest';
import { TreeClient } from '../../../../src/features/coordination/client/tree-client.ts';
import { TreeConnection } from '../../../../src/features/coordination/client/tree-connection.ts';
import {
  type SeenNodes,
  type TreeChange,
  watchTree,
} from '../../../../src/features/coordination/client/tree-watch.ts';
import { RunningService, type ServerProcess } from '../process/support/running-service.ts';

let service: RunningService;
let server: ServerProcess;
let writer: TreeClient;

beforeAll(async () => {
  service = await RunningService.prepare(1);
  [server] = service.servers as [ServerProcess];
  service.start(server);
  await service.untilServing(server);
  writer = await connect();
});

afterAll(async () => {
  await writer?.connection.close();
  await service?.remove();
});

async function connect(): Promise<TreeClient> {
  return new TreeClient(await TreeConnection.open({ host: '127.0.0.1', port: server.port }));
}

/** The next changes as `PATH KIND`, in the order in which they come. */
async function next(changes: AsyncGenerator<TreeChange>, count: number): Promise<string[]> {
  const texts: string[] = [];
  while (texts.length < count) {
    const { value } = (await changes.next()) as { readonly value: TreeChange };
    texts.push(`${value.path} ${value.kind} ${value.data?.toString() ?? ''}`.trim());
  }
  return texts;
}

test('a recursive watch reports each node below, also one that changed without a connection', async () => {
  await writer.create('/app', undefined);
  await writer.create('/app/old', Buffer.from('1'));
  const seen: SeenNodes = new Map();
  const first = await connect();
  const changes = watchTree(first, '/app', seen);
  expect(await next(changes, 1)).toEqual(['/app present']);
  await writer.create('/app/new', Buffer.from('a'));
  await writer.create('/app/new/deep', Buffer.from('b'));
  await writer.set('/app/old', Buffer.from('2'));
  expect(await next(changes, 3)).toEqual([
    '/app/new created a',
    '/app/new/deep created b',
    '/app/old changed 2',
  ]);
  await first.connection.close();
  await writer.delete('/app/old');
  await writer.set('/app/new/deep', Buffer.from('c'));
  await writer.create('/app/later', undefined);
  const second = await connect();
  const missed = await next(watchTree(second, '/app', seen), 3);
  expect(missed.toSorted()).toEqual([
    '/app/later created',
    '/app/new/deep changed c',
    '/app/old deleted',
  ]);
  await second.connection.close();
});

test('a recursive watch waits for a node that does not exist', async () => {
  const client = await connect();
  const changes = watchTree(client, '/later', new Map());
  expect(await next(changes, 1)).toEqual(['/later missing']);
  await writer.create('/later', Buffer.from('x'));
  expect(await next(changes, 1)).toEqual(['/later created x']);
  await writer.delete('/later');
  expect(await next(changes, 1)).toEqual(['/later deleted']);
  await client.connection.close();
});

test('nodes that the client may not read are left out', async () => {
  const owner = await connect();
  await owner.authenticate('ann:secret');
  await owner.create('/mixed', undefined);
  const own = [{ rights: 31, scheme: 'auth', id: '' }];
  await owner.create('/mixed/secret', Buffer.from('x'), 0, own);
  const client = await connect();
  const changes = watchTree(client, '/mixed', new Map());
  expect(await next(changes, 1)).toEqual(['/mixed present']);
  await owner.set('/mixed/secret', Buffer.from('y'));
  await owner.create('/mixed/open', undefined);
  expect(await next(changes, 1)).toEqual(['/mixed/open created']);
  await client.connection.close();
  await owner.connection.close();
});
