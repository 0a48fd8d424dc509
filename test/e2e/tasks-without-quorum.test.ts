import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { LocalRun } from '../../src/features/tasks/model/local-run.ts';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';
import { TestCluster } from './cluster.ts';

const program = `'${projectRoot}/bin/holdfast'`;
const config = `cluster: lab
options: { loss-limit: 0 }
resources:
  feed:
    agent: process
    with:
      command: |-
        /bin/sh -c "at=$(${program} position get feed --default 0) && ${program} position save feed $((at + 1)) && exec sleep 100000"
tasks:
  backup:
    run: |-
      echo "$HOLDFAST_DUE $HOLDFAST_RUN" >> /var/lib/backups.log
      while [ -e /run/hold ]; do sleep 0.2; done
      echo copied
    schedule: 10s
    without-quorum: run
  export:
    run: at=$(${program} position get export --default 0) && ${program} position save export "$at $HOLDFAST_NODE"
`;
const patience = { timeout: 90_000, interval: 1000 };

let cluster: TestCluster;
let voter: Host;
let survivor: Host;

beforeAll(async () => {
  cluster = await TestCluster.up({ name: 'tasks-alone', hosts: ['alpha', 'beta'], config });
  voter = await cluster.leader();
  survivor = cluster.host(voter.name === 'alpha' ? 'beta' : 'alpha');
}, 240_000);
afterAll(() => cluster?.down());

function holdfast(host: Host, ...argv: readonly string[]) {
  return host.exec([`${projectRoot}/bin/holdfast`, ...argv], { timeoutMs: 120_000 });
}

async function positionOf(name: string): Promise<string> {
  return (await holdfast(survivor, 'position', 'get', name)).stdout.trim();
}

async function localRuns(): Promise<readonly LocalRun[]> {
  const answer = await cluster.get('/v1/sections/tasks/local', survivor);
  return answer?.kind === 'section' ? (answer.value as readonly LocalRun[]) : [];
}

async function doneCount(): Promise<number> {
  return (await localRuns()).filter(({ end }) => end?.outcome === 'done').length;
}

describe('a pair with tasks', { timeout: 400_000 }, () => {
  test('continues a task and a resource on the other node at their positions', async () => {
    await expect.poll(() => positionOf('feed'), patience).toBe('1');
    const first = await cluster.activeHost('feed');
    const second = first === voter ? survivor : voter;
    for (const [host, wanted] of [
      [second, `0 ${first.name}`],
      [first, `0 ${first.name} ${second.name}`],
    ] as const) {
      await holdfast(voter, 'node', 'standby', host.name, '--wait', '--yes');
      expect((await holdfast(voter, 'task', 'run', 'export', '--wait=60s')).exitCode).toBe(0);
      expect(await positionOf('export')).toBe(wanted);
      await holdfast(voter, 'node', 'online', host.name, '--wait');
    }
    await expect.poll(() => positionOf('feed'), patience).toBe('2');
    expect((await holdfast(first, 'position', 'save', 'feed', '1')).exitCode).toBe(107);
  });

  test('runs the backup on the survivor, also after restarts, and records that afterwards', async () => {
    await voter.powerOff();
    await expect.poll(doneCount, patience).toBeGreaterThan(0);
    const list = await holdfast(survivor, 'task', 'list');
    expect([list.exitCode, list.stdout]).toEqual([
      106,
      expect.stringMatching(/backup .* done +copied/),
    ]);
    const { number } = (await localRuns()).find(({ end }) => end?.outcome === 'done') ?? {};
    const output = ['task', 'history', 'backup', `--run=${number}`];
    expect((await holdfast(survivor, ...output)).stdout).toBe('copied\n');
    expect((await holdfast(survivor, 'position', 'get', 'export')).exitCode).toBe(106);
    expect((await holdfast(survivor, 'position', 'get', 'export', '--stale')).stdout).toMatch(
      /^0 /,
    );

    const before = await doneCount();
    await survivor.powerOff();
    await survivor.powerOn();
    await expect.poll(doneCount, patience).toBeGreaterThan(before);

    // A run that takes long outlives a restart of the agent, and the return of the quorum.
    await survivor.execOrThrow(['touch', '/run/hold']);
    const lines = async (): Promise<string> => await survivor.readFile('/var/lib/backups.log');
    const former = await lines();
    await expect.poll(lines, patience).not.toBe(former);
    const held = await lines();
    expect(held).toMatch(/0\.000Z 0\n$/);
    await survivor.signalUnit('holdfast', 'SIGKILL');
    await voter.powerOn();
    const tasks = async (): Promise<string> => (await holdfast(voter, 'task', 'list')).stdout;
    await expect.poll(tasks, patience).toContain(`runs on ${survivor.name}`);
    expect(await lines()).toBe(held);
    expect((await holdfast(voter, 'task', 'history', 'backup')).stdout).toContain(
      'done without a quorum',
    );
    await survivor.execOrThrow(['rm', '/run/hold']);
    await expect.poll(localRuns, patience).toEqual([]);
  });
});
