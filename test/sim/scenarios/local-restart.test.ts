import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { nodeViews } from '../../../src/api/view/node-view.ts';
import { seenStatus } from '../../../src/api/view/seen-status.ts';
import type { NodeEffect } from '../../../src/core/node/node-io.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { downtimesOf } from '../../../src/timeline/timeline.ts';
import { installBug } from '../bugs/bug.ts';
import { grayFaults, onAll } from '../gray-faults.ts';
import { Observer } from '../observer.ts';
import { type AgentQuality, goodAgents } from '../operation-script.ts';
import { hostNames, primitive } from '../sample-cluster.ts';
import { Cluster, type ClusterShape, statusOf } from '../support/cluster.ts';

const db = instanceId('db');
/** Each operation takes at most 24 ms. */
const quick: AgentQuality = { ...goodAgents, slowness: 0.2 };
/** The time for which the log does not get the reports of the owner. */
const LATE_MS = 600;

class Operations extends Observer {
  begun: string[] = [];

  override onNodeEffect(_host: number, effect: NodeEffect): void {
    if (effect.kind !== 'operate' || effect.operation.instance !== db) return;
    if (effect.operation.action !== 'monitor') this.begun.push(effect.operation.action);
  }
}

/** The simulated hosts leave some deaths to a monitor. These report each one as certain, as systemd does. */
const { machines } = installBug({
  name: 'certain-ends',
  rule: '',
  what: '',
  seedsMax: 0,
  node: () => (input, step) => step(input.kind === 'ended' ? { ...input, certain: true } : input),
});

/** Two services run on a node that does not lead. */
function started(quality: AgentQuality = quick, shape: ClusterShape = {}) {
  const operations = new Operations();
  const resources = ['db', 'web'].map((id) => primitive(id, { kind: 'process' }));
  const cluster = new Cluster({
    nodes: 3,
    hasNtp: true,
    machines,
    resources,
    observers: [operations],
    ...shape,
  });
  const leader = cluster.start().leader();
  const owner = cluster.otherThan(leader);
  const node = hostNames[owner.index] ?? expect.fail('no name');
  const rules = resources.map(
    ({ id }) => ({ kind: 'location', id, resource: id, node, score: 100 }) as const,
  );
  cluster.configure(() => ({ rules }));
  cluster.run(3000);
  expect([cluster.ownerOf('db').id, cluster.leader().id]).toEqual([owner.id, leader.id]);
  owner.quality = quality;
  operations.begun = [];
  const { world, streams } = cluster.simulation;
  const events = () => {
    const answer = cluster.ask(leader.index, { kind: 'events', after: 0, limit: 1000 });
    return answer?.kind === 'events' ? answer.events : expect.fail('no events');
  };
  const known = events().length;
  return {
    cluster,
    owner,
    operations,
    events,
    kill: () => world.kill(owner.index, db, true),
    delayReports: (ms = LATE_MS) => streams.holdUp(owner.index, leader.index, ms),
    untilStartBegins: () =>
      expect(cluster.simulation.waitFor(200, () => operations.begun.includes('start'), 1)).toBe(
        true,
      ),
    failures: () => statusOf(cluster, leader).facts.failures.map(({ action }) => action),
    story: () =>
      events()
        .slice(known)
        .flatMap(({ what }) => ('action' in what ? `${what.kind} ${what.action}` : [])),
  };
}

