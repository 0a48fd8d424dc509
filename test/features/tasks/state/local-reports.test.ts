import { describe, expect, test } from 'vitest';
import type { TaskRunEnd } from '../../../../src/features/tasks/model.ts';
import { readConfig } from '../../../../src/model/config-file/read-config.ts';
import { nodeId, resourceId } from '../../../../src/model/ids.ts';
import type { Outcome } from '../../../../src/model/outcome.ts';
import { TaskCluster } from './task-cluster.ts';

const HOUR_MS = 3_600_000;
const NOON = Date.UTC(2027, 0, 4, 12);
const job = '  job: { run: "true", schedule: "@hourly", without-quorum: run }';

/** The cluster was without a quorum at 13:00, and has a leader again half a minute later. */
function backAgain(): TaskCluster {
  const cluster = new TaskCluster(job, NOON + 1000);
  cluster.off(HOUR_MS + 30_000);
  return cluster;
}

function report(
  cluster: TaskCluster,
  outcome?: TaskRunEnd['outcome'],
  dueMs = NOON + HOUR_MS,
): Outcome {
  const task = resourceId('job');
  const node = nodeId('bravo');
  const end = outcome && { outcome, reason: 'the end', durationMs: 5 };
  const run = {
    task,
    number: dueMs,
    dueMs,
    sinceMs: dueMs,
    attempt: 1,
    failures: 0,
    interruptions: 0,
    end,
  };
  const incarnation = cluster.members[1]?.incarnation ?? 0;
  const result = cluster.apply({ kind: 'local', task, node, incarnation, runs: [run] });
  cluster.until(cluster.wallMs + 10_000);
  return result;
}

describe('the report of a run without a quorum', () => {
  test('is recorded once, and the cluster does not make up for its due time', () => {
    const cluster = backAgain();
    expect(report(cluster, 'done')).toEqual({ kind: 'applied', changed: true });
    expect(report(cluster, 'done')).toEqual({ kind: 'applied', changed: false });
    const { run, ends, successMs } = cluster.status();
    expect([run, successMs]).toEqual([undefined, NOON + HOUR_MS + 5]);
    expect(ends).toMatchObject([{ node: 'bravo', outcome: 'done', isLocal: true }]);
  });

  test('of a failure is an event, and the cluster makes up for the due time', () => {
    const cluster = backAgain();
    report(cluster, 'failed');
    expect(cluster.events).toMatchObject([{ kind: 'task-failed', node: 'bravo' }]);
    expect(cluster.status().run).toMatchObject({ node: 'alpha', dueMs: NOON + HOUR_MS });
  });

  test('that goes on is the present run until its end', () => {
    const cluster = backAgain();
    report(cluster);
    expect(cluster.status().run).toMatchObject({ node: 'bravo', isLocal: true });
    report(cluster, 'done');
    expect(cluster.status().run).toBeUndefined();
    expect(cluster.status().ends).toMatchObject([{ outcome: 'done', isLocal: true }]);
  });

  test('makes up for the run that the loss of the quorum has interrupted', () => {
    const cluster = new TaskCluster(job, NOON + 1000);
    cluster.until(NOON + HOUR_MS + 1000);
    report(cluster, 'done');
    cluster.end({ outcome: 'interrupted' });
    const { run, waiting, ends, failedSinceMs } = cluster.status();
    expect([run, waiting, failedSinceMs]).toEqual([undefined, undefined, undefined]);
    expect(ends.map(({ outcome }) => outcome)).toEqual(['interrupted', 'done']);
  });

  test('by a clock that is ahead cancels no due time', () => {
    const cluster = backAgain();
    report(cluster, 'done', NOON + 48 * HOUR_MS);
    expect(cluster.status().run?.dueMs).toBe(NOON + HOUR_MS);
  });
});

test.each([
  ['{ run: a, without-quorum: run }', '', 'has no effect without a schedule'],
  [
    '{ run: a, schedule: 1h, without-quorum: run, instances: 2 }',
    '',
    'not possible with instances',
  ],
  ['{ run: a, schedule: 1h, without-quorum: run, missed: all }', '', 'missed: all'],
  [
    '{ run: a, schedule: 1h, without-quorum: run }',
    'rules: [together: { dependent: job, with: db }]',
    'does not know where db runs',
  ],
])('the task %s %s is refused', (task, more, words) => {
  const resources = 'resources: { db: { agent: "systemd:db" } }';
  const read = readConfig(`cluster: a\n${resources}\ntasks: { job: ${task} }\n${more}`);
  expect(read).toMatchObject({ problems: [{ message: expect.stringContaining(words) }] });
});
