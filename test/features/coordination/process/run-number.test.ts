import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { noteRun } from '../../../../src/features/coordination/process/server.ts';
import { RunningService, type ServerProcess } from './support/running-service.ts';
import { TestClient } from './support/zookeeper-client.ts';

test('a server that has lost its run number takes writes, although its clock was ahead before', async () => {
  const service = await RunningService.prepare(1);
  onTestFinished(() => service.remove());
  const [server] = service.servers as [ServerProcess];
  const startAndCreate = async (path: string): Promise<void> => {
    service.start(server);
    await service.untilServing(server);
    const client = new TestClient([server.port]);
    await client.connect();
    await client.create(path, 'written');
    expect(await client.get(path)).toBe('written');
    client.close();
    await service.end(server, 'SIGTERM');
  };
  noteRun(server.file.dataDirectory, Date.UTC(2200, 0));
  await startAndCreate('/before');
  rmSync(join(server.file.dataDirectory, 'run'));
  service.start(server);
  expect(await service.ended(server)).toBe(75);
  await startAndCreate('/after');
}, 60_000);
