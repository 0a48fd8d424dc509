import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { exchange } from '../../../../../src/client/exchange.ts';
import { TreeClient } from '../../../../../src/features/coordination/client/tree-client.ts';
import { TreeConnection } from '../../../../../src/features/coordination/client/tree-connection.ts';
import { discoverySettings } from '../../../../../src/features/services/config/discovery-settings.ts';
import {
  discoveryFileText,
  localSocket,
} from '../../../../../src/features/services/model/discovery.ts';
import { alivePath } from '../../../../../src/features/services/process/kv/key-state.ts';
import { nodeId } from '../../../../../src/model/ids.ts';
import { removeScratch } from '../../../../remove-scratch.ts';
import {
  RunningService,
  type ServerProcess,
} from '../../../coordination/process/support/running-service.ts';

const program = join(import.meta.dirname, '../../../../../src/features/services/process/main.ts');
/** Bounds what hangs. */
const soon = { timeout: 60_000 };

let store: RunningService;
let server: ServerProcess;
let directory: string;
const processes: ChildProcess[] = [];

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'two-processes-'));
  store = await RunningService.prepare(1);
  [server] = store.servers as [ServerProcess];
  store.start(server);
  await store.untilServing(server);
});

afterAll(async () => {
  for (const child of processes) child.kill('SIGKILL');
  await store?.remove();
  removeScratch(directory);
});

/** The discovery service of a node whose agent does not run. The ports are those of no other process. */
function start(name: string, port: number): ChildProcess {
  const ownDirectory = join(directory, name);
  const path = `${ownDirectory}.json`;
  const file = {
    clusterId: 'test',
    node: nodeId(name),
    listen: [],
    httpPort: port,
    dnsPort: port,
    domain: discoverySettings.domain.default,
    tokens: [],
    page: false,
    coordinationPort: server.port,
    runDirectory: join(directory, 'none'),
    ownDirectory,
  };
  writeFileSync(path, discoveryFileText(file));
  const child = spawn(process.execPath, [program, path], { stdio: 'ignore' });
  processes.push(child);
  return child;
}

async function ask(name: string, method: string, path: string, body = ''): Promise<string> {
  const socket = localSocket(join(directory, name));
  return await exchange({ socket, method, path, body, timeoutMs: 20_000 });
}

async function sessionOn(name: string, settings: object): Promise<string> {
  const answer = await ask(name, 'PUT', '/v1/session/create', JSON.stringify(settings));
  return (JSON.parse(answer) as { readonly ID: string }).ID;
}

test('a lock outlasts the process that served its session, and not the session', async () => {
  const first = start('alpha', 18_500);
  start('bravo', 18_501);
  for (const name of ['alpha', 'bravo']) {
    const answers = (): Promise<string> => ask(name, 'GET', '/v1/kv/?keys').catch(String);
    await expect.poll(answers, soon).toBe('[]');
  }
  const lost = await sessionOn('alpha', { TTL: '10s', LockDelay: 0 });
  const next = await sessionOn('bravo', { LockDelay: 0 });
  const lock = (name: string, session: string): Promise<string> =>
    ask(name, 'PUT', `/v1/kv/lock?acquire=${session}`);
  expect(await lock('alpha', lost)).toBe('true');
  first.kill('SIGKILL');
  expect(await lock('bravo', next)).toBe('false');
  expect(await ask('bravo', 'PUT', `/v1/session/renew/${lost}`)).toContain(lost);
  // As the coordination service does it after the time to live.
  const tree = new TreeClient(await TreeConnection.open({ host: '127.0.0.1', port: server.port }));
  await tree.delete(alivePath(lost));
  await tree.connection.close();
  expect(await lock('bravo', next)).toBe('true');
});
