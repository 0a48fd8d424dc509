import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { code, op } from '../../../../src/features/coordination/tree/operations.ts';
import {
  connectFrame,
  framesOf,
  readAnswer,
  readRecord,
  requestFrame,
  setDataRecord,
} from '../../../sim/coordination/client-codec.ts';
import { ask, BareConnection } from './support/bare-connection.ts';
import { RunningService, type ServerProcess } from './support/running-service.ts';
import { TestClient } from './support/zookeeper-client.ts';

/** Bounds what hangs. */
const soon = { timeout: 60_000 };
let service: RunningService;

beforeAll(async () => {
  service = await RunningService.prepare(3, { readOnly: true });
  service.startAll();
  for (const server of service.servers) {
    await service.untilServing(server);
  }
});

afterAll(() => service.remove());

async function modeOf({ port }: ServerProcess): Promise<string | undefined> {
  return /Mode: (\w+)/.exec(await ask(port, 'srvr').catch(() => ''))?.[1];
}

async function withMode(mode: string): Promise<ServerProcess> {
  for (const server of service.servers) if ((await modeOf(server)) === mode) return server;
  throw new Error(`no ${mode}`);
}

describe('three servers', () => {
  test('go on when the leader is killed, without a lost connection at the others', async () => {
    const leader = await withMode('leader');
    const follower = await withMode('follower');
    const client = new TestClient([follower.port]);
    await client.connect();
    await client.create('/counter', '0');
    const versions: number[] = [];
    let isWriting = true;
    const writing = (async (): Promise<void> => {
      while (isWriting)
        versions.push((await client.set('/counter', String(versions.length))).version);
    })();
    await expect.poll(() => versions.length, soon).toBeGreaterThan(20);
    await service.end(leader, 'SIGKILL');
    const atKill = versions.length;
    await expect.poll(() => versions.length, soon).toBeGreaterThan(atKill + 20);
    isWriting = false;
    await writing;
    // Each write was done once, and has its answer.
    expect(versions).toEqual(versions.map((_, at) => at + 1));
    expect(client.states).toEqual(['connected']);
    client.close();
    service.start(leader);
    await expect.poll(() => modeOf(leader), soon).toBe('follower');
  });

  test('keep the session of a client that moves between them', async () => {
    const [first, second] = service.servers as [ServerProcess, ServerProcess, ServerProcess];
    const client = new TestClient([first.port, second.port]);
    await client.connect();
    await client.create('/moving', 'x');
    const session = client.raw.getSessionId().toString('hex');
    for (const server of [first, second]) {
      await service.end(server, 'SIGTERM');
      await expect.poll(() => client.get('/moving').catch(() => undefined), soon).toBe('x');
      service.start(server);
      await expect.poll(() => modeOf(server), soon).toMatch(/leader|follower/);
    }
    expect(client.raw.getSessionId().toString('hex')).toBe(session);
    expect(client.states).not.toContain('expired');
    client.close();
  });
});

test('in read-only mode, a server without a majority answers reads until there is one', async () => {
  const [first, second, third] = service.servers as [ServerProcess, ServerProcess, ServerProcess];
  const writer = new TestClient([first.port]);
  await writer.connect();
  await writer.create('/kept', 'data');
  writer.close();
  expect(await ask(first.port, 'isro')).toBe('rw');
  await Promise.all([second, third].map((server) => service.end(server, 'SIGKILL')));
  await expect.poll(() => ask(first.port, 'isro'), soon).toBe('ro');
  expect(await ask(first.port, 'srvr')).toContain('Mode: read-only\n');

  const reader = new BareConnection(first.port);
  reader.sendFrame(connectFrame(0, 5000, 0, '\0'.repeat(16), true));
  reader.sendFrame(requestFrame(1, op.getData, readRecord('/kept', false)));
  reader.sendFrame(requestFrame(2, op.setData, setDataRecord('/kept', 'x', -1)));
  const connected = 41;
  const read = 20 + 8 + 68;
  const refused = 20;
  await expect.poll(() => reader.received.length, soon).toBe(connected + read + refused);
  service.start(second);
  const answers = framesOf(await reader.untilClosed())
    .slice(1)
    .map(readAnswer);
  expect(answers.map(({ xid, error }) => [xid, error])).toEqual([
    [1, 0],
    [2, code.readOnly],
  ]);
  expect(answers[0]?.record.data()).toBe('data');
  await expect.poll(() => ask(first.port, 'isro'), soon).toBe('rw');
});
