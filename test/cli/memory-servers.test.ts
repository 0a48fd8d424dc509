import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { serverSettings } from '../../src/features/volumes/host/server-settings.ts';
import { ServedCluster } from './support/served-cluster.ts';

test('a Redis that does not sync each write is not replicated, unless its data is disposable', async () => {
  const served = await ServedCluster.start();
  onTestFinished(() => served.stop());
  const [main, local] = ['redis.conf', 'local.conf'].map((it) => join(served.directory, it));
  const command = `redis-server ${main}`;
  const usual = served.volumeCheck;
  async function configure(lines: string) {
    writeFileSync(main, `dir "/srv/redis"\nappendonly no\ninclude ${served.directory}/loc*.conf\n`);
    writeFileSync(local, `requirepass hush\n${lines}`);
    const settings = await serverSettings({ resource: 'queue', name: 'redis', command });
    expect(JSON.stringify(settings)).not.toContain('hush');
    served.volumeCheck = (node, wish) => {
      const response = usual(node, wish);
      const facts = { ...response.answer.facts, servers: wish.servers?.map(() => settings) };
      return { ...response, answer: { ...response.answer, facts } };
    };
  }
  const set = (...words: string[]) => served.run('resource', 'set', 'queue', ...words);
  const file = join(served.directory, 'queue.yaml');
  writeFileSync(
    file,
    `cluster: simulated\nresources: { queue: { agent: process, with: { command: ${command} } } }`,
  );
  expect((await served.run('apply', file, '--yes')).error).toBe('');
  await configure('appendonly yes');
  const refusal = { exitCode: 107, error: expect.stringContaining('`appendfsync everysec`') };
  expect(await set('replicate=/srv/redis')).toMatchObject(refusal);
  expect((await set('replicate=/srv/redis', 'data=disposable')).error).toBe('');
  expect(await set('data=')).toMatchObject(refusal);
  await configure('appendonly yes\nappendfsync always');
  expect((await set('data=')).error).toBe('');
});
