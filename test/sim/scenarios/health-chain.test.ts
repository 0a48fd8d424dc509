import { describe, expect, it, vi } from 'vitest';
import { happeningText } from '../../../src/model/event-text.ts';
import { FrontWatch, HealthHost, withHealth } from '../features/health.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';

const members = ['db', 'php', 'web'];

function site({ nodes = 3, level = undefined, health = {} } = {}) {
  const group = frontGroup();
  const [vip, web] = group.members;
  const db = primitive('db', { kind: 'systemd', unit: 'redis-server' });
  const all = [vip, db, primitive('php', { kind: 'process' }), web];
  const resource = withHealth({ ...group, members: all }, { startPeriodMs: 60_000, ...health });
  const cluster = new Cluster({ nodes, resources: [resource], ...(level && { level }) });
  cluster.start();
  cluster.run(3000);
  const owner = cluster.ownerOf('vip');
  const front = new FrontWatch(cluster.simulation);
  return {
    cluster,
    owner,
    front,
    port: owner.ports.of(HealthHost),
    restarted: () => members.filter((it) => front.starts(it).length > 0),
    story: () => front.events.map(happeningText).join('\n'),
  };
}

describe('a member that hangs behind the server', () => {
  it('is restarted within seconds if it is cheap, and the database keeps running', () => {
    const { cluster, owner, front, port, restarted, story } = site();
    port.hang('php');
    cluster.run(4000);
    expect([port.serves, restarted()]).toEqual([true, ['php', 'web']]);
    expect(front.starts('php')).toEqual([owner.id]);
    expect(story()).toContain(
      'because php hangs (its processes are stopped). The cluster restarts php and web',
    );
  });

  it.each([{}, { timeoutMs: 500 }])('gets its patience if it is costly (%o)', (health) => {
    const { cluster, owner, front, port, restarted } = site({ health });
    port.hang('db');
    cluster.run(9000);
    expect(restarted()).toEqual([]);
    expect(front.problems()[0]?.text).toMatch(/db hangs .* 10\.0 s .* db is a database/);
    cluster.run(4000);
    expect([port.serves, restarted(), front.starts('db')]).toEqual([true, members, [owner.id]]);
  });

  it('keeps running if it answers the last check before the stop', () => {
    const { cluster, front, port, restarted } = site();
    port.hang('db');
    const perform = vi.spyOn(port, 'perform').mockImplementation((call) => {
      if (front.events.some(({ kind }) => kind === 'failed')) port.resume();
      HealthHost.prototype.perform.call(port, call);
    });
    cluster.run(20_000);
    perform.mockRestore();
    expect(front.events.map(({ kind }) => kind)).toContain('failed');
    expect([port.serves, restarted(), front.problems()]).toEqual([true, [], []]);
  });

  it('is left alone while it is unmanaged', () => {
    const { cluster, front, port, restarted } = site();
    cluster.configure(({ resources: [group] }) => {
      const members = group.members.map((it) =>
        it.id === 'php' ? primitive('php', it.agent, { managed: false }) : it,
      );
      return { resources: [{ ...group, members }] };
    });
    cluster.run(1000);
    port.hang('php');
    cluster.run(30_000);
    expect(restarted()).toEqual([]);
    expect(front.problems()[0]?.text).toMatch(/php hangs .* unmanaged/);
  });

  it('is left alone while the cluster is disarmed, and restarted afterwards', () => {
    const { cluster, port, restarted } = site();
    cluster.askAndWait(0, { kind: 'disarm', by: 'test' }, 2000);
    cluster.run(2000);
    port.hang('php');
    cluster.run(60_000);
    expect(restarted()).toEqual([]);
    cluster.askAndWait(0, { kind: 'arm', by: 'test' }, 2000);
    cluster.run(10_000);
    expect([port.serves, restarted()]).toEqual([true, ['php', 'web']]);
  });

  it('is not known to a cluster with the previous feature level', () => {
    const { cluster, port, restarted } = site({ level: 28 });
    port.hang('php');
    cluster.run(4000);
    expect(restarted()).toEqual(['web']);
  });
});

describe('without a sign of which member hangs', () => {
  it('the cheap ones are restarted first', () => {
    const { cluster, port, restarted } = site();
    port.hang('php', 'idle');
    cluster.run(4000);
    expect([port.serves, restarted()]).toEqual([true, ['php', 'web']]);
  });

  it('the group then moves, long before a whole start period has passed', () => {
    const { cluster, owner, front, port } = site();
    port.hang('db', 'idle');
    cluster.run(10_000);
    expect(front.starts('db')).toEqual([]);
    cluster.run(8000);
    expect(front.holder?.serves).toBe(true);
    expect(cluster.ownerOf('db')).not.toBe(owner);
  });

  it('a group that cannot move is restarted as a whole, once', () => {
    const { cluster, front, port } = site({ nodes: 1 });
    port.faults = { hasErrors: true };
    cluster.run(200_000);
    expect(members.map((it) => front.starts(it).length)).toEqual([1, 2, 2]);
    expect(front.problems()[0]?.text).toContain('a restart did not help');
  });
});

describe.each(['db', 'php'])('%s', (member) => {
  it('pauses for 3 s, and the database keeps running', () => {
    const { cluster, front, port } = site();
    port.hang(member);
    cluster.run(3000);
    port.resume();
    cluster.run(20_000);
    expect([port.serves, front.starts('db')]).toEqual([true, []]);
  });

  it('is saturated for a minute, and the database keeps running', () => {
    const { cluster, front, port } = site();
    port.faults = { busy: member };
    cluster.run(60_000);
    expect(front.problems()[0]?.text).toContain(`120.0 s to answer, because ${member} is busy`);
    port.faults = {};
    cluster.run(20_000);
    expect([port.serves, front.starts('db')]).toEqual([true, []]);
  });

  it('stays busy, and the group moves in the end', () => {
    const { cluster, owner, port } = site();
    port.faults = { busy: member };
    cluster.run(140_000);
    expect(cluster.ownerOf('db')).not.toBe(owner);
  });
});
