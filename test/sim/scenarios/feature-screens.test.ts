import { describe, expect, it } from 'vitest';
import { resourceViews, stateText } from '../../../src/api/view/resource-view.ts';
import { farmRow, farmViews } from '../../../src/features/farms/cli/farm-lines.ts';
import { ReportSchedule } from '../../../src/features/farms/core/report-schedule.ts';
import { instanceRows } from '../../../src/features/services/cli/instance-rows.ts';
import type { ServiceInstance } from '../../../src/features/services/model/catalog.ts';
import { taskLines } from '../../../src/features/tasks/cli/task-lines.ts';
import { whySentences } from '../../../src/features/tasks/cli/why-task.ts';
import type { TaskStatus } from '../../../src/features/tasks/model.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { farmName, withAllFeatures } from '../all-features.ts';
import { Balancers } from '../balancers.ts';
import type { Host } from '../host.ts';
import { sampleTasks } from '../sample-cluster.ts';
import { Cluster, statusOf } from '../support/cluster.ts';
import { Disarmable } from '../support/disarmed.ts';
import { textsOf } from '../truth/statements.ts';

const screen = { width: 200, paint: (_mood: string, text: string): string => text };

/** Waits until the log of the host gives a run of the only task to a node. */
function firstRun(cluster: Cluster, host: Host): TaskStatus {
  const list = { section: 'tasks', request: 'list', body: {}, after: undefined } as const;
  for (;;) {
    cluster.run(100);
    const answer = cluster.askAndWait(host.index, { kind: 'read-section', ...list }, 1000);
    if (answer?.kind !== 'section' || cluster.simulation.now > 60_000) expect.fail('no run');
    const [status] = answer.value as readonly TaskStatus[];
    if (status?.run?.node !== undefined) return status;
  }
}

