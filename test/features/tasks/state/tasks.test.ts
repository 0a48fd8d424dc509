import { describe, expect, test } from 'vitest';
import { nodeId, resourceId } from '../../../../src/model/ids.ts';
import { CRON_LEVEL } from '../../../../src/model/levels.ts';
import { member } from '../../../cli/support/status-fixture.ts';
import { TaskCluster } from './task-cluster.ts';

const task = resourceId('job');
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const noon = Date.UTC(2026, 11, 21, 12);

function hourly(settings = ''): TaskCluster {
  return new TaskCluster(`  job: { run: "true", schedule: "0 * * * *"${settings} }`, noon - 1000);
}

describe('a task that is due', () => {
  test('runs once at each due time, whichever node leads', () => {
    const cluster = hourly();
    cluster.until(noon);
    expect(cluster.status().run).toMatchObject({ node: 'alpha', dueMs: noon, attempt: 1 });
    cluster.changeLeader();
    cluster.end({ exitCode: 0 });
    cluster.changeLeader();
    cluster.until(noon + 3 * HOUR_MS - 1);
    cluster.end();
    // It still ran when the next one was due.
    expect(cluster.status().ends.map(({ dueMs, outcome }) => [dueMs - noon, outcome])).toEqual([
      [0, 'done'],
      [2 * HOUR_MS, 'skipped'],
      [HOUR_MS, 'done'],
    ]);
  });

  test('is refused by the state if that due time was handled before', () => {
    const cluster = hourly();
    cluster.until(noon);
    const again = { kind: 'due', task, dueMs: noon, isMissed: false } as const;
    expect(cluster.apply(again)).toMatchObject({ kind: 'refused', code: 'stale' });
  });

  test('is made up for once after a long stop, then on time, or as its policy says', () => {
    const month = 30 * 24 * HOUR_MS;
    const once = hourly();
    once.off(month - 10 * MINUTE_MS);
    once.until(once.wallMs + 30_000);
    expect(once.status().run?.dueMs).toBe(noon + month - HOUR_MS);
    once.end();
    expect(once.status().run).toBeUndefined();
    once.until(noon + month);
    expect(once.status().run?.dueMs).toBe(noon + month);
    const none = hourly(', missed: skip');
    none.off(month);
    expect(none.status().run).toBeUndefined();
    expect(none.status().ends).toMatchObject([{ outcome: 'skipped' }]);
    const all = hourly(', missed: all');
    all.off(5 * HOUR_MS - 10 * MINUTE_MS);
    all.until(all.wallMs + 30_000);
    const dues: number[] = [];
    for (let { run } = all.status(); run !== undefined; { run } = all.status()) {
      dues.push((run.dueMs - noon) / HOUR_MS);
      all.end();
    }
    expect(dues).toEqual([0, 1, 2, 3, 4]);
  });

  test('that still runs is left out, waits, or replaces the old run', () => {
    const waits = hourly(', overlap: wait');
    waits.until(noon + HOUR_MS);
    expect(waits.status()).toMatchObject({
      run: { dueMs: noon },
      waiting: { dueMs: noon + HOUR_MS },
    });
    waits.end();
    expect(waits.status().run?.dueMs).toBe(noon + HOUR_MS);
    const replaces = hourly(', overlap: replace');
    replaces.until(noon + HOUR_MS);
    expect(replaces.status().run).toMatchObject({ dueMs: noon, stop: { cause: 'replaced' } });
    replaces.end({ outcome: 'stopped' });
    expect(replaces.status().run?.dueMs).toBe(noon + HOUR_MS);
  });

  test('waits while no node can run it', () => {
    const cluster = hourly();
    cluster.node = undefined;
    cluster.until(noon + 10 * MINUTE_MS);
    expect(cluster.status()).toMatchObject({ waiting: { dueMs: noon } });
    cluster.node = nodeId('bravo');
    cluster.until(noon + 11 * MINUTE_MS);
    expect(cluster.status().run).toMatchObject({ node: 'bravo', dueMs: noon });
  });
});

