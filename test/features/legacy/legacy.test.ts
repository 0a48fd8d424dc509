import { afterEach, expect, test } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import type { StatusProblem } from '../../../src/api/status-problem.ts';
import { ControlClient } from '../../../src/client/control-client.ts';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { legacy, legacyHttpOf } from '../../../src/features/legacy/state.ts';
import { LEGACY_USES_MAX, legacyKinds } from '../../../src/model/security/legacy-http.ts';
import { ServedCluster } from '../../cli/support/served-cluster.ts';
import { StoreWorld } from '../../core/store/store-world.ts';

let served: ServedCluster | undefined;
afterEach(async () => {
  await served?.stop();
  served = undefined;
});

function raisedThrough(...levels: readonly number[]): ClusterState {
  const world = new StoreWorld();
  for (const level of levels) world.apply({ kind: 'raise-level', level, by: 'root' });
  return ClusterState.restore(world.state.snapshot());
}

test.each([
  [[10], legacyKinds],
  [[10, 13], legacyKinds],
  [[10, 13, 14], legacyKinds],
  [
    [10, 11],
    ['datacenter', 'health-text'],
  ],
  [
    [10, 11, 13],
    ['datacenter', 'health-text'],
  ],
  [[10, 12, 13], []],
  [[10, 29], legacyKinds],
  [
    [10, 29, 30],
    ['datacenter', 'get-change', 'health-text'],
  ],
])('after the levels %j the HTTP ports still accept %j', (levels, expected) => {
  const state = raisedThrough(...levels);
  expect(legacyHttpOf(state.sections.of(legacy), state)).toEqual(expected);
});

test('a snapshot has the section only when all nodes can read it', () => {
  expect(raisedThrough(10, 12).snapshot()).not.toContain('"legacy"');
  expect(raisedThrough(10, 13).snapshot()).toContain('"legacy"');
});

/** A cluster that has come from a level, and a client with the role `view` on another node than the first. */
async function upgradedFrom(level: number): Promise<{
  readonly run: (line: string) => Promise<void>;
  readonly seen: (kind: string, name?: string) => Promise<boolean>;
  readonly note: () => StatusProblem | undefined;
}> {
  const cluster = await ServedCluster.start({ level, resources: [] });
  served = cluster;
  const run = async (line: string): Promise<void> => {
    expect(await cluster.run(...line.split(' '))).toMatchObject({ exitCode: 0 });
  };
  await run('cluster upgrade --finish --yes');
  const viewer = new ControlClient({ socket: cluster.viewSocket(1), by: 'ann', timeoutMs: 60_000 });
  return {
    run,
    seen: async (kind, name) =>
      (await viewer.changeSection('legacy', 'seen', { kind, name })).changed,
    note: () => problemsOf(cluster.status).find(({ code }) => code === 'legacy-http'),
  };
}

test('status lists what clients of 0.1.0 rely on, until the user ends it', async () => {
  const { run, seen, note } = await upgradedFrom(10);
  expect(note(), 'it has no HTTP port so far').toBeUndefined();
  expect(await seen('host', 'a.example.org'), 'only the option allows that').toBe(false);
  await run('set legacy-http=true');
  expect([await seen('host', 'a.example.org'), await seen('host', 'a.example.org')]).toEqual([
    true,
    false,
  ]);
  await seen('host', 'b.shop.example');
  await seen('get-change');
  await seen('datacenter', 'dc1');
  expect(note()?.text).toMatch(
    /have used a.example.org, b.shop.example: .* by GET \(use PUT.* dc=dc1/,
  );

  await run('set http-names=*.shop.example');
  expect(await seen('host', 'c.shop.example')).toBe(false);
  expect(note()?.next).toBe(
    "holdfast set http-names='*.shop.example,a.example.org' legacy-http=false",
  );
  await run('set legacy-http=false');
  expect(await seen('host', 'd.example.org')).toBe(false);
  expect(note()).toBeUndefined();
});

test('a cluster of level 11 keeps only its answers of Consul', async () => {
  const { seen, note } = await upgradedFrom(11);
  expect([await seen('host', 'a.example.org'), await seen('datacenter', 'dc1')]).toEqual([
    false,
    true,
  ]);
  expect(note()?.text).toMatch(/^Consul's API takes every data center .* dc=dc1/);
});

test('clients can neither fill the state nor put words into the proposed command', async () => {
  const { run, seen, note } = await upgradedFrom(12);
  expect(await seen('host', 'a.example.org')).toBe(false);
  await run('set legacy-http=true');
  await expect(seen('host', "a' maintenance='true")).rejects.toThrow('must be a host name');
  for (let at = 0; at < LEGACY_USES_MAX; at += 1) await seen('host', `n${at}.example`);
  expect([await seen('host', 'more.example'), await seen('health-text')]).toEqual([false, true]);
  expect(note()?.text).toContain('the list is full');
});
