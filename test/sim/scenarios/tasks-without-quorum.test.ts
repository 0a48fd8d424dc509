import { describe, expect, test } from 'vitest';
import { defined } from '../../../src/base/assert.ts';
import type { LocalRun } from '../../../src/features/tasks/model/local-run.ts';
import type { TaskConfig, TaskStatus } from '../../../src/features/tasks/model.ts';
import { type ClusterConfig, defaultNode } from '../../../src/model/config.ts';
import { hostNames, sampleTasks } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';

const backup: TaskConfig = {
  ...defined(sampleTasks[0], 'a task'),
  missed: 'once',
  overlap: 'replace',
  retries: 0,
  withoutQuorum: 'run',
};

function start(nodes: number, more: Partial<ClusterConfig> = {}, task = backup): Cluster {
  const change = (config: ClusterConfig): ClusterConfig => ({ ...config, ...more });
  return new Cluster({ nodes, hasNtp: true, resources: [], tasks: [task], change }).start();
}

function read(cluster: Cluster, host: number, request: string): unknown {
  const question = { kind: 'read-section', section: 'tasks', body: {}, after: undefined } as const;
  const answer = cluster.askAndWait(host, { ...question, request }, 5000);
  return answer?.kind === 'section' ? answer.value : undefined;
}

function localRuns(cluster: Cluster, host: number): readonly LocalRun[] {
  return read(cluster, host, 'local') as readonly LocalRun[];
}

/** Switches three of five nodes off for a while; returns how many runs each of the others has begun. */
function runsOfMinority(cluster: Cluster): readonly number[] {
  for (const host of [0, 1, 2]) cluster.host(host).powerOff();
  cluster.run(15_000);
  return [3, 4].map((host) => Math.sign(localRuns(cluster, host).length));
}

describe('a task that is harmless to repeat', () => {
  test('runs on the survivor of a pair at its times, also after a boot, and is recorded', () => {
    const cluster = start(2);
    cluster.host(0).powerOff();
    cluster.run(25_000);
    const before = localRuns(cluster, 1);
    expect(before.length).toBeGreaterThan(1);
    const { sinceMs = 0, dueMs = 0 } = before.at(-1) ?? {};
    // The run before it may have had to end first.
    expect(sinceMs - dueMs).toBeLessThan(2100);
    cluster.host(1).powerOff();
    cluster.host(1).powerOn();
    cluster.run(15_000);
    const all = localRuns(cluster, 1).map(({ number }) => number);
    expect(all.slice(0, before.length)).toEqual(before.map(({ number }) => number));
    expect(all.length).toBeGreaterThan(before.length);
    cluster.host(0).powerOn();
    cluster.run(15_000);
    const [status] = read(cluster, 0, 'list') as readonly TaskStatus[];
    const recorded = status?.ends.flatMap(({ isLocal, run }) => (isLocal ? [run] : []));
    expect(recorded).toEqual(expect.arrayContaining(all));
    expect(localRuns(cluster, 1)).toEqual([]);
  });

  test('runs on one of the nodes that hear each other, as the rules say', () => {
    const node = defined(hostNames[4], 'a node');
    const taskRules = [{ kind: 'location', id: 'a', resource: backup.id, node, score: 5 } as const];
    expect(runsOfMinority(start(5))).toEqual([1, 0]);
    expect(runsOfMinority(start(5, { taskRules }))).toEqual([0, 1]);
  });

  test('does not run on a node on standby, and other tasks wait', () => {
    const nodes = { [hostNames[1] ?? '']: { ...defaultNode, standby: true } };
    for (const cluster of [
      start(2, { nodes }),
      start(2, {}, { ...backup, withoutQuorum: 'wait' }),
    ]) {
      cluster.host(0).powerOff();
      cluster.run(15_000);
      expect(localRuns(cluster, 1)).toEqual([]);
    }
  });
});
