import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { ServedCluster } from '../../cli/support/served-cluster.ts';

const config = `cluster: simulated
resources:
  feed: { agent: process, with: { command: sleep 1 } }
  web: { agent: process, with: { command: sleep 1 } }
clones:
  webs: { of: web }
tasks:
  export: { run: /usr/local/bin/export }
rules:
  - prefer: { resource: feed, node: alpha }
`;

let served: ServedCluster;

beforeEach(async () => {
  served = await ServedCluster.start();
  const file = join(served.directory, 'positions.yaml');
  writeFileSync(file, config);
  const { error, exitCode } = await served.run('apply', '-f', file, '--yes', '--exact', '--wait');
  expect([error, exitCode]).toEqual(['', 0]);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await served.stop();
});

async function position(...argv: readonly string[]): Promise<readonly [number, string]> {
  const { exitCode, out, error } = await served.run('position', ...argv);
  return [exitCode, `${out}${error}`.trim()];
}

describe('holdfast position', () => {
  test('is saved by the owner of a resource alone, and can be reset when that has stopped', async () => {
    expect(await position('get', 'feed', '--default=0')).toEqual([0, '0']);
    expect(await position('save', 'feed', 'row 17')).toEqual([0, '']);
    expect((await position('list'))[1]).toMatch(/\nfeed +.* ago +alpha +row 17$/);
    expect(await position('reset', 'feed')).toEqual([
      107,
      expect.stringContaining('resource stop feed'),
    ]);
    await served.run('resource', 'stop', 'feed', '--wait', '--yes');
    expect(await position('save', 'feed', 'row 18')).toEqual([
      107,
      expect.stringContaining('does not run on alpha'),
    ]);
    expect(await position('get', 'feed')).toEqual([0, 'row 17']);
    expect(await position('reset', 'feed')).toEqual([0, 'feed has no position; it was row 17']);
    expect(await position('get', 'feed')).toEqual([0, '']);
  });

  test('is not saved by a run that is over, nor by one that began without a quorum', async () => {
    await position('reset', 'export', '--to=5');
    vi.stubEnv('HOLDFAST_TASK', 'export');
    vi.stubEnv('HOLDFAST_RUN', '3');
    expect(await position('save', 'export', '6')).toEqual([
      107,
      expect.stringContaining('is over'),
    ]);
    vi.stubEnv('HOLDFAST_RUN', '0');
    expect((await position('save', 'export', '6'))[0]).toBe(106);
    expect(await position('get', 'export')).toEqual([0, '5']);
  });

  test('is in a backup, and bad input is refused', async () => {
    const file = join(served.directory, 'with-positions.backup');
    await position('reset', 'export', '--to=5');
    await served.run('backup', 'create', file);
    await position('reset', 'export');
    expect((await served.run('backup', 'restore', file, '--yes')).exitCode).toBe(0);
    expect(await position('get', 'export')).toEqual([0, '5']);
    expect(await position('save', 'feed', 'ä'.repeat(2049))).toEqual([
      64,
      expect.stringContaining('at most 4096 bytes, and this one has 4098'),
    ]);
    expect((await position('save', 'feed', ''))[0]).toBe(64);
    expect(await position('save', 'web', '1')).toEqual([64, expect.stringContaining('one owner')]);
    expect((await position('get', 'exprot'))[0]).toBe(105);
    expect((await position('reset', 'exprot'))[0]).toBe(105);
  });
});
