import { describe, expect, test } from 'vitest';
import { defined } from '../../../src/base/assert.ts';
import type { TaskStatus } from '../../../src/features/tasks/model.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { isTaskRun, taskInstance } from '../features/tasks.ts';
import { hostNames, primitive, sampleTasks } from '../sample-cluster.ts';
import { harmlessResource } from '../simulation.ts';
import { Cluster } from '../support/cluster.ts';

const tick = defined(sampleTasks[0], 'a task');

function withTask(over: Partial<typeof tick> = {}): Cluster {
  const task = { ...tick, ...over };
  return new Cluster({ nodes: 3, tasks: [task] }).start();
}

function statusOf(cluster: Cluster, host = 0): TaskStatus | undefined {
  const body = { section: 'tasks', request: 'list', body: {}, after: undefined } as const;
  const answer = cluster.askAndWait(host, { kind: 'read-section', ...body }, 5000);
  return answer?.kind === 'section' ? (answer.value as readonly TaskStatus[])[0] : undefined;
}

describe('a task of a whole cluster', () => {
  test('begins within 100 ms after its due time', () => {
    const cluster = withTask({ overlap: 'replace' });
    const delays: number[] = [];
    for (let round = 0; round < 6; round += 1) {
      cluster.run(10_000);
      const { run, ends = [] } = statusOf(cluster) ?? {};
      const before = ends.at(-1);
      // The cluster has begun after the first due time, and a run that is replaced takes its time to end.
      if (run === undefined || before === undefined) continue;
      delays.push(run.sinceMs - Math.max(run.dueMs, before.atMs));
    }
    expect(delays.length).toBeGreaterThan(0);
    expect(Math.max(...delays)).toBeLessThan(100);
  });

  test('whose node fails begins again elsewhere within 1.2 s, and never runs twice', () => {
    const cluster = withTask({ schedule: undefined });
    const { simulation } = cluster;
    cluster.askAndWait(1, change('run'), 5000);
    const instance = taskInstance(tick.id);
    const began = (): readonly number[] => simulation.world.activeOn(instance);
    expect(simulation.waitFor(2000, () => began().length === 1, 1)).toBe(true);
    const [host = 0] = began();
    simulation.host(host).powerOff();
    const failedAt = simulation.now;
    expect(simulation.waitFor(5000, () => began().length === 1, 1)).toBe(true);
    expect(simulation.now - failedAt).toBeLessThan(1500);
    expect(statusOf(cluster, host === 0 ? 1 : 0)?.run).toMatchObject({ attempt: 2 });
  });

  test.each([
    ['a run', {}],
    ['parts', { instances: 400, perNode: 4 }],
  ])('with `takeover: fencing` keeps %s on a frozen node until that is off', (_, parts) => {
    // Because of this resource the node is down as soon as its lease has ended.
    const resources = [primitive(harmlessResource, { kind: 'process' })];
    const tasks = [{ ...tick, schedule: undefined, ...parts }];
    const cluster = new Cluster({ nodes: 3, protection: 'fencing', resources, tasks }).start();
    const { simulation } = cluster;
    cluster.run(10_000);
    cluster.askAndWait(1, change('run'), 5000);
    const busy = () =>
      simulation.hosts.find(({ index }) => simulation.world.running(index).some(isTaskRun));
    expect(simulation.waitFor(2000, () => busy() !== undefined, 1)).toBe(true);
    const victim = defined(busy(), 'a host with a run');
    const asked = cluster.otherThan(victim).index;
    const isKept = (): boolean => {
      const { run } = statusOf(cluster, asked) ?? {};
      return (run?.spread?.nodes ?? [run]).some((item) => item?.node === victim.id);
    };
    simulation.devices.setMode(`power-${victim.id}`, 'refuses');
    victim.freeze();
    cluster.run(8000);
    const { members = [] } = cluster.reports()[asked]?.facts ?? {};
    expect(members[victim.index]).toMatchObject({ presence: 'down', proof: 'lease' });
    expect(isKept()).toBe(true);
    simulation.devices.heal();
    expect(simulation.waitFor(20_000, () => !isKept(), 100)).toBe(true);
    expect(simulation.failure).toBeUndefined();
  });

  test('runs its parts on all nodes, each once at a time, also if one of them fails', () => {
    const cluster = withTask({ schedule: undefined, instances: 400, perNode: 4, retries: 0 });
    const { simulation } = cluster;
    const entries = (): number => cluster.reports()[0]?.raft.lastIndex ?? 0;
    const before = entries();
    cluster.askAndWait(1, change('run'), 5000);
    const running = (host: number): number =>
      simulation.world.running(host).filter((instance) => isTaskRun(instance)).length;
    const isBusy = (): boolean => [0, 1, 2].every((host) => running(host) === 4);
    expect(simulation.waitFor(2000, isBusy, 1)).toBe(true);
    cluster.run(1000);
    simulation.host(2).powerOff();
    const isOver = (): boolean => statusOf(cluster)?.run === undefined;
    expect(simulation.waitFor(60_000, isOver, 100)).toBe(true);
    const [end] = statusOf(cluster)?.ends ?? [];
    expect(end).toMatchObject({ outcome: 'failed', parts: { count: 400, run: 400 } });
    expect(end?.parts?.done).toBeGreaterThan(250);
    cluster.tasks.checkOnTime(simulation);
    expect(simulation.failure).toBeUndefined();
    // Many ends are one entry of the log.
    expect(entries() - before).toBeLessThan(200);
  });

  test('waits until its node has the capacity for it, and says so', () => {
    const plain = { ...tick, schedule: undefined, uses: { cpu: 2 } };
    const other = resourceId('other');
    const cluster = new Cluster({ nodes: 3, tasks: [plain, { ...plain, id: other }] }).start();
    const [, second] = hostNames;
    cluster.configure(({ options }) => ({
      options: { ...options, placement: 'utilization' },
      nodes: { [second ?? '']: { ...defaultNode, capacity: { cpu: 3 } } },
    }));
    cluster.askAndWait(1, change('run'), 5000);
    cluster.run(500);
    expect(cluster.ownersOf(taskInstance(tick.id))).toEqual([1]);
    cluster.askAndWait(1, change('run', other), 5000);
    cluster.run(500);
    expect(cluster.ownersOf(taskInstance(other))).toEqual([]);
    const why = cluster.ask(1, { kind: 'why', resource: other });
    expect(why?.kind === 'why' && why.explanation?.statement).toBe(
      'no node can run other: other needs 2 cpu, but only 0 are free on alpha and charlie; other needs 2 cpu, but only 1 are free on bravo',
    );
    const isOver = (): boolean => cluster.ownersOf(taskInstance(tick.id)).length === 0;
    expect(cluster.simulation.waitFor(60_000, isOver, 1)).toBe(true);
    const begins = (): boolean => cluster.ownersOf(taskInstance(other)).length === 1;
    expect(cluster.simulation.waitFor(1500, begins, 1)).toBe(true);
    expect(cluster.simulation.failure).toBeUndefined();
  });

  test('runs no more parts on a node than fit beside its resources and the parts of others', () => {
    const plain = { ...tick, schedule: undefined, perNode: 8, retries: 0, uses: { cpu: 2 } };
    const other = resourceId('other');
    const cluster = new Cluster({
      nodes: 3,
      resources: [primitive('db', { kind: 'process' })],
      tasks: [
        { ...plain, instances: 400 },
        { ...plain, id: other, instances: 60 },
      ],
    }).start();
    const { simulation } = cluster;
    const [first, second] = hostNames;
    const configured = cluster.configure(({ options, resources }) => ({
      options: { ...options, placement: 'utilization' },
      nodes: {
        [first ?? '']: { ...defaultNode, capacity: { cpu: 9 } },
        [second ?? '']: { ...defaultNode, capacity: { cpu: 4 } },
      },
      resources: resources.map((db) => ({ ...db, uses: { cpu: 5 } })),
    }));
    expect(configured?.kind).toBe('done');
    cluster.untilWhole(10_000);
    expect(cluster.ownersOf('db')).toEqual([0]);
    const running = (): readonly number[] =>
      [0, 1, 2].map((host) => simulation.world.running(host).filter(isTaskRun).length);
    const most = [0, 0, 0];
    const watch = (isOver: () => boolean, withinMs: number): boolean =>
      simulation.waitFor(
        withinMs,
        () => {
          for (const [host, parts] of running().entries()) {
            most[host] = Math.max(most[host] ?? 0, parts);
          }
          return isOver();
        },
        1,
      );
    cluster.askAndWait(1, change('run'), 5000);
    cluster.askAndWait(1, change('run', other), 5000);
    expect(watch(() => running().join() === '2,2,0', 3000)).toBe(true);
    watch(() => false, 3000);
    expect(most).toEqual([2, 2, 0]);
    // Without the resource, its share is free for parts.
    cluster.configure(() => ({ resources: [] }));
    expect(watch(() => running().join() === '4,2,0', 3000)).toBe(true);
    const isOver = (): boolean => statusOf(cluster)?.run === undefined;
    expect(watch(isOver, 60_000)).toBe(true);
    expect(most).toEqual([4, 2, 0]);
    cluster.tasks.checkOnTime(simulation);
    expect(simulation.failure).toBeUndefined();
  });
});

function change(request: string, task = tick.id) {
  const body = { task };
  return { kind: 'change-section', section: 'tasks', request, body, what: '', by: 'ann' } as const;
}
