import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { TaskStatus } from '../../src/features/tasks/model.ts';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';
import { TestCluster } from './cluster.ts';

const config = `cluster: lab
options: { loss-limit: 0 }
nodes:
  alpha: { capacity: { cpu: 5 } }
  beta: { capacity: { cpu: 2 } }
resources:
  idle: { agent: process, with: { command: sleep 1000000 } }
tasks:
  dump: { run: "echo from $HOLDFAST_NODE; sleep 1000" }
  quick: { run: "echo $HOLDFAST_RUN", schedule: 10s }
  many:
    run: |-
      echo "$HOLDFAST_NODE $HOLDFAST_PART of $HOLDFAST_PARTS" >> /run/parts
      sleep 0.05
      [ "$HOLDFAST_PART" != 17 ] || [ -e /run/fixed ] || { echo "no input"; exit 3; }
    instances: 200
    per-node: 2
  wide:
    run: |-
      mkdir -p /run/wide; touch /run/wide/$HOLDFAST_PART
      ls /run/wide | wc -l >> /run/wide-counts
      sleep 0.5; rm /run/wide/$HOLDFAST_PART
    instances: 20
    per-node: 10
    uses: { cpu: 2 }
rules:
  - together: { dependent: dump, with: idle }
`;

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.up({ name: 'task-runs', config });
}, 240_000);
afterAll(() => cluster?.down());

async function holdfast(host: Host | undefined, ...argv: readonly string[]) {
  if (host === undefined) throw new Error('no host is on');
  return await host.exec([`${projectRoot}/bin/holdfast`, ...argv], { timeoutMs: 120_000 });
}

async function statusOf(task: string): Promise<TaskStatus | undefined> {
  const answer = await cluster.get('/v1/sections/tasks/list');
  const statuses = answer?.kind === 'section' ? (answer.value as readonly TaskStatus[]) : [];
  return statuses.find((status) => status.task === task);
}

/** Hosts on which the command of `dump` runs, as their process tables show. */
async function runningOn(): Promise<readonly string[]> {
  const found = await Promise.all(
    cluster.running.map(async (host) => {
      const { exitCode } = await host.exec(['pgrep', '-f', 'echo from .HOLDFAST_NODE']);
      return exitCode === 0 ? [host.name] : [];
    }),
  );
  return found.flat();
}

/** Parts that have begun on a host. */
async function partsOn(host: Host | undefined): Promise<number> {
  const { stdout } = (await host?.exec(['sh', '-c', 'cat /run/parts | wc -l'])) ?? {};
  return Number(stdout);
}

