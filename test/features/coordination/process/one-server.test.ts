import { rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import zookeeper from 'node-zookeeper-client';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  type CoordinationClients,
  coordinationFileText,
} from '../../../../src/features/coordination/model.ts';
import { coordinationHealth } from '../../../../src/features/coordination/port/coordination-health.ts';
import { code, op } from '../../../../src/features/coordination/tree/operations.ts';
import { statusCodeOf } from '../../../http-status.ts';
import {
  connectFrame,
  createRecord,
  framesOf,
  readAnswer,
  requestFrame,
} from '../../../sim/coordination/client-codec.ts';
import { ask, BareConnection } from './support/bare-connection.ts';
import { RunningService, type ServerProcess } from './support/running-service.ts';
import { TestClient } from './support/zookeeper-client.ts';

/** Bounds what hangs. */
const soon = { timeout: 60_000 };
let service: RunningService;
let server: ServerProcess;

beforeAll(async () => {
  service = await RunningService.prepare(1);
  [server] = service.servers as [ServerProcess];
  service.start(server);
  await service.untilServing(server);
});

afterAll(() => service.remove());

async function client(): Promise<TestClient> {
  const made = new TestClient([server.port]);
  await made.connect();
  return made;
}

describe('a client', () => {
  test('writes, reads, and gets the events of its watches', async () => {
    const writer = await client();
    const reader = await client();
    await writer.create('/app', 'one');
    const changed = new Promise<string>((resolve) => {
      void reader
        .get('/app', (event) => resolve(event.getPath()))
        .then((data) => {
          expect(data).toBe('one');
          void writer.set('/app', 'two');
        });
    });
    expect(await changed).toBe('/app');
    expect(await reader.get('/app')).toBe('two');
    writer.close();
    reader.close();
  });

  test('loses its ephemeral nodes with its session', async () => {
    const owner = await client();
    const other = await client();
    await other.create('/members', '');
    await owner.create('/members/one', '', zookeeper.CreateMode.EPHEMERAL);
    expect(await other.children('/members')).toEqual(['one']);
    owner.close();
    await expect.poll(() => other.children('/members'), soon).toEqual([]);
    other.close();
  });

  test('keeps its session and data when the server ends and starts again', async () => {
    const kept = await client();
    await kept.create('/kept', 'data', zookeeper.CreateMode.EPHEMERAL);
    expect(await service.end(server, 'SIGTERM')).toBe(0);
    service.start(server);
    await expect.poll(() => kept.get('/kept').catch(() => undefined), soon).toBe('data');
    expect(kept.states).toEqual(['connected', 'disconnected', 'connected']);
    kept.close();
  });
});

describe('monitoring', () => {
  test('gets the four-letter words in the form that tools parse', async () => {
    const visitor = await client();
    expect(await ask(server.port, 'ruok')).toBe('imok');
    expect(await ask(server.port, 'isro\n')).toBe('rw');
    expect(await ask(server.port, 'srvr')).toMatch(
      /^Zookeeper version: 3\.9\.\S+ .*\nLatency min\/avg\/max: \d+\/[\d.]+\/\d+\nReceived: \d+\nSent: \d+\nConnections: \d+\nOutstanding: \d+\nZxid: 0x[0-9a-f]+\nMode: standalone\nNode count: \d+\n$/,
    );
    expect(await ask(server.port, 'stat')).toMatch(
      /\nClients:\n(?: \/127\.0\.0\.1:\d+\[\d\]\(queued=\d+,recved=\d+,sent=\d+\)\n)+\nLatency/,
    );
    const monitored = (await ask(server.port, 'mntr')).trimEnd().split('\n');
    for (const line of monitored) expect(line).toMatch(/^zk_\w+\t.+$/);
    expect(monitored).toContain('zk_server_state\tstandalone');
    expect(await ask(server.port, 'envi')).toMatch(/^Environment:\nzookeeper\.version=3\.9/);
    expect(await ask(server.port, 'conf')).toMatch(/^clientPort=\d+\n/);
    visitor.close();
  });

  test('gets the same as JSON', async () => {
    const url = `http://127.0.0.1:${server.adminPort}/commands`;
    const answer = await fetch(`${url}/monitor`);
    expect(await answer.json()).toMatchObject({
      server_state: 'standalone',
      command: 'monitor',
      error: null,
    });
    expect((await fetch(`${url}/nothing`)).status).toBe(404);
    expect(await statusCodeOf(`${url}/monitor`, { host: 'foreign.example' })).toBe(403);
  });

  test('is answered under the names of the domain, and with legacy-http under every name', async () => {
    const { file, path, adminPort } = server;
    const ask = (host: string) => (): Promise<unknown> =>
      statusCodeOf(`http://127.0.0.1:${adminPort}/commands/ruok`, { host });
    const follow = (more: Partial<CoordinationClients>): void =>
      writeFileSync(path, coordinationFileText({ ...file, clients: { ...file.clients, ...more } }));
    follow({ domain: 'consul' });
    await expect.poll(ask('alpha.node.consul')).toBe(200);
    follow({ domain: 'consul', legacyHttp: true });
    await expect.poll(ask('alpha.example.org')).toBe(200);
    expect(await ask('alpha.node.consul')()).toBe(200);
    expect((await coordinationHealth(file.adminSocket)).legacyHosts).toEqual(['alpha.example.org']);
    follow({});
    await expect.poll(ask('alpha.example.org')).toBe(403);
  });
});

