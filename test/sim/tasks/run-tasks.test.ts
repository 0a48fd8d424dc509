import { describe, expect, test } from 'vitest';
import { TaskBook } from '../../../src/features/tasks/state/task-book.ts';
import { TaskLeader } from '../../../src/features/tasks/state/task-leader.ts';
import { replaceMethod } from '../bugs/bug.ts';
import { TaskHost } from '../features/tasks.ts';
import { runTasks } from './run-tasks.ts';

/** Few, because `npm run soak` runs many. */
const seeds = [2, 3] as const;

/** Deliberate mistakes, and the check that notices each. */
const bugs = [
  {
    rule: 'due-forgotten',
    what: 'a leader that leaves out every due time that follows soon',
    begin: () =>
      replaceMethod(TaskLeader, 'found', (found, [answers]) =>
        found(
          answers.map((answer) => {
            const { nextMs, afterMs } = answer;
            const isSoon = nextMs !== undefined && nextMs - afterMs === 10_000;
            return isSoon ? { ...answer, nextMs: nextMs + 10_000 } : answer;
          }),
        ),
      ),
  },
  {
    rule: 'wrong-due',
    what: 'a calendar that is one second late',
    begin: () =>
      replaceMethod(TaskLeader, 'found', (found, [answers]) =>
        found(answers.map((answer) => ({ ...answer, nextMs: (answer.nextMs ?? 0) + 1000 }))),
      ),
  },
  {
    rule: 'due-lost',
    what: 'a state that forgets what waits while a run ends',
    begin: () =>
      replaceMethod(TaskBook, 'put', (put, [status], book) => {
        const { waiting, ...rest } = status;
        const hadRun = book.get(status.task)?.run !== undefined;
        put(hadRun && status.run === undefined && waiting !== undefined ? rest : status);
      }),
  },
  {
    rule: 'two-runs',
    what: 'a host that does not know which commands it has begun',
    begin: () => replaceMethod(TaskHost, 'knows', () => false),
  },
] as const;

describe('many tasks while the clocks are changed, under faults', () => {
  test('are due exactly when a second calendar says so, and equal seeds give equal runs', () => {
    const results = seeds.map((seed) => runTasks(seed));
    expect(results.filter(({ failure }) => failure !== undefined)).toEqual([]);
    expect(results.reduce((sum, { handled }) => sum + handled, 0)).toBeGreaterThan(2500);
    expect(results.reduce((sum, { leaders }) => sum + leaders, 0)).toBeGreaterThan(seeds.length);
    expect(runTasks(seeds[0])).toEqual(results[0]);
  });

  test.each(bugs)('find $what', ({ rule, begin }) => {
    const repair = begin();
    try {
      const found = seeds.map((seed) => runTasks(seed).failure?.rule);
      expect(found).toContain(rule);
    } finally {
      repair();
    }
  });
});
