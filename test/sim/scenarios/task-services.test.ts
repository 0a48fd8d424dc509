import { describe, expect, it } from 'vitest';
import { resourceId } from '../../../src/model/ids.ts';
import { taskInstance } from '../features/tasks.ts';
import { frontGroup, sampleTasks } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';

const task = { ...sampleTasks[0], schedule: '10s', missed: 'once', retries: 0, service: 'front' };

function site(more = {}, seed = 1) {
  const tasks = [{ ...task, ...more }];
  const cluster = new Cluster({ nodes: 3, resources: [frontGroup()], tasks, seed }).start();
  const { world } = cluster.simulation;
  const running = () =>
    [0, 1, 2].filter((host) =>
      world.running(host).some((it) => it.startsWith(taskInstance(task.id))),
    );
  /** The hosts on which it has run. A run takes up to 2 s to end. */
  const watch = (ms: number) => {
    const seen = new Set();
    let aloneMs = 0;
    for (let atMs = 0; atMs < ms; atMs += 10) {
      cluster.run(10);
      for (const host of running()) seen.add(host);
      const isAlone = running().some((host) => !world.running(host).includes('web'));
      aloneMs = isAlone ? aloneMs + 10 : 0;
      expect(aloneMs).toBeLessThan(2500);
    }
    return [...seen];
  };
  const untilRunning = () =>
    expect(cluster.simulation.waitFor(20_000, () => running().length > 0, 1)).toBe(true);
  const why = () => cluster.ask(0, { kind: 'why', resource: task.id }).explanation.statement;
  const ends = () => {
    const body = { section: 'tasks', request: 'list', body: {}, after: undefined };
    return cluster.askAndWait(0, { kind: 'read-section', ...body }, 5000).value[0].ends;
  };
  return { cluster, watch, untilRunning, why, ends };
}

describe.each([
  ['a task', {}],
  ['a task with parts', { instances: 6, perNode: 2 }],
])('%s of a service', (_, more) => {
  it('runs only on the node of the service, also after a power-off', () => {
    const { cluster, watch, why } = site(more);
    const owner = cluster.ownerOf('web');
    expect(watch(15_000)).toEqual([owner.index]);
    expect(why()).toBe(`tick would run on ${owner.id}, where front runs`);
    owner.powerOff();
    expect(watch(20_000)).toEqual([cluster.ownerOf('web').index]);
  });

  it('stays on the node of the service while the cluster is disarmed', () => {
    const { cluster, watch } = site(more);
    const { index } = cluster.ownerOf('web');
    cluster.askAndWait(0, { kind: 'disarm', by: 'test' }, 2000);
    expect(watch(15_000).filter((host) => host !== index)).toEqual([]);
    cluster.askAndWait(0, { kind: 'arm', by: 'test' }, 2000);
    expect(watch(15_000)).toEqual([index]);
  });

  it('ends with the service, and waits until that runs again', () => {
    const { cluster, watch, untilRunning, why } = site(more);
    untilRunning();
    cluster.configure(() => ({ resources: [frontGroup({ targetRole: 'stopped' })] }));
    watch(4000);
    expect(watch(10_000)).toEqual([]);
    expect(why()).toBe('tick waits until all of front runs');
    cluster.configure(() => ({ resources: [frontGroup()] }));
    expect(watch(12_000)).toEqual([cluster.ownerOf('web').index]);
  });
});

it('a run that a move interrupts is repeated on the next node', () => {
  const interruptions = [1, 2, 3, 4].flatMap((seed) => {
    const { cluster, watch, untilRunning, ends } = site({ schedule: '1min' }, seed);
    const body = { task: task.id };
    cluster.askAndWait(
      1,
      { kind: 'change-section', section: 'tasks', request: 'run', body, what: '', by: 'ann' },
      5000,
    );
    untilRunning();
    const rule = { kind: 'only', id: 'there', resource: resourceId('front') };
    const next = cluster.otherThan(cluster.ownerOf('web')).id;
    cluster.configure(() => ({ rules: [{ ...rule, nodes: [next] }] }));
    watch(15_000);
    const at = ends().findIndex(({ outcome }) => outcome === 'interrupted');
    return at < 0 ? [] : [{ reason: ends()[at].reason, isRepeated: ends()[at + 1]?.node === next }];
  });
  expect(interruptions).not.toEqual([]);
  for (const it of interruptions)
    expect(it).toEqual({ reason: 'front was stopped during the run', isRepeated: true });
});
