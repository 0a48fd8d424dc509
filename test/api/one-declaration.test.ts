import './inspect-request.ts';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ApiRequest } from '../../src/api/requests.ts';
import { ControlClient } from '../../src/client/control-client.ts';
import { type Attempt, ControlServer } from '../../src/daemon/control-server.ts';
import { requestRows } from '../docs/request-rows.ts';
import { removeScratch } from '../remove-scratch.ts';
import { inspect } from './inspect-request.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-declared-'));
const asked: ApiRequest[] = [];
const attempts: Attempt[] = [];
const server = new ControlServer({
  socket: join(directory, 'admin'),
  group: 'none',
  sockets: [{ role: 'view', socket: join(directory, 'view'), group: 'none' }],
  audit: (attempt) => attempts.push(attempt),
  handle: (request, respond) => {
    asked.push(request);
    respond({ kind: 'done', changed: true, index: 41, plan: undefined });
  },
});
beforeAll(() => server.listen());
afterAll(async () => {
  await server.close();
  removeScratch(directory);
});

const clientOf = (role: string): ControlClient =>
  new ControlClient({ socket: join(directory, role), by: 'ann', timeoutMs: 10_000 });

describe('one declaration of a request', () => {
  test('is enough for the client, the server and the audit', async () => {
    const answer = await clientOf('admin').send(inspect, { node: 'alpha', part: 'disk' });
    expect(answer).toMatchObject({ kind: 'done', index: 41 });
    expect(asked).toEqual([{ kind: 'inspect', node: 'alpha', depth: 3, part: 'disk', by: 'ann' }]);
    expect(attempts.pop()).toMatchObject({
      role: 'admin',
      what: 'inspect the disk of alpha',
      answer: { kind: 'done' },
    });
  });

  test('refuses lower roles and wrong arguments before the node is asked', async () => {
    asked.length = 0;
    const refused = clientOf('view').send(inspect, { node: 'alpha', part: 'disk' });
    await expect(refused).rejects.toMatchObject({
      code: 'denied',
      message: 'this needs the role operate, and you have view',
    });
    expect(attempts.pop()).toMatchObject({ role: 'view', what: 'inspect the disk of alpha' });
    for (const [args, message] of [
      [{ node: 'alpha' }, 'part must be disk or memory'],
      [{ node: 'alpha', part: 'disk', depth: 10 }, 'depth must be a whole number from 1 to 9'],
      [{ node: '../x', part: 'disk' }, "'../x' cannot name a node"],
      [{ node: 'alpha', part: 'disk', more: 1 }, "unknown key 'more' in the body"],
    ] as const) {
      const attempt = clientOf('admin').send(inspect, args);
      await expect(attempt).rejects.toMatchObject({ code: 'bad-request', message });
    }
    expect(asked).toEqual([]);
  });

  test('has a row in the page about the API', () => {
    expect(requestRows([inspect])).toEqual([
      '| `POST /v1/nodes/*/inspect` | operate | `depth=3`: how closely; `part` *required*: `disk`, `memory` | `done`: it has begun |',
    ]);
  });
});
