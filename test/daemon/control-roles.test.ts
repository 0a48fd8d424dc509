import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import { routes } from '../../src/api/router.ts';
import type { ClusterError } from '../../src/client/cluster-error.ts';
import { ControlClient } from '../../src/client/control-client.ts';
import { type Attempt, ControlServer } from '../../src/daemon/control-server.ts';
import { nodeId } from '../../src/model/ids.ts';
import { isOperatingChange } from '../../src/model/operating-change.ts';
import { type AccessRole, accessRoles, socketNameOf } from '../../src/model/security/access.ts';
import { configOf } from '../cli/support/status-fixture.ts';
import { removeScratch } from '../remove-scratch.ts';

const text = `# the old password was hunter2
cluster: demo
nodes: { alpha: {} }
resources:
  db: { agent: "ocf:heartbeat:pgsql", with: { rep_password: s3cret, pgport: "5432" } }
  shop: { agent: "ocf:heartbeat:mariadb", with: { test_passwd: "secret://shop" } }
`;

let directory: string;
let server: ControlServer;
let asked: ApiRequest[];
let attempts: Attempt[];

const pathOf = (role: AccessRole): string => join(directory, socketNameOf(role));

function clientOf(role: AccessRole, by = 'mallory'): ControlClient {
  return new ControlClient({ socket: pathOf(role), by, command: 'x y', timeoutMs: 10_000 });
}

function answerTo(request: ApiRequest): ApiResponse {
  const config = configOf(text);
  if (request.kind === 'config')
    return { kind: 'config', isCurrent: true, version: 7, config, source: text };
  return { kind: 'done', changed: true, index: 41, plan: undefined };
}

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-roles-'));
  asked = [];
  attempts = [];
  const lesser = accessRoles.filter((role) => role !== 'admin');
  server = new ControlServer({
    socket: pathOf('admin'),
    group: 'none',
    self: 'alpha',
    sockets: lesser.map((role) => ({ role, socket: pathOf(role), group: 'none' })),
    present: () => ({ version: 7, config: configOf(text), level: 16 }),
    audit: (attempt) => attempts.push(attempt),
    handle: (request, respond) => {
      asked.push(request);
      respond(answerTo(request));
    },
  });
  await server.listen();
});

afterEach(async () => {
  await server.close();
  removeScratch(directory);
});

const codeOf = (attempt: Promise<unknown>): Promise<string> =>
  attempt.then(
    () => 'done',
    (error: ClusterError) => error.code,
  );

const configure = (role: AccessRole, changed: string, dryRun = false): Promise<string> =>
  codeOf(clientOf(role).configure({ text: changed, ifVersion: 7, what: 'x', dryRun }));