describe('the screens of features', () => {
  function started(): Disarmable {
    const cluster = new Disarmable({ nodes: 3, resources: [], change: withAllFeatures }).start();
    new Balancers(cluster.simulation).begin();
    cluster.run(10_000);
    return cluster;
  }

  it('do not repeat the last reports of balancers without a quorum', () => {
    const cluster = started();
    const rows = (): readonly (readonly string[])[] =>
      farmViews(statusOf(cluster, cluster.host(2))).map((farm) => textsOf(farmRow(farm)));
    expect(rows()).toEqual([['shop', '3 of 3', expect.stringMatching(/ on (alpha|bravo)$/)]]);
    for (const host of [0, 1]) cluster.host(host).powerOff();
    cluster.run(6000);
    expect(rows()).toEqual([['shop', 'unknown', '10.0.0.101 on an unknown node']]);
  });

  function reporting(): { cluster: Cluster; host: Host; report: (text: string) => void } {
    const cluster = new Cluster({ nodes: 3, resources: [], change: withAllFeatures }).start();
    const host = cluster.host(cluster.leader().index === 0 ? 1 : 0);
    const schedule = new ReportSchedule();
    const report = (text: string): void => {
      const request = schedule.next({ farm: farmName, node: host.id, trouble: [text] }, undefined);
      cluster.ask(host.index, request ?? expect.fail('no report'));
    };
    return { cluster, host, report };
  }

  it('have the newest report of a balancer after the loss of the leader', () => {
    const { cluster, host, report } = reporting();
    const leader = cluster.leader();
    leader.powerOff();
    report('older');
    const hasNoLeader = (): boolean => statusOf(cluster, host).raft.leader === undefined;
    expect(cluster.simulation.waitFor(3000, hasNoLeader, 1)).toBe(true);
    report('newer');
    cluster.run(3000);
    expect(statusOf(cluster, host).farms?.[0]?.balancers).toMatchObject([{ trouble: ['newer'] }]);
  });

  it('have a report as soon as the stream that has lost it is back', () => {
    const { cluster, host, report } = reporting();
    const heal = cluster.faults.cutOneWay(host.index, cluster.leader().index);
    report('lost');
    cluster.run(450);
    heal();
    cluster.run(300);
    expect(statusOf(cluster, host).farms?.[0]?.balancers).toMatchObject([{ trouble: ['lost'] }]);
  });

  it('do not wait long for a report that was lost', () => {
    const { cluster, host, report } = reporting();
    const heal = cluster.faults.cutPair(cluster.leader().index, host.index);
    report('lost');
    cluster.run(10);
    heal();
    cluster.run(1190);
    expect(statusOf(cluster, host).own).toBeDefined();
    cluster.run(400);
    expect(statusOf(cluster, host).own).toBeUndefined();
  });

  it('do not repeat the last report of the own balancer while the next one waits', () => {
    const cluster = started();
    const host = cluster.host(cluster.leader().index === 0 ? 1 : 0);
    const own = () =>
      farmViews(statusOf(cluster, host))[0]?.balancers.find(({ node }) => node === host.id);
    for (const other of cluster.simulation.hosts) if (other !== host) other.stallAgent(5000);
    const { world } = cluster.simulation;
    const copy = world.running(host.index).find((instance) => instance.startsWith('pg:'));
    world.kill(host.index, copy ?? expect.fail('no copy'), false);
    expect(own()?.isUnknown).toBeUndefined();
    cluster.run(2050);
    expect(own()?.isUnknown).toBe(true);
  });

  it('do not repeat the last report of a balancer that is stopped', () => {
    const cluster = started();
    const status = statusOf(cluster, cluster.host(2));
    const instances = status.facts.instances.map((item) =>
      item.node === 'alpha' ? { ...item, role: 'stopped' as const } : item,
    );
    const [farm] = farmViews({ ...status, facts: { ...status.facts, instances } });
    expect(farm?.backEnds[0]?.balancers.map(({ node }) => node)).toEqual(['bravo']);
  });

  it('do not repeat the last report of a balancer whose node has joined again', () => {
    const cluster = started();
    const status = statusOf(cluster, cluster.host(2));
    const instances = status.facts.instances.filter(({ node }) => node !== 'alpha');
    const [farm] = farmViews({ ...status, facts: { ...status.facts, instances } });
    expect(farm?.balancers.filter(({ isUnknown }) => isUnknown)).toMatchObject([{ node: 'alpha' }]);
  });

  it('do not repeat the last report of a balancer that has just started again', () => {
    const cluster = started();
    const status = statusOf(cluster, cluster.host(2));
    const unknown = (agoMs: number): readonly string[] => {
      const instances = status.facts.instances.map((item) =>
        item.node === 'alpha' ? { ...item, sinceMs: status.wallMs - agoMs } : item,
      );
      const [farm] = farmViews({ ...status, facts: { ...status.facts, instances } });
      return (farm?.balancers ?? []).filter(({ isUnknown }) => isUnknown).map(({ node }) => node);
    };
    expect([100, 2500].map(unknown)).toEqual([['alpha'], []]);
  });

  it.each([false, true])(
    'do not say "no primary" while its lost node may still run it (disarmed: %s)',
    (isDisarmed) => {
      const cluster = started();
      if (isDisarmed) cluster.disarm();
      const { instances } = statusOf(cluster, cluster.host(0)).facts;
      const primary =
        instances.find(({ role }) => role === 'promoted') ?? expect.fail('no primary');
      const owner = cluster.ownerOf(primary.instance);
      const state = (): string | undefined =>
        resourceViews(statusOf(cluster, cluster.otherThan(owner)))
          .filter(({ name }) => name === 'pg')
          .map(stateText)[0];
      cluster.faults.isolate(owner.index);
      cluster.simulation.waitFor(6000, () => state()?.includes('primary') === true, 50);
      if (isDisarmed) cluster.run(5000);
      expect(state()).toBe('primary lost');
    },
  );

  it('do not show a run of a task on a node that has joined again since its beginning', () => {
    const task = sampleTasks[0] ?? expect.fail('no task');
    const cluster = new Cluster({ nodes: 3, tasks: [task] }).start();
    const status = firstRun(cluster, cluster.host(0));
    const node = status.run?.node;
    const owner = cluster.simulation.hosts.find(({ id }) => id === node) ?? expect.fail('no host');
    const view = { task, status, nextMs: undefined };
    const line = (): string | undefined => taskLines([view], statusOf(cluster, owner), screen)[1];
    expect(line()).toContain(`runs on ${node}`);
    owner.powerOff();
    owner.powerOn();
    cluster.run(5000);
    expect(line()).toContain(`interrupted on ${node}`);
    expect(whySentences(view, statusOf(cluster, owner), undefined)).toEqual([
      `${task.id} was interrupted on ${node}, which has joined again`,
    ]);
  });

  it('do not show a run of a task that waits for the disk of its node', () => {
    const task = sampleTasks[1] ?? expect.fail('no task');
    const cluster = new Cluster({ nodes: 3, resources: [], tasks: [task] }).start();
    const leader = cluster.leader();
    const owner = cluster.otherThan(leader);
    const standby = { ...defaultNode, standby: true };
    const others = cluster.simulation.hosts.filter((host) => host !== owner);
    cluster.configure(() => ({ nodes: Object.fromEntries(others.map(({ id }) => [id, standby])) }));
    // The disk begins to hang just before the second run, because a node that is known to be behind gets none.
    firstRun(cluster, leader);
    cluster.run(14_000);
    owner.disk.quality = { syncMinMs: 40_000, syncMaxMs: 40_000 };
    const status = firstRun(cluster, leader);
    cluster.run(2900);
    expect(cluster.simulation.world.running(owner.index)).toEqual([]);
    const view = { task, status, nextMs: undefined };
    expect(taskLines([view], statusOf(cluster, leader), screen)[1]).toContain('unknown');
  });

  it('call no instance of a service available on a node that is cut off', () => {
    const cluster = started();
    const host = cluster.host(0);
    let instances: readonly ServiceInstance[] = [];
    cluster.simulation.request(host.index, { kind: 'catalog', after: undefined }, (answer) => {
      if (answer.kind === 'catalog') instances = answer.catalog?.instances ?? [];
    });
    cluster.run(1000);
    const states = (): readonly (string | undefined)[] =>
      instanceRows(
        instances.filter(({ service }) => service === 'replicas'),
        statusOf(cluster, host),
      ).map((row) => textsOf(row)[1]);
    expect(states()).toEqual(['available', 'available', 'available']);
    cluster.faults.isolate(host.index);
    cluster.run(6000);
    expect(states()).toEqual(['stopped', 'unknown', 'unknown']);
  });
});