describe('a run that ends badly', () => {
  test('is tried again with growing delays, then fails, which is an event', () => {
    const cluster = hourly(', retries: 2');
    cluster.until(noon);
    const begins: number[] = [];
    for (const failure of [1, 2, 3]) {
      begins.push(cluster.wallMs - noon);
      expect(cluster.status().run?.attempt).toBe(failure);
      cluster.end({ outcome: 'failed', exitCode: 1, reason: 'disk full' });
      cluster.until(cluster.status().waiting?.notBeforeMs ?? cluster.wallMs);
    }
    expect(begins).toEqual([0, 10_000, 30_000]);
    expect(cluster.status()).toMatchObject({ failedSinceMs: noon + 30_000 });
    expect(cluster.events).toMatchObject([{ kind: 'task-failed', text: 'disk full' }]);
    cluster.until(noon + HOUR_MS);
    cluster.end();
    expect(cluster.status().failedSinceMs).toBeUndefined();
    expect(cluster.events.at(-1)).toMatchObject({ kind: 'task-works' });
  });

  test('with its node begins elsewhere only when that is proven to be over', () => {
    const cluster = hourly();
    cluster.until(noon);
    const first = cluster.status().run?.number ?? 0;
    const alpha = member('alpha');
    const bravo = member('bravo');
    cluster.node = nodeId('bravo');
    cluster.members = [{ ...alpha, presence: 'lost' }, bravo];
    cluster.until(noon + 1000);
    expect(cluster.status().run?.number).toBe(first);
    const early = { kind: 'lost', task, run: first } as const;
    expect(cluster.apply(early)).toMatchObject({ kind: 'refused' });
    cluster.members = [{ ...alpha, presence: 'down' }, bravo];
    cluster.until(noon + 1001);
    const { run } = cluster.status();
    expect(run).toMatchObject({ node: 'bravo', attempt: 2, dueMs: noon });
    expect(run?.number).toBeGreaterThan(first);
    // The end of the first run comes too late.
    cluster.apply({ kind: 'ended', task, run: first, outcome: 'done', reason: '', durationMs: 1 });
    expect(cluster.status().run).toEqual(run);
  });

  test('stays interrupted if the configuration says so, or if it brings down each node', () => {
    const left = hourly(', interrupted: leave');
    left.until(noon);
    left.end({ outcome: 'interrupted' });
    expect(left.status().waiting ?? left.status().run).toBeUndefined();
    const again = hourly();
    again.until(noon);
    for (let attempt = 1; again.status().run !== undefined; attempt += 1) {
      expect(attempt).toBeLessThan(5);
      again.end({ outcome: 'interrupted' });
    }
    expect(again.events).toMatchObject([{ kind: 'task-failed' }]);
  });
});

