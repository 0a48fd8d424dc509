import { describe, expect, test } from 'vitest';
import { instant } from '../../../../src/base/instant.ts';
import type { FitFinding } from '../../../../src/features/fit/model/fit-finding.ts';
import { type FitCopy, FitWatch } from '../../../../src/features/fit/node/fit-watch.ts';
import { instanceId } from '../../../../src/model/ids.ts';
import type { Unfit } from '../../../../src/model/status.ts';

const fit = { everyMs: 1000, forMs: 10_000 };
const good: FitFinding = { kind: 'good' };
const bad: FitFinding = { kind: 'bad', reason: 'only 3 % of the disk is free', isBehind: false };
const unknown: FitFinding = { kind: 'unknown', reason: 'no connection', isBehind: true };

/** A copy whose changes reach the log immediately; time passes with each check. */
class Checked {
  readonly #watch = new FitWatch();
  #copy: FitCopy = { instance: instanceId('db:0'), assignment: 7, fit, unfit: undefined };
  #nowMs = 0;
  /** The node is paused for a moment during each check. */
  isInterrupted = false;

  constructor(unfit?: Unfit) {
    this.#know(unfit);
  }

  #know(unfit: Unfit | undefined): void {
    this.#copy = { ...this.#copy, unfit };
    this.#watch.follow([this.#copy], instant(this.#nowMs));
  }

  /** What is reported after each finding, and when. */
  find(...findings: readonly FitFinding[]): readonly string[] {
    return findings.flatMap((finding) => {
      this.#nowMs = this.#watch.deadline() ?? Number.NaN;
      expect(this.#watch.takeDue(instant(this.#nowMs))).toEqual([this.#copy]);
      expect(this.#watch.takeDue(instant(this.#nowMs + 60_000))).toEqual([]);
      if (this.isInterrupted) this.#watch.interrupt();
      const news = this.#watch.checked(this.#copy, finding, instant(this.#nowMs));
      if (news === undefined) return [];
      this.#know(news.unfit && { ...news.unfit, sinceMs: this.#nowMs, index: 1 });
      const text = news.unfit === undefined ? 'fit' : `unfit: ${news.unfit.reason}`;
      return [`${this.#nowMs} ${text}${news.unfit?.isBehind === true ? ' (behind)' : ''}`];
    });
  }
}

describe('a copy with conditions', () => {
  test('is unfit after two bad checks in a row, and reports that once', () => {
    const copy = new Checked();
    expect(copy.find(bad, good, bad, good)).toEqual([]);
    expect(copy.find(bad, bad, bad, bad)).toEqual(['5000 unfit: only 3 % of the disk is free']);
  });

  test('is not made unfit by checks during a pause of its node, or on both sides of it', () => {
    const copy = new Checked();
    copy.find(bad);
    copy.isInterrupted = true;
    expect(copy.find(bad, bad, bad)).toEqual([]);
    copy.isInterrupted = false;
    expect([copy.find(bad).length, copy.find(bad).length]).toEqual([0, 1]);
  });

  test('is fit again after good checks for a while, and a bad one begins the wait again', () => {
    const copy = new Checked({ reason: 'slow', sinceMs: 0, index: 1 });
    const nine = Array.from({ length: 9 }, () => good);
    expect(copy.find(...nine, bad, good, ...nine)).toEqual([]);
    expect(copy.find(good)).toEqual(['20000 fit']);
  });

  test('is fit after its first good check when it has just started', () => {
    expect(new Checked({ sinceMs: 0, index: 1 }).find(unknown, bad, good)).toEqual(['2000 fit']);
  });

  test('counts as unfit if a condition cannot be checked for 10 s', () => {
    const copy = new Checked();
    const ten = Array.from({ length: 10 }, () => unknown);
    expect(copy.find(...ten)).toEqual([]);
    expect(copy.find(unknown)).toEqual(['10000 unfit: no connection (behind)']);
  });

  test('reports that its data is old now, if it was unfit for another reason', () => {
    const copy = new Checked({ reason: 'slow', sinceMs: 0, index: 1 });
    const behind = { ...bad, isBehind: true };
    expect(copy.find(behind, behind)).toEqual([
      '1000 unfit: only 3 % of the disk is free (behind)',
    ]);
  });

  test('does not take the answer to a check of an earlier start', () => {
    const watch = new FitWatch();
    const copy = {
      instance: instanceId('db:0'),
      assignment: 7,
      fit,
      unfit: { sinceMs: 0, index: 1 },
    };
    watch.follow([copy], instant(0));
    watch.takeDue(instant(0));
    watch.follow([{ ...copy, assignment: 8 }], instant(10));
    expect(watch.checked(copy, good, instant(20))).toBeUndefined();
    expect(watch.takeDue(instant(20))).toMatchObject([{ assignment: 8 }]);
  });
});
