import { describe, expect, test } from 'vitest';
import { positions } from '../../../src/features/positions/state.ts';
import { LocalWork } from '../../../src/features/tasks/node/local-work.ts';
import { replaceMethod } from '../bugs/bug.ts';
import { LocalHost } from './local-host.ts';
import { runLocalTasks } from './run-local-tasks.ts';

/** A pair. `npm run sim -- tasks --without-quorum` runs many seeds. */
const SEED = 3;

/** Deliberate mistakes, and the check that notices each. */
const bugs = [
  {
    rule: 'task-late',
    what: 'a node that waits for a quorum',
    begin: () => replaceMethod(LocalHost, 'perform', () => undefined),
  },
  {
    rule: 'two-runs',
    what: 'a node that forgets its own run',
    begin: () => replaceMethod(LocalWork, 'isBusy', () => false),
  },
  {
    rule: 'late-save',
    what: 'a state that takes each save for one of the present owner',
    begin: () => {
      const { apply } = positions;
      positions.apply = (state, command, entry) => {
        const order = command.kind === 'save' ? command.run : 0;
        const owners = entry.members().map(({ node }) => ({ node, order }));
        return apply(state, command, { ...entry, ownersOf: () => owners });
      };
      return () => Object.assign(positions, { apply });
    },
  },
] as const;

describe('tasks that also run without a quorum, under faults', () => {
  test('begin at each due time and are recorded, and no late save of a position counts', () => {
    const result = runLocalTasks(SEED);
    expect(result.failure).toBeUndefined();
    for (const count of [result.checked, result.recorded, result.saved, result.refused]) {
      expect(count).toBeGreaterThan(2);
    }
  });

  test('begin beside no run that the end of the lease has frozen', () => {
    expect(runLocalTasks(7).failure).toBeUndefined();
  });

  test.each(bugs)('find $what', ({ rule, begin }) => {
    const repair = begin();
    try {
      expect(runLocalTasks(SEED).failure?.rule).toBe(rule);
    } finally {
      repair();
    }
  });
});