describe('a cluster with tasks', { timeout: 240_000 }, () => {
  test('runs one command on all nodes, outside the control group of the agent', async () => {
    const [first] = cluster.running;
    // The rest of the path has the name of the node, and only equal outputs are shown together.
    const command = 'grep -o /shared/.command/ /proc/self/cgroup; exit 4';
    const all = await holdfast(first, 'run', '--all', '--', command);
    expect([all.exitCode, all.stderr]).toEqual([4, '']);
    expect(all.stdout).toMatch(/^alpha, beta, gamma: exit code 4\n/);
    expect(all.stdout).toContain('/shared/.command/');
    const audit = await holdfast(first, 'audit', '--json');
    const { records } = JSON.parse(audit.stdout) as {
      readonly records: readonly { readonly node: string; readonly what: string }[];
    };
    const nodes = records.filter(({ what }) => what.startsWith('run ')).map(({ node }) => node);
    expect(nodes.toSorted()).toEqual(['alpha', 'beta', 'gamma']);
  });

  test('is in the same state everywhere after it was waited for', async () => {
    const [first] = cluster.running;
    const synced = await holdfast(first, 'wait', '--synced=3', '--timeout=60s');
    expect([synced.exitCode, synced.stdout]).toEqual([0, 'up to date: alpha, beta, gamma\n']);
  });

  test('runs what is due, and keeps its output for every node', async () => {
    await expect.poll(async () => (await statusOf('quick'))?.ends.length ?? 0).toBeGreaterThan(0);
    const end = (await statusOf('quick'))?.ends[0];
    expect(end).toMatchObject({ outcome: 'done', exitCode: 0, reason: String(end?.run) });
    for (const host of cluster.running) {
      const output = await holdfast(host, 'task', 'history', 'quick', `--run=${end?.run}`);
      expect(output.stdout).toBe(`${end?.run}\n`);
    }
  });

  test('runs 200 parts on all nodes, of which one fails, and resumes what is left', async () => {
    const [first, , last] = cluster.running;
    const run = holdfast(first, 'task', 'run', 'many', '--wait=2min');
    await expect.poll(async () => await partsOn(last)).toBeGreaterThan(5);
    await last?.powerOff();
    const end = await run;
    expect([end.exitCode, end.stderr]).toEqual([
      113,
      expect.stringContaining('1 of 200 parts failed; part 17: no input'),
    ]);
    const { ends = [] } = (await statusOf('many')) ?? {};
    const { run: number = 0, parts } = ends.at(-1) ?? {};
    expect(parts).toEqual({ count: 200, run: 200, done: 199, left: '17' });
    // Nothing ran twice but what the lost host had at that moment.
    const begun = await Promise.all(cluster.running.map(partsOn));
    expect(begun.reduce((sum, count) => sum + count, 0)).toBeLessThanOrEqual(200);
    await last?.powerOn();
    await cluster.untilCalm();
    // The record of a part is on its node, which may be the one that was off. If that node could not report the end any
    // more, the part ran again elsewhere and has two records.
    const history = ['task', 'history', 'many', `--run=${number}`];
    const failed = await holdfast(first, ...history);
    expect(failed.stdout).toMatch(/^PART .*\n(17 +\w+ .*exit code 3 +no input\n){1,2}$/);
    expect((await holdfast(first, ...history, '--part=17')).stdout).toBe('no input\n');
    await Promise.all(cluster.running.map((host) => host.exec(['touch', '/run/fixed'])));
    const resumed = await holdfast(first, 'task', 'resume', 'many', '--wait=1min');
    expect([resumed.exitCode, resumed.stdout]).toEqual([0, 'many is done: 1 part\n']);
    expect((await holdfast(first, 'task', 'resume', 'many')).exitCode).toBe(105);
  });

  test('runs as many parts on each node as fit into its capacity', async () => {
    const [first] = cluster.running;
    const run = await holdfast(first, 'task', 'run', 'wide', '--wait=2min');
    expect([run.exitCode, run.stdout]).toEqual([0, 'wide is done: 20 parts\n']);
    const most = await Promise.all(
      cluster.running.map(async (host) => {
        const { stdout } = await host.exec(['sh', '-c', 'sort -n /run/wide-counts | tail -n 1']);
        return [host.name, stdout.trim()];
      }),
    );
    expect(Object.fromEntries(most)).toEqual({ alpha: '2', beta: '1', gamma: '' });
  });

  test('begins an interrupted run again on another node, and never beside the first', async () => {
    const idle = await cluster.activeHost('idle');
    const [, observer] = cluster.running.filter(({ name }) => name !== idle.name);
    expect((await holdfast(observer, 'task', 'run', 'dump')).exitCode).toBe(0);
    await expect.poll(runningOn).toEqual([idle.name]);
    const first = (await statusOf('dump'))?.run;
    expect(first).toMatchObject({ node: idle.name, attempt: 1 });
    // A restart of the agent does not touch the run.
    const pids = await idle.execOrThrow(['pgrep', '-f', 'echo from .HOLDFAST_NODE']);
    await idle.exec(['pkill', '-KILL', '-f', '/agent[.]js']);
    await cluster.untilCalm();
    expect(await idle.execOrThrow(['pgrep', '-f', 'echo from .HOLDFAST_NODE'])).toBe(pids);
    await idle.powerOff();
    await expect.poll(async () => (await statusOf('dump'))?.run?.attempt).toBe(2);
    const second = (await statusOf('dump'))?.run;
    expect(second?.number).toBeGreaterThan(first?.number ?? Number.POSITIVE_INFINITY);
    await expect.poll(runningOn).toEqual([second?.node]);
    const stopped = await holdfast(observer, 'task', 'stop', 'dump');
    expect(stopped.exitCode, stopped.stderr).toBe(0);
    await expect.poll(runningOn).toEqual([]);
    const history = await holdfast(observer, 'task', 'history', 'dump');
    expect(history.stdout).toMatch(/interrupted, tried again[\s\S]*stopped/);
  });
});
