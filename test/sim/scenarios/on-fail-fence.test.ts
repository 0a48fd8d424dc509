import { describe, expect, it } from 'vitest';
import type { MonitorConfig, PrimitiveConfig } from '../../../src/model/config.ts';
import { eventText } from '../../../src/model/event-text.ts';
import type { FenceCause } from '../../../src/model/fencing/fencing.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import type { Host } from '../host.ts';
import { goodAgents } from '../operation-script.ts';
import { primitive } from '../sample-cluster.ts';
import type { Protection } from '../simulation.ts';
import { Cluster, stopsWithLease } from '../support/cluster.ts';

const db = instanceId('db');
const plain: MonitorConfig = { intervalMs: 1000, timeoutMs: 3000, depth: 0 };
const fencing: MonitorConfig = { ...plain, intervalMs: 1500, onFail: 'fence' };

function started(
  protection: Protection,
  more: Partial<PrimitiveConfig['operations']>,
  options = {},
): Cluster {
  const base = primitive('db', { kind: 'process' });
  const resources = [{ ...base, operations: { ...base.operations, ...more } }];
  return new Cluster({ nodes: 3, protection, resources, options }).start();
}

function fail(host: Host, isMeant: (operation: Operation) => boolean): void {
  const end = { exitCode: 1, reason: 'input/output error' };
  host.quality = { ...goodAgents, broken: (operation) => (isMeant(operation) ? end : undefined) };
}

function causes(cluster: Cluster): readonly FenceCause[] {
  const requests = cluster.status(cluster.leader().index)?.fencing?.status.requests ?? [];
  return requests.map(({ cause }) => cause);
}

function history(cluster: Cluster): string {
  const answer = cluster.ask(cluster.leader().index, { kind: 'events', after: 0, limit: 1000 });
  return answer?.kind === 'events' ? answer.events.map((event) => eventText(event)).join('\n') : '';
}

describe('on-fail: fence', () => {
  it('fences after the monitor that has it, and does not stop the resource first', () => {
    const cluster = started('fencing', { monitors: [plain, fencing] });
    const owner = cluster.ownerOf('db');
    const actions = new Set<string>();
    fail(owner, ({ action, meta }) => actions.add(action) && meta.interval === '1500');
    expect(cluster.simulation.waitFor(5000, () => !owner.powered)).toBe(true);
    expect([...actions]).toEqual(['monitor']);
    owner.healAgents();
    cluster.untilWhole(20_000);
    expect(causes(cluster)).toEqual([{ kind: 'on-fail', instance: 'db', action: 'monitor' }]);
    expect(history(cluster)).toContain('monitor of db failed there, with on-fail: fence');
  });

  it('only restarts after another monitor, and fences after a death', () => {
    const cluster = started('fencing', { monitors: [fencing, plain] });
    fail(cluster.ownerOf('db'), ({ meta }) => meta.interval === '1000');
    cluster.simulation.waitFor(2000, () => history(cluster).includes('input/output error'));
    for (const host of cluster.simulation.hosts) host.healAgents();
    cluster.run(2000);
    expect(history(cluster)).toContain('input/output error');
    expect(causes(cluster)).toEqual([]);
    cluster.simulation.world.kill(cluster.ownerOf('db').index, db, true);
    cluster.run(1000);
    expect(causes(cluster)).toMatchObject([{ kind: 'on-fail', instance: 'db' }]);
  });

  it('fences after a failed start', () => {
    const cluster = started('fencing', { onFail: { start: 'fence' } });
    const owner = cluster.ownerOf('db');
    const other = cluster.otherThan(owner);
    fail(other, ({ action }) => action === 'start');
    const move = { kind: 'move', resource: resourceId('db'), to: other.id, by: 'test' } as const;
    cluster.askAndWait(owner.index, move, 2000);
    expect(cluster.simulation.waitFor(5000, () => !other.powered)).toBe(true);
    other.healAgents();
    cluster.untilWhole(20_000);
    expect(causes(cluster)).toEqual([{ kind: 'on-fail', instance: 'db', action: 'start' }]);
  });

  it.each(['works', 'is stalled', 'is dead'])(
    'does not fence for what a lost lease has stopped while the agent %s',
    (agent) => {
      const cluster = started('fencing', { monitors: [fencing] }, stopsWithLease);
      const owner = cluster.ownerOf('db');
      if (agent === 'is stalled') owner.stallAgent(1800);
      if (agent === 'is dead') owner.breakAgent(1800);
      // Too short for a node to be declared lost.
      const undos = [0, 1].map((link) => cluster.faults.cutLink(link));
      expect(cluster.simulation.waitFor(1500, () => cluster.ownersOf('db').length === 0, 1)).toBe(
        true,
      );
      for (const undo of undos) undo();
      cluster.untilActive(['db'], 10_000);
      cluster.run(2000);
      expect(history(cluster)).toMatch(/the cluster had stopped db/);
      expect(causes(cluster)).toEqual([]);
    },
  );

  it('restarts without a device, and says so', () => {
    const cluster = started('none', { monitors: [fencing] });
    const owner = cluster.ownerOf('db');
    cluster.simulation.world.kill(owner.index, db, true);
    cluster.untilActive(['db'], 1000);
    expect(cluster.ownerOf('db')).toBe(owner);
    expect(history(cluster)).toContain('db failed on');
    expect(history(cluster)).not.toContain('on-fail');
  });
});