describe('bad input harms only its own client', () => {
  test('a browser', async () => {
    const browser = new BareConnection(server.port);
    browser.send('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n');
    expect(await browser.untilClosed()).toHaveLength(0);
    expect(server.lines.at(-1)).toContain('does not speak the protocol of ZooKeeper');
  });

  test('a request that is too large', async () => {
    const sender = new BareConnection(server.port);
    sender.sendFrame(connectFrame(0, 5000, 0, '\0'.repeat(16)));
    await expect.poll(() => sender.received.length, soon).toBe(41);
    const large = requestFrame(7, op.create, createRecord('/large', 'x'.repeat(2 << 20), 0));
    const small = requestFrame(8, op.create, createRecord('/small', 'x', 0));
    sender.sendFrame(large);
    sender.sendFrame(small);
    await expect.poll(() => sender.received.length, soon).toBe(41 + 20 + 20 + 10);
    const answers = framesOf(sender.received).slice(1).map(readAnswer);
    expect(answers.map(({ xid, error }) => [xid, error])).toEqual([
      [7, code.unreadable],
      [8, 0],
    ]);
    expect(server.lines.at(-1)).toContain(`refused a request of ${large.length} bytes for /large`);
    sender.close();
  });

  test('a first request that is larger than one for a session is not kept', async () => {
    const sender = new BareConnection(server.port);
    sender.sendFrame(
      Buffer.concat([connectFrame(0, 5000, 0, '\0'.repeat(16)), Buffer.alloc(500_000)]),
    );
    expect(await sender.untilClosed()).toHaveLength(0);
  });

  test('a client that tries one password after the other is sent away', async () => {
    const sender = new BareConnection(server.port);
    sender.sendFrame(connectFrame(0, 5000, 0, '\0'.repeat(16)));
    await expect.poll(() => sender.received.length, soon).toBe(41);
    for (let i = 0; i <= 32; i += 1) {
      const attempt = requestFrame(-4, op.auth, (out) => {
        out.int(0);
        out.data('digest');
        out.data(`super:guess-${i}`);
      });
      sender.sendFrame(attempt);
    }
    const errors = framesOf(await sender.untilClosed())
      .slice(1)
      .map((it) => readAnswer(it).error);
    expect(errors.at(-1)).toBe(code.authenticationFailed);
    expect(errors.length).toBeLessThanOrEqual(33);
  });

  test('requests and answers above half of the limit are reported once', async () => {
    const sender = await client();
    await sender.create('/half', 'x'.repeat(600_000));
    await sender.set('/half', 'y'.repeat(600_000));
    for (let count = 0; count < 2; count += 1) await sender.get('/half');
    const reported = (): readonly string[] => server.lines.filter((line) => line.includes('/half'));
    await expect
      .poll(reported, soon)
      .toEqual([
        expect.stringMatching(/sent a request of 600\d\d\d bytes for \/half: more than half/),
        expect.stringMatching(/got an answer of 600\d\d\d bytes for \/half: clients refuse/),
      ]);
    sender.close();
  });

  test('half a frame, and a client that goes away behind it', async () => {
    const sender = new BareConnection(server.port);
    sender.sendFrame(connectFrame(0, 5000, 0, '\0'.repeat(16)));
    await expect.poll(() => sender.received.length, soon).toBe(41);
    sender.send(Buffer.from([0, 0, 0, 100, 0, 0, 0, 1]));
    sender.close();
    expect(await ask(server.port, 'ruok')).toBe('imok');
  });
});

test('a backup of the running server begins another group, in which old sessions are over', async () => {
  const owner = await client();
  await owner.create('/saved', 'data');
  await owner.create('/saved/session', '', zookeeper.CreateMode.EPHEMERAL);
  const snapshot = join(dirname(server.path), 'backup');
  writeFileSync(snapshot, await service.backup(server));
  const founders = [server.node];
  const next = await RunningService.prepare(1, { group: { id: 2, founders, snapshot } });
  try {
    const [restored] = next.servers as [ServerProcess];
    next.start(restored);
    await next.untilServing(restored);
    const visitor = new TestClient([restored.port]);
    await visitor.connect();
    expect(await visitor.get('/saved')).toBe('data');
    expect(await visitor.children('/saved')).toEqual([]);
    const zxid = /Zxid: (\S+)/.exec(await ask(restored.port, 'srvr'))?.[1];
    expect(Number(zxid)).toBeGreaterThan(2 ** 40);
    visitor.close();
  } finally {
    await next.remove();
    owner.close();
  }
});

test('the process ends when its file is removed', async () => {
  const ended = service.ended(server);
  rmSync(server.path);
  expect(await ended).toBe(0);
});
