import { describe, expect, test } from 'vitest';
import { progressText, unlistedPartsText } from '../../../../src/features/tasks/cli/part-lines.ts';
import { paintFor } from '../../../../src/screen/paint.ts';

const plain = paintFor(false, {});

/** The line of a run of which half is done. */
function line(width: number, total = 40, failed = 0): string {
  const done = total / 2;
  return progressText({ total, done, failed, running: 6, nodes: 3 }, 8000, width, plain);
}

describe('the progress of a run with parts', () => {
  test('is a bar with everything else behind it', () => {
    expect(line(80)).toBe('████████████░░░░░░░░░░░░ 20 of 40 parts done, on 3 nodes, 8 s');
  });

  test('names the failures in a narrow terminal too, with a shorter bar or none', () => {
    expect(line(40, 40, 1)).toBe('█████░░░░ 20 of 40 parts done, 1 failed');
    expect(line(40, 10_000, 12)).toBe('5000 of 10000 parts done, 12 failed');
  });

  test('never takes a second line', () => {
    for (let width = 1; width <= 100; width += 1) {
      expect(line(width, 10_000, 12).length).toBeLessThanOrEqual(Math.max(1, width - 1));
    }
  });
});

describe('parts without a record', () => {
  const ended = { count: 200, run: 200, done: 198 };

  test('are named, because their node may be down', () => {
    const text = 'it did not run, or its node does not answer';
    expect(unlistedPartsText({ ...ended, left: '17,30' }, [{ part: 30 }])).toBe(
      `no record of part 17: ${text}`,
    );
    expect(unlistedPartsText({ ...ended, done: 190, left: '17,30-38' }, [{ part: 30 }])).toMatch(
      /^no record of parts 17,31-38: they /,
    );
  });

  test('are counted where a newer run has replaced their numbers', () => {
    expect(unlistedPartsText(ended, [{ part: 17 }])).toMatch(/^no record of 1 part: /);
  });

  test('do not exist after a success, and while the run goes on', () => {
    expect(unlistedPartsText({ ...ended, done: 200 }, [])).toBeUndefined();
    expect(unlistedPartsText({ ...ended, left: '17,30' }, [{ part: 17 }, { part: 30 }])).toBe(
      undefined,
    );
    expect(unlistedPartsText(undefined, [])).toBeUndefined();
  });
});