describe('a service that dies', () => {
  it('is not shown as running after a second death, while the log lacks the first one', () => {
    const { cluster, owner, kill, delayReports } = started();
    delayReports(3500);
    kill();
    cluster.run(300);
    expect(cluster.simulation.world.kill(owner.index, db, false)).toBe(true);
    cluster.run(2500);
    expect(nodeViews(statusOf(cluster, owner)).find((it) => it.self).runs).toEqual(['web']);
  });

  it('is a problem on its node after a slow stop, also before the log has its failure', () => {
    const { cluster, owner, kill, delayReports, failures } = started({
      ...goodAgents,
      slowness: 5,
    });
    delayReports(2000);
    kill();
    const isStopped = () =>
      seenStatus(statusOf(cluster, owner)).facts.instances.some(
        ({ instance, node, role }) => instance === db && node === owner.id && role === 'stopped',
      );
    expect(cluster.simulation.waitFor(1500, isStopped, 20)).toBe(true);
    expect(failures()).toEqual([]);
    expect(problemsOf(statusOf(cluster, owner)).map(({ about }) => about)).toContain('db');
  });

  it('runs again before the log has its failure, and the history has the real times', () => {
    const { cluster, operations, kill, delayReports, failures, story, events } = started();
    delayReports();
    kill();
    cluster.untilActive(['db'], 120);
    expect(failures()).toEqual([]);
    cluster.run(3000);
    expect(operations.begun).toEqual(['stop', 'start']);
    expect(failures()).toEqual(['exit']);
    expect(story()).toEqual([
      'failed exit',
      'ordered stop',
      'done stop',
      'ordered start',
      'done start',
    ]);
    const { fromMs = 0, untilMs = 0 } = downtimesOf(events(), (it) => it === db).at(-1) ?? {};
    expect(untilMs - fromMs).toBeGreaterThan(0);
    expect(untilMs - fromMs).toBeLessThan(120);
  });

  it('waits for its back-off the second time, also if it dies before the log has the first', () => {
    const { cluster, kill, delayReports, failures } = started();
    delayReports();
    kill();
    cluster.run(200);
    expect(kill()).toBe(true);
    expect(cluster.untilActive(['db'], 3000)).toBeGreaterThan(1000);
    expect(failures()).toHaveLength(2);
  });

  it('waits for its orders until the upgrade is finished', () => {
    const { cluster, operations, kill, delayReports } = started(quick, { level: 19 });
    delayReports();
    kill();
    cluster.run(LATE_MS / 2);
    expect(operations.begun).toEqual([]);
    cluster.untilActive(['db'], 2000);
  });

  it('is reported without waiting for a slow stop, which runs only once', () => {
    const { cluster, operations, kill, failures } = started({ ...goodAgents, slowness: 20 });
    kill();
    cluster.run(130);
    expect([operations.begun, failures()]).toEqual([['stop'], ['exit']]);
    cluster.untilWhole(10_000);
    expect(operations.begun).toEqual(['stop', 'start']);
  });

  it('is not started after a stop that fails', () => {
    const broken: AgentQuality['broken'] = ({ action }) =>
      action === 'stop' ? { exitCode: 1, reason: 'busy' } : undefined;
    const { cluster, operations, kill, delayReports } = started({ ...quick, broken });
    delayReports();
    kill();
    cluster.run(LATE_MS / 2);
    expect(operations.begun).toEqual(['stop']);
  });

  it('counts a start that fails as a second failure', () => {
    const broken: AgentQuality['broken'] = ({ action }) =>
      action === 'start' ? { exitCode: 1, reason: 'no socket' } : undefined;
    const { cluster, owner, kill, delayReports, failures } = started({ ...quick, broken });
    delayReports();
    kill();
    cluster.run(LATE_MS + 200);
    expect(failures()).toEqual(['exit', 'start']);
    owner.healAgents();
    cluster.untilWhole(5000);
  });

  it('is stopped again if a standby has overtaken its restart', () => {
    const { cluster, owner, operations, kill, delayReports } = started();
    delayReports();
    // The owner learns of the change only after it has begun the start.
    cluster.simulation.streams.holdUp(cluster.leader().index, owner.index, LATE_MS / 2);
    cluster.configure(() => ({ nodes: { [owner.id]: { ...defaultNode, standby: true } } }));
    kill();
    cluster.untilActive(['db'], 120);
    cluster.run(3000);
    expect(operations.begun).toEqual(['stop', 'start', 'stop', 'start']);
    expect(cluster.ownersOf('db')).toHaveLength(1);
    expect(cluster.ownerOf('db').id).not.toBe(owner.id);
  });

  it.each([0, 30, 200])('runs again if the agent dies %i ms after it has begun the start', (ms) => {
    const { cluster, owner, kill, delayReports, untilStartBegins } = started({
      ...quick,
      startMs: 60,
    });
    delayReports();
    kill();
    untilStartBegins();
    cluster.run(ms);
    owner.killAgent();
    cluster.run(5000);
    cluster.untilWhole(5000);
    expect(cluster.ownersOf('db')).toEqual([owner.index]);
  });

  it('keeps its node from continuing a paused gate that its late start could enter', () => {
    const { cluster, owner, kill, delayReports, untilStartBegins, events } = started({
      ...quick,
      startMs: 9000,
    });
    cluster.configure(({ rules }) => ({
      rules: [
        ...rules,
        {
          kind: 'only',
          id: 'pin',
          resource: primitive('web', { kind: 'process' }).id,
          nodes: [owner.id],
        },
      ],
    }));
    cluster.run(500);
    delayReports();
    kill();
    untilStartBegins();
    const heal = cluster.faults.isolate(owner.index);
    cluster.run(2000);
    expect(cluster.ownersOf('db')).toHaveLength(1);
    owner.healAgents();
    heal();
    cluster.run(15_000);
    cluster.untilWhole(10_000);
    const joins = events().flatMap(({ what }) => (what.kind === 'node-joined' ? what : []));
    expect(joins.at(-1)).toMatchObject({ node: owner.id });
    expect(joins.at(-1)?.resumed).toBeUndefined();
  });
});

describe('a service that dies while its node is behind', () => {
  const faults = ['disk hangs', 'write errors', 'port blocked'] as const;

  it.each(faults)('runs again if all nodes have the fault: %s', (fault) => {
    const { cluster, operations, kill, failures } = started({ ...goodAgents, slowness: 3 });
    const repair = onAll(cluster.simulation, grayFaults[fault]);
    cluster.run(10_000);
    expect(kill()).toBe(true);
    cluster.untilActive(['db'], 1000);
    cluster.run(10_000);
    repair();
    cluster.run(30_000);
    expect(operations.begun).toEqual(['stop', 'start']);
    // A write error ends the agent, and its report with it.
    expect(failures()).toEqual(fault === 'write errors' ? [] : ['exit']);
  });

  it('runs again on the only voter of a pair', () => {
    const resources = [primitive('db', { kind: 'process' })];
    const cluster = new Cluster({ nodes: 2, machines, resources }).start();
    const voter = cluster.leader();
    const repair = grayFaults['disk hangs'](cluster.simulation, voter);
    cluster.run(10_000);
    expect(cluster.simulation.world.kill(voter.index, db, true)).toBe(true);
    cluster.untilActive(['db'], 1000);
    cluster.run(10_000);
    repair();
    cluster.untilWhole(20_000);
  });

  it('is left alone if the node may have missed a maintenance', () => {
    const { cluster, owner, operations, kill } = started();
    grayFaults['port blocked'](cluster.simulation, owner);
    cluster.configure(({ options }) => ({ options: { ...options, maintenance: true } }));
    onAll(cluster.simulation, grayFaults['port blocked']);
    cluster.run(10_000);
    expect(kill()).toBe(true);
    cluster.run(10_000);
    expect(operations.begun).toEqual([]);
  });
});
