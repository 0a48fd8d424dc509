import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { CoordinationFile } from '../../../../../src/features/coordination/model.ts';
import { nodeId } from '../../../../../src/model/ids.ts';
import { removeScratch } from '../../../../remove-scratch.ts';
import {
  RunningService,
  type ServerProcess,
} from '../../../coordination/process/support/running-service.ts';
import { KvClient } from './kv-client.ts';

/** A new machine with one server, and a client of it. */
async function start(
  changes: Partial<CoordinationFile> = {},
): Promise<{ readonly client: KvClient; readonly backup: () => Promise<Buffer> }> {
  const store = await RunningService.prepare(1, changes);
  const [server] = store.servers as [ServerProcess];
  const client = new KvClient([server.port]);
  onTestFinished(async () => {
    await client.service.close();
    await store.remove();
  });
  store.start(server);
  await store.untilServing(server);
  return { client, backup: () => store.backup(server) };
}

test('a restore ends the sessions of Consul, and frees their locks as every end does', async () => {
  const old = await start();
  const sessions = {
    lasting: await old.client.session(),
    timed: await old.client.session({ TTL: '1h' }),
    deleting: await old.client.session({ Behavior: 'delete' }),
    delayed: await old.client.session({ LockDelay: '60s' }),
  };
  for (const [key, id] of Object.entries(sessions)) {
    expect((await old.client.ask(`PUT /v1/kv/${key}?acquire=${id}`)).text).toBe('true');
  }
  const directory = mkdtempSync(join(tmpdir(), 'kv-restore-'));
  onTestFinished(() => removeScratch(directory));
  const snapshot = join(directory, 'old.backup.tree');
  writeFileSync(snapshot, await old.backup());

  const { client } = await start({ group: { id: 2, founders: [nodeId('alpha')], snapshot } });
  const owners = (await client.entries()).map(({ Key, Session }) => [Key, Session]);
  expect(owners).toEqual(['delayed', 'lasting', 'timed'].map((key) => [key, undefined]));
  expect((await client.ask('GET /v1/session/list')).text).toBe('[]');
  expect((await client.ask(`PUT /v1/session/renew/${sessions.timed}`)).status).toBe(404);
  const next = await client.session();
  expect((await client.ask(`PUT /v1/kv/lasting?acquire=${next}`)).text).toBe('true');
  expect((await client.ask(`PUT /v1/kv/delayed?acquire=${next}`)).text).toBe('false');
});
