import './with-counter.ts';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ControlClient } from '../../src/client/control-client.ts';
import { metricsText } from '../../src/screen/metrics-text.ts';
import { ServedCluster } from '../cli/support/served-cluster.ts';

let served: ServedCluster;
beforeAll(async () => {
  served = await ServedCluster.start();
  const file = join(served.directory, 'site.yaml');
  writeFileSync(file, 'cluster: simulated\nresources: { db: { agent: "systemd:db" } }\n');
  expect(await served.run('apply', '--yes', '-f', file)).toMatchObject({ error: '', exitCode: 0 });
});
afterAll(() => served.stop());

const clientOf = (socket: string): ControlClient =>
  new ControlClient({ socket, by: 'ann', timeoutMs: 10_000 });

describe('a section of one folder and one entry', () => {
  test('has its commands, on every node', async () => {
    expect(await served.run('counter', 'add', '3')).toMatchObject({ out: 'added 3\n', error: '' });
    expect((await served.run('counter', 'show')).out).toBe('3\n');
    const other = clientOf(served.socket(2));
    expect((await other.readSection('counter', 'sum')).value).toMatchObject({ sum: 3 });
    expect((await served.run('help', 'counter')).out).toContain('Add to the counter.');
  });

  test('refuses bad input and roles that may not change it', async () => {
    expect(await served.run('counter', 'add', 'x')).toMatchObject({
      error: expect.stringContaining('amount must be a whole number'),
      exitCode: 64,
    });
    const viewer = clientOf(served.viewSocket());
    await expect(viewer.changeSection('counter', 'add', { amount: 1 })).rejects.toMatchObject({
      code: 'denied',
    });
    await expect(viewer.readSection('counter', 'nothing')).rejects.toMatchObject({
      code: 'not-found',
    });
  });

  test('answers a client that waits when the section has changed', async () => {
    const client = clientOf(served.socket(0));
    const before = await client.readSection('counter', 'sum');
    const same = await client.readSection('counter', 'sum', {}, { after: before.version });
    expect(same).toEqual({ kind: 'section', version: before.version });
    const next = client.readSection(
      'counter',
      'sum',
      {},
      { after: before.version, waitMs: 30_000 },
    );
    const writer = clientOf(served.socket(1));
    const { index } = await writer.changeSection('counter', 'add', { amount: 4 });
    expect(await next).toMatchObject({ version: index, value: { sum: 7 } });
  });

  test('reports its metrics', () => {
    expect(metricsText(served.status)).toContain('holdfast_counter_sum 7\n');
  });

  test('is in a backup, and is what the backup says after it is restored', async () => {
    const file = join(served.directory, 'all.backup');
    expect((await served.run('backup', 'create', file)).error).toBe('');
    expect((await served.run('backup', 'show', file)).out).toContain('counter: 2 items');
    await served.run('counter', 'add', '100');
    const restored = await served.run('backup', 'restore', file, '--yes');
    expect(restored).toMatchObject({ error: '', exitCode: 0 });
    expect(restored.out).toContain('restores section counter');
    expect((await served.run('counter', 'show')).out).toBe('7\n');
    expect((await served.run('backup', 'restore', file, '--yes')).out).not.toContain('restores');
  });

  test('takes no items that are not its own', async () => {
    const client = clientOf(served.socket(0));
    await expect(
      client.ask('restore-section', { section: 'counter', items: [{ no: 'item' }], isFirst: true }),
    ).rejects.toMatchObject({
      code: 'bad-request',
    });
    expect((await served.run('counter', 'show')).out).toBe('7\n');
  });

  test('is not in the saved state, from which kept decisions are made too: it may hold secrets', async () => {
    const client = clientOf(served.socket(0));
    await client.changeSection('counter', 'add', { amount: 1, secret: 'hunter2' });
    expect(JSON.stringify(await client.state())).not.toMatch(/hunter2|counter/);
  });

  test('rests when its leader has not heard of it for its time', async () => {
    const client = clientOf(served.socket(0));
    served.cluster.run(20_000);
    await client.changeSection('counter', 'touch');
    served.cluster.run(20_000);
    expect((await client.readSection('counter', 'sum')).value).toMatchObject({ isResting: false });
    served.cluster.run(15_000);
    expect((await client.readSection('counter', 'sum')).value).toMatchObject({ isResting: true });
  });
});