describe('the wall clock', () => {
  test('that is set back by a little makes nothing run twice', () => {
    const cluster = hourly();
    cluster.until(noon);
    cluster.end();
    cluster.wallMs -= 10 * MINUTE_MS;
    cluster.until(noon + 1);
    expect(cluster.status().run).toBeUndefined();
    expect(cluster.status().ends).toHaveLength(1);
  });

  test('that is set back counts again what was missed', () => {
    const job = '  job: { run: "true", schedule: "* * * * *", missed: all }';
    const cluster = new TaskCluster(job, noon - 1);
    cluster.until(noon);
    cluster.off(200 * MINUTE_MS);
    cluster.wallMs -= 30 * MINUTE_MS;
    cluster.end();
    // The latest hundred are made up for.
    expect(cluster.status().run?.dueMs).toBe(noon + 71 * MINUTE_MS);
  });

  test('that is a day behind for a while makes nothing run twice', () => {
    const cluster = hourly();
    cluster.until(noon);
    cluster.end();
    cluster.wallMs -= 24 * HOUR_MS;
    cluster.settle();
    cluster.until(noon - 24 * HOUR_MS + 5 * MINUTE_MS);
    cluster.wallMs += 24 * HOUR_MS;
    cluster.settle();
    expect(cluster.status().run).toBeUndefined();
    expect(cluster.status().ends).toHaveLength(1);
    cluster.until(noon + HOUR_MS);
    expect(cluster.status().run?.dueMs).toBe(noon + HOUR_MS);
  });

  test('that was a day ahead leaves out no due time', () => {
    const cluster = hourly();
    cluster.wallMs += 24 * HOUR_MS;
    cluster.settle();
    cluster.wallMs -= 24 * HOUR_MS;
    cluster.settle();
    // The run for the due time that seemed to be missed.
    cluster.end();
    cluster.until(noon);
    expect(cluster.status().run?.dueMs).toBe(noon);
  });

  test('that was years ahead stops no task', () => {
    const cluster = hourly();
    cluster.wallMs += 70 * 365 * 24 * HOUR_MS;
    cluster.settle();
    cluster.wallMs = noon + MINUTE_MS;
    cluster.settle();
    cluster.end();
    cluster.until(noon + HOUR_MS);
    expect(cluster.status().run?.dueMs).toBe(noon + HOUR_MS);
  });

  test('that was years ahead does not hide the due times that are missed afterwards', () => {
    const cluster = hourly();
    for (const wallMs of [noon + 5 * 365 * 24 * HOUR_MS, noon + MINUTE_MS]) {
      cluster.wallMs = wallMs;
      cluster.settle();
    }
    cluster.end();
    cluster.off(90 * MINUTE_MS);
    const { waiting, run } = cluster.status();
    expect((waiting ?? run)?.dueMs).toBe(noon + HOUR_MS);
  });

  test('that was years ahead, and later a day behind, makes nothing run twice', () => {
    const cluster = hourly();
    for (const wallMs of [noon + 5 * 365 * 24 * HOUR_MS, noon + 5 * MINUTE_MS]) {
      cluster.wallMs = wallMs;
      cluster.settle();
    }
    cluster.end();
    for (const byMs of [-24 * HOUR_MS, 24 * HOUR_MS]) {
      cluster.wallMs += byMs;
      cluster.settle();
    }
    const { waiting, run } = cluster.status();
    expect(waiting ?? run).toBeUndefined();
  });

  test('that was years ahead during a skip leaves out one due time', () => {
    const cluster = hourly();
    cluster.until(noon);
    cluster.end();
    cluster.wallMs += 5 * 365 * 24 * HOUR_MS;
    cluster.settle();
    cluster.end();
    cluster.apply({
      kind: 'skip',
      task: cluster.status().task,
      untilMs: cluster.status().handledMs + HOUR_MS,
      by: 'root',
    });
    cluster.wallMs = noon + MINUTE_MS;
    cluster.settle();
    cluster.until(noon + HOUR_MS);
    expect(cluster.status().run).toBeUndefined();
    cluster.until(noon + 2 * HOUR_MS);
    expect(cluster.status().run?.dueMs).toBe(noon + 2 * HOUR_MS);
  });

  test('of a leader that was a year ahead does not delay a missed due time under the next one', () => {
    const cluster = hourly(', missed: all');
    cluster.off(365 * 24 * HOUR_MS);
    expect(cluster.status().waiting?.notBeforeMs).toBeGreaterThan(cluster.wallMs);
    cluster.off(-365 * 24 * HOUR_MS);
    cluster.end();
    cluster.until(noon);
    expect(cluster.status().run?.dueMs).toBe(noon);
  });

  test('of a leader that was a year ahead does not delay a retry under the next one', () => {
    const cluster = new TaskCluster(
      '  job: { run: "true", retries: 1 }',
      noon + 365 * 24 * HOUR_MS,
    );
    cluster.apply({ kind: 'run', task, by: 'ann' });
    cluster.settle();
    cluster.end({ outcome: 'failed' });
    cluster.off(-365 * 24 * HOUR_MS);
    expect(cluster.status().run?.attempt).toBe(2);
  });
});

