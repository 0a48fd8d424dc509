import { describe, expect, test } from 'vitest';
import { nodeId, resourceId } from '../../../../src/model/ids.ts';
import { member } from '../../../cli/support/status-fixture.ts';
import { TaskCluster } from './task-cluster.ts';

const task = resourceId('job');
const noon = Date.UTC(2026, 11, 21, 12);

/** A run of ten parts has begun. */
function begun(settings = ''): TaskCluster {
  const cluster = new TaskCluster(`  job: { run: "true", instances: 10${settings} }`, noon);
  cluster.apply({ kind: 'run', task, by: 'ann' });
  cluster.settle();
  return cluster;
}

describe('a task with instances', () => {
  test('gives each part to one of the nodes, as they have room', () => {
    const cluster = begun();
    expect(cluster.status().run?.spread).toMatchObject({ waiting: '1-10' });
    cluster.parts('alpha', {}, 4);
    cluster.parts('bravo', {}, 2);
    expect([cluster.held('alpha'), cluster.held('bravo')]).toEqual(['1-4', '5-6']);
    cluster.parts('alpha', { done: '1,3' }, 4);
    expect(cluster.held('alpha')).toBe('2,4,7-8');
    cluster.parts('alpha', { done: '1-10' }, 4);
    cluster.parts('alpha', { done: '1-10' }, 4);
    expect(cluster.status().run).toBeDefined();
    cluster.parts('bravo', { done: '1-10' }, 4);
    expect(cluster.status().run).toBeUndefined();
    const parts = { count: 10, run: 10, done: 10 };
    expect(cluster.status().ends).toMatchObject([{ outcome: 'done', parts }]);
  });

  test('counts a report once, also if it arrives twice', () => {
    const cluster = begun();
    cluster.parts('alpha', {}, 3);
    const { run } = cluster.status();
    const taken = run?.spread?.nodes[0]?.taken[0]?.number ?? 0;
    const ended = [{ taken, parts: '1', outcome: 'stopped' }] as const;
    const report = { node: nodeId('alpha'), incarnation: member('alpha').incarnation, ended };
    const command = { kind: 'parts', task, run: run?.number ?? 0, ...report, want: 0 } as const;
    cluster.apply(command);
    expect(cluster.status().run?.spread?.waiting).toBe('1,4-10');
    cluster.parts('bravo', {}, 1);
    // The part is on the other node now.
    cluster.apply(command);
    expect(cluster.status().run?.spread?.waiting).toBe('4-10');
    cluster.parts('alpha', {}, 3);
    cluster.parts('bravo', { stopped: '1' }, 0);
    cluster.parts('alpha', {}, 4);
    // And here again, by another entry.
    expect(cluster.held('alpha')).toBe('1-4');
    cluster.apply(command);
    expect(cluster.held('alpha')).toBe('1-4');
  });

  test('runs the parts of a node again only when that is proven to be over', () => {
    const cluster = begun();
    cluster.parts('alpha', {}, 4);
    cluster.parts('bravo', {}, 2);
    const alpha = member('alpha');
    const bravo = member('bravo');
    cluster.members = [{ ...alpha, presence: 'lost' }, bravo];
    cluster.until(noon + 5000);
    const { number: run = 0 } = cluster.status().run ?? {};
    const early = { kind: 'lost', task, run, node: nodeId('alpha') } as const;
    expect(cluster.apply(early)).toMatchObject({ kind: 'refused' });
    cluster.parts('bravo', {}, 10);
    expect(cluster.held('bravo')).toBe('5-10');
    cluster.members = [{ ...alpha, presence: 'down' }, bravo];
    cluster.until(noon + 7000);
    expect(cluster.status().run?.spread?.waiting).toBe('1-4');
    cluster.parts('bravo', { done: '5-10' }, 10);
    cluster.parts('bravo', { done: '1-10' }, 0);
    expect(cluster.status().ends).toMatchObject([{ outcome: 'done' }]);
  });

  test('does not let a part bring down one node after the other', () => {
    const cluster = begun();
    for (let times = 0; times < 3; times += 1) {
      cluster.parts('alpha', {}, 1);
      cluster.parts('alpha', { interrupted: '1' }, 0);
      expect(cluster.status().run?.spread?.waiting).toBe('1-10');
    }
    cluster.parts('alpha', {}, 1);
    cluster.parts('alpha', { interrupted: '1' }, 0);
    expect(cluster.status().run?.spread).toMatchObject({ waiting: '2-10', failed: '1' });
    const left = begun(', interrupted: leave');
    left.parts('alpha', {}, 2);
    left.parts('alpha', { interrupted: '2' }, 0);
    expect(left.status().run?.spread).toMatchObject({ waiting: '3-10', failed: '2' });
  });

  test('tries its failed parts again, and resumes what is left then', () => {
    const cluster = begun(', retries: 1');
    cluster.parts('alpha', {}, 10);
    cluster.parts('alpha', { done: '1-7', failed: '8-10' }, 0);
    expect(cluster.status()).toMatchObject({
      waiting: { attempt: 2, parts: { count: 10, only: '8-10' } },
      ends: [{ outcome: 'failed', isRepeated: true, reason: '3 of 10 parts failed; disk full' }],
    });
    cluster.until(noon + 10_000);
    cluster.parts('bravo', {}, 10);
    cluster.parts('bravo', { done: '8', failed: '9-10' }, 0);
    expect(cluster.events).toMatchObject([{ kind: 'task-failed' }]);
    expect(cluster.status().ends.map(({ parts }) => parts?.left)).toEqual([undefined, '9-10']);
    expect(cluster.apply({ kind: 'resume', task, by: 'ann' })).toMatchObject({ kind: 'applied' });
    cluster.settle();
    expect(cluster.status().run).toMatchObject({ attempt: 1, parts: { count: 10, only: '9-10' } });
    cluster.parts('alpha', {}, 10);
    cluster.parts('alpha', { done: '9-10' }, 0);
    expect(cluster.apply({ kind: 'resume', task, by: 'ann' })).toMatchObject({ code: 'not-found' });
  });

  test('ends when it is stopped, and can be resumed', () => {
    const cluster = begun();
    cluster.parts('alpha', {}, 4);
    cluster.apply({ kind: 'stop', task, by: 'ann' });
    cluster.parts('bravo', {}, 4);
    expect(cluster.held('bravo')).toBe('');
    cluster.parts('alpha', { done: '1', stopped: '2-4' }, 4);
    const parts = { count: 10, run: 10, done: 1, left: '2-10' };
    expect(cluster.status()).toMatchObject({ ends: [{ outcome: 'stopped', parts }] });
    const idle = begun();
    idle.apply({ kind: 'stop', task, by: 'ann' });
    expect(idle.status().run).toBeUndefined();
    idle.apply({ kind: 'resume', task, by: 'ann' });
    idle.settle();
    expect(idle.status().run?.spread?.waiting).toBe('1-10');
    idle.configure('  other: { run: "true" }');
    expect(idle.book.get(task)).toBeUndefined();
  });

  test('waits while no node may run it, and uses nodes that join', () => {
    const cluster = new TaskCluster('  job: { run: "true", instances: 10 }', noon);
    const alpha = member('alpha');
    const bravo = member('bravo');
    cluster.members = [alpha];
    cluster.node = undefined;
    cluster.apply({ kind: 'run', task, by: 'ann' });
    cluster.until(noon + 6000);
    expect(cluster.status()).toMatchObject({ waiting: { dueMs: noon } });
    cluster.node = nodeId('alpha');
    cluster.until(noon + 12_000);
    const open = (): readonly string[] =>
      cluster.status().run?.spread?.nodes.flatMap((item) => (item.isOpen ? [item.node] : [])) ?? [];
    expect(open()).toEqual(['alpha']);
    cluster.members = [alpha, bravo];
    cluster.apply({ kind: 'skip', task, untilMs: 0, by: 'ann' });
    cluster.until(noon + 15_000);
    expect(open()).toEqual(['alpha', 'bravo']);
  });
});