describe('the roles of the control sockets', () => {
  test('programs register only on their own node, whose loopback their checks reach', async () => {
    const register = (role: AccessRole, node: string): Promise<string> =>
      codeOf(clientOf(role).changeSection('services', 'register', { node, id: 'x', service: 'x' }));
    expect(await register('register', 'beta')).toBe('denied');
    expect(asked).toEqual([]);
    expect(await register('register', 'alpha')).toBe('done');
    expect(await register('operate', 'beta')).toBe('done');
  });

  test('every route is refused to each role below its own, before anything is asked', async () => {
    const http = process.getBuiltinModule('node:http');
    const statusOf = (socketPath: string, method: string, path: string): Promise<number> =>
      new Promise((resolve, reject) => {
        const call = http.request({ socketPath, method, path, agent: false }, (response) => {
          response.resume();
          resolve(response.statusCode ?? 0);
        });
        call.on('error', reject);
        call.end();
      });
    for (const { method, path, role } of routes) {
      const url = path.replaceAll('*', 'x');
      for (const lesser of accessRoles.slice(0, accessRoles.indexOf(role))) {
        expect(await statusOf(pathOf(lesser), method, url), `${lesser}: ${method} ${path}`).toBe(
          403,
        );
      }
    }
    expect(asked).toEqual([]);
  });

  test('a refusal says what is needed and how to get it, and is told to the audit', async () => {
    const refused = await clientOf('view')
      .ask('move', { resource: 'db', to: 'alpha' })
      .catch((error: ClusterError) => error);
    expect(refused).toMatchObject({
      code: 'denied',
      message: 'this needs the role operate, and you have view',
      hint: expect.stringContaining('usermod -aG holdfast-operate'),
    });
    expect(attempts).toMatchObject([
      { role: 'view', what: 'move db to alpha', command: 'x y', answer: { code: 'denied' } },
    ]);
  });

  test('who may operate turns switches and changes nothing else, nor tries it', async () => {
    const standby = text.replace('alpha: {}', 'alpha: { standby: true }');
    expect(await configure('operate', standby)).toBe('done');
    const stopped = text.replace('pgsql",', 'pgsql", stopped: true,');
    expect(await configure('operate', stopped)).toBe('done');
    const other = text.replace('5432', '1; touch /tmp/x');
    expect(await configure('operate', other)).toBe('denied');
    expect(await configure('operate', other, true)).toBe('denied');
    expect(await configure('view', standby, true)).toBe('denied');
    expect(await configure('configure', other)).toBe('done');
    expect(asked.filter(({ kind }) => kind === 'configure')).toHaveLength(3);
  });

  test('who may operate turns switches also where fence devices say themselves what they switch', () => {
    const asked = `${text}fencing: { devices: { pdu: { agent: fence_apc, nodes: ask } } }\n`;
    const before = configOf(asked);
    const [device] = before.fencing?.devices ?? [];
    if (before.fencing === undefined || device === undefined) throw new Error('no device');
    const targets = [{ node: nodeId('alpha'), plug: '1' }];
    const present = {
      ...before,
      fencing: { ...before.fencing, devices: [{ ...device, targets }] },
    };
    const standby = configOf(asked.replace('alpha: {}', 'alpha: { standby: true }'));
    expect(isOperatingChange(present, standby)).toBe(true);
  });

  test('who asks again and again without hearing an answer is cut off', async () => {
    const net = process.getBuiltinModule('node:net');
    const socket = net.connect(pathOf('view'));
    const closed = new Promise((resolve) => socket.on('close', resolve));
    socket.on('error', () => {});
    socket.write('GET /v1/events?after=9&wait=60000 HTTP/1.1\r\nhost: x\r\n\r\n'.repeat(100));
    await closed;
    expect(asked.length).toBeLessThanOrEqual(8);
  });

  test('who is gone before its turn changes nothing under a name of its own choice', async () => {
    const net = process.getBuiltinModule('node:net');
    const socket = net.connect(pathOf('operate'));
    const call =
      'POST /v1/cleanup HTTP/1.1\r\nhost: x\r\nholdfast-by: alice\r\ncontent-length: 2\r\n\r\n{}';
    socket.end(call.repeat(3));
    await new Promise((resolve) => socket.on('close', resolve).resume());
    await clientOf('operate').ask('cleanup', {});
    expect(JSON.stringify(asked)).not.toContain('alice');
  });

  test('who may only look sees neither secrets nor comments', async () => {
    const seen = JSON.stringify(await clientOf('view').config());
    expect(seen).toContain('5432');
    expect(seen).not.toMatch(/s3cret|hunter2/);
    expect(JSON.stringify(await clientOf('operate').config())).toMatch(
      /s3cret.*hunter2|hunter2.*s3cret/,
    );
  });

  test('only administrators trace a resource that uses a stored secret', async () => {
    const debug = (role: AccessRole, resource: string, trace: boolean): Promise<string> =>
      codeOf(clientOf(role).ask('debug', { resource, action: 'monitor', trace }));
    expect(await debug('operate', 'shop', true)).toBe('denied');
    expect(await debug('configure', 'shop', true)).toBe('denied');
    expect(asked).toEqual([]);
    await debug('admin', 'shop', true);
    await debug('operate', 'shop', false);
    await debug('operate', 'db', true);
    expect(asked).toHaveLength(3);
  });

  test('others than administrators act under the name that the kernel knows', async () => {
    await clientOf('operate').ask('restart', { resource: 'db' });
    await clientOf('admin').ask('restart', { resource: 'db' });
    const [first, second] = asked;
    const self = process.getuid?.() === 0 ? 'root' : expect.not.stringMatching('mallory');
    expect(first).toMatchObject({ kind: 'restart', by: self });
    expect(second).toMatchObject({ kind: 'restart', by: 'mallory' });
    expect(attempts[0]?.caller).toMatchObject({ uid: process.getuid?.() });
  });

  test('a crowd of those who look leaves the administrator at least half of the time', async () => {
    const busyMs = 20;
    let busy = 0;
    const slow = new ControlServer({
      socket: join(directory, 'a'),
      group: 'none',
      sockets: [{ role: 'view', socket: join(directory, 'v'), group: 'none' }],
      handle: (request, respond) => {
        const end = performance.now() + busyMs;
        while (request.kind === 'agents' && performance.now() < end) busy += 1;
        respond({ kind: 'agents', agents: [] });
      },
    });
    await slow.listen();
    const looker = new ControlClient({ socket: join(directory, 'v'), by: 'x', timeoutMs: 60_000 });
    const crowd = Promise.all(Array.from({ length: 40 }, () => looker.ask('agents', {})));
    let turns = 0;
    let isOver = false;
    const turn = (): void => {
      turns += 1;
      if (!isOver) setImmediate(turn);
    };
    turn();
    await crowd;
    isOver = true;
    expect(busy).toBeGreaterThan(0);
    // Between any two of them the event loop went round: the heart's question would have been answered.
    expect(turns).toBeGreaterThan(80);
    await slow.close();
  });
});

test('only an administrator may name the files of a resource', async () => {
  const named = `${text}  web: { agent: "systemd:nginx", files: { paths: [/etc/nginx] } }\n`;
  const tested = named.replace('paths: [/etc/nginx]', 'test: nginx -t');
  const codes = [
    configure('configure', named),
    configure('configure', tested),
    configure('admin', named),
  ];
  expect(await Promise.all(codes)).toEqual(['denied', 'done', 'done']);
});