describe('a user', () => {
  test('runs a task by hand, once at a time', () => {
    const cluster = new TaskCluster('  job: { run: "true" }', noon);
    expect(cluster.apply({ kind: 'run', task, by: 'ann' })).toMatchObject({ kind: 'applied' });
    cluster.settle();
    expect(cluster.status().run).toMatchObject({ by: 'ann', attempt: 1 });
    expect(cluster.apply({ kind: 'run', task, by: 'bob' })).toMatchObject({ code: 'exists' });
  });

  test('leaves out the next due time, and only that', () => {
    const cluster = hourly();
    cluster.apply({ kind: 'skip', task, untilMs: noon, by: 'ann' });
    cluster.until(noon + 1);
    expect(cluster.status().ends).toMatchObject([{ reason: 'left out by ann' }]);
    cluster.until(noon + HOUR_MS);
    expect(cluster.status().run?.dueMs).toBe(noon + HOUR_MS);
  });

  test('deletes a task or changes its schedule while it runs', () => {
    const cluster = hourly();
    cluster.until(noon);
    cluster.configure('  job: { run: "true", schedule: "30 * * * *" }');
    expect(cluster.status().run?.dueMs).toBe(noon);
    cluster.end();
    cluster.until(noon + 30 * MINUTE_MS);
    expect(cluster.status().run?.dueMs).toBe(noon + 30 * MINUTE_MS);
    cluster.configure('  other: { run: "true" }');
    expect(cluster.status().run?.stop).toEqual({ cause: 'deleted' });
    cluster.end({ outcome: 'stopped' });
    expect(cluster.book.get(task)).toBeUndefined();
  });
});

describe('after a power cut of all nodes', () => {
  const nightly = (count: number): string =>
    Array.from({ length: count }, (_, at) => `  job${at}: { run: x, schedule: "@daily" }`).join(
      '\n',
    );
  const waits = (cluster: TaskCluster): readonly number[] =>
    cluster.book.all().map(({ waiting }) => (waiting?.notBeforeMs ?? 0) - cluster.wallMs);

  test('missed tasks begin one after the other, after the resources, also under a new leader', () => {
    const cluster = new TaskCluster(nightly(3), noon);
    cluster.off(24 * HOUR_MS);
    const backMs = cluster.wallMs;
    cluster.until(backMs + 35_000);
    cluster.changeLeader();
    cluster.until(backMs + MINUTE_MS);
    const begins = cluster.book.all().map(({ run }) => (run?.sinceMs ?? 0) - backMs);
    expect(begins).toEqual([30_000, 40_000, 50_000]);
  });

  test('with `missed: all`, the next due time does not replace one that waits for its turn', () => {
    const cluster = hourly(', missed: all, overlap: wait');
    cluster.off(HOUR_MS);
    cluster.until(noon + HOUR_MS + MINUTE_MS);
    expect(cluster.status()).toMatchObject({
      run: { dueMs: noon },
      waiting: { dueMs: noon + HOUR_MS },
      ends: [],
    });
  });

  test('many missed tasks are spread over five minutes', () => {
    const cluster = new TaskCluster(nightly(100), noon);
    cluster.off(24 * HOUR_MS);
    expect(new Set(waits(cluster)).size).toBe(100);
    expect([Math.min(...waits(cluster)), Math.max(...waits(cluster))]).toEqual([30_000, 327_000]);
  });

  test('they begin immediately while older nodes take part, which know no delay', () => {
    const cluster = new TaskCluster(nightly(2), noon, CRON_LEVEL - 1);
    cluster.off(24 * HOUR_MS);
    expect(cluster.book.all().map(({ run }) => run?.sinceMs)).toEqual([
      cluster.wallMs,
      cluster.wallMs,
    ]);
  });
});

test('a schedule keeps its former days until all nodes read it as cron does', () => {
  const job = '  job: { run: x, schedule: "0 3 */2 * 1" }';
  const cluster = new TaskCluster(job, Date.UTC(2026, 11, 2), CRON_LEVEL - 1);
  const runsOn = (day: number): boolean => {
    cluster.until(Date.UTC(2026, 11, day, 4));
    const isRunning = cluster.status().run !== undefined;
    cluster.end();
    return isRunning;
  };
  expect(runsOn(3)).toBe(true);
  cluster.level = CRON_LEVEL;
  cluster.settle();
  expect([5, 7, 9, 14, 21].filter(runsOn)).toEqual([7, 21]);
});

test.each([
  ['beside another one', '  stays: { run: "true" }'],
  ['as the last one', '  {}'],
])('a task that is removed %s causes nothing at its due time', (_, rest) => {
  const cluster = hourly();
  cluster.configure(rest);
  cluster.until(noon + 1000);
  expect(cluster.deadline).toBeUndefined();
});
