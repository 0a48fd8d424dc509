import { describe, expect, test } from 'vitest';
import { AppliedLog } from '../../../src/core/node/log/applied-log.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';
import { firstRelease, lastRelease } from '../../machines/former-release.ts';
import {
  hashesOf,
  hashOf,
  readRecording,
  recordingNames,
  type StateHashes,
  type Step,
} from './recorded/recording.ts';

const FIRST_RELEASED_LEVEL = 4;

/** The first release lacks this list. Today's store always writes it, so with that release's log it must stay empty. */
const addedSinceFirst: StateHashes = { interrupted: hashOf([]) };

function firstDifference(steps: readonly Step[], added: StateHashes): string | undefined {
  const log = new AppliedLog(undefined);
  for (const { entries, state } of steps) {
    const applied = entries.map((it) => `${it.index} ${log.apply(it)?.command.kind ?? it.kind}`);
    const expected = { ...added, ...state };
    const actual = hashesOf(log.state.snapshot());
    const parts = Object.keys({ ...expected, ...actual }).filter(
      (key) => expected[key] !== actual[key],
    );
    if (parts.length === 0) continue;
    return `the states differ in ${parts.join(', ')} after one of these entries: ${applied.join(', ')}`;
  }
  return undefined;
}

// During an upgrade two releases apply the same log. Nodes never compare their states, so a difference would go unnoticed.
describe('recorded logs of earlier releases', () => {
  const names = recordingNames();

  test.each(names)('%s gives the states that its release had', (name) => {
    const { commit, logs } = readRecording(name);
    const added = commit.startsWith(firstRelease) ? addedSinceFirst : {};
    expect(logs.flat()).not.toHaveLength(0);
    for (const [at, steps] of logs.entries()) {
      const difference = firstDifference(steps, added);
      if (difference !== undefined) expect.fail(`log ${at + 1}: ${difference}`);
    }
  });

  test('every earlier feature level has a log, and so has the last release', () => {
    const advice = 'see "Releases" in CONTRIBUTING.md';
    const levels = names.map((name) => Number.parseInt(name, 10));
    for (let level = FIRST_RELEASED_LEVEL; level < FEATURE_LEVEL; level += 1) {
      expect(levels, advice).toContain(level);
    }
    expect(names.join(), advice).toContain(`-${lastRelease.slice(0, 8)}`);
  });
});
