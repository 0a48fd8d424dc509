import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { coordinationFileText } from '../../../../src/features/coordination/model.ts';
import { nodeId } from '../../../../src/model/ids.ts';
import { ask } from './support/bare-connection.ts';
import { RunningService, type ServerProcess } from './support/running-service.ts';
import { TestClient } from './support/zookeeper-client.ts';

const soon = { timeout: 60_000 };
let service: RunningService;

beforeAll(async () => {
  service = await RunningService.prepare(3, { group: { id: 1, founders: [nodeId('alpha')] } });
});

afterAll(() => service.remove());

async function votersBy({ port }: ServerProcess): Promise<string | undefined> {
  return /zk_quorum_size\t(\d)/.exec(await ask(port, 'mntr'))?.[1];
}

test('a group grows to the members of its file while clients write, and shrinks with them', async () => {
  const [first, second, third] = service.servers as [ServerProcess, ServerProcess, ServerProcess];
  service.start(first);
  await service.untilServing(first);
  const client = new TestClient([first.port]);
  await client.connect();
  await client.create('/members', 'one');
  for (const server of [second, third]) service.start(server);
  await expect.poll(() => votersBy(first), soon).toBe('3');
  const late = new TestClient([third.port]);
  await late.connect();
  expect(await late.get('/members')).toBe('one');
  late.close();

  const members = first.file.members.filter(({ node }) => node !== third.node);
  for (const { path, file } of [first, second]) {
    writeFileSync(path, coordinationFileText({ ...file, members }));
  }
  await expect.poll(() => votersBy(first), soon).toBe('2');
  await client.set('/members', 'two');
  expect(client.states).toEqual(['connected']);
  client.close();
});
