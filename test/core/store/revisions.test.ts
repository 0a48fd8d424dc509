import { describe, expect, test } from 'vitest';
import { keepRevision } from '../../../src/core/store/revisions.ts';
import { emptyState, type State } from '../../../src/core/store/state.ts';
import {
  isFromFile,
  REVISION_TEXTS_MAX,
  REVISIONS_KEPT,
} from '../../../src/model/config-revision.ts';
import { KEPT_LEVEL } from '../../../src/model/levels.ts';

function withRevisions(texts: readonly (string | undefined)[]): State {
  const state = emptyState();
  for (const [i, text] of texts.entries()) {
    state.configVersion = i + 1;
    state.configSource = text;
    keepRevision(state, 1000 + i, 'root', `change ${i + 1}`);
  }
  return state;
}

describe('revisions of the configuration', () => {
  test('each is kept with its author, time and command, the newest last', () => {
    const { revisions } = withRevisions(['a', undefined, 'c']);
    expect(revisions).toEqual([
      { version: 1, atMs: 1000, by: 'root', what: 'change 1', text: 'a' },
      { version: 2, atMs: 1001, by: 'root', what: 'change 2', text: undefined },
      { version: 3, atMs: 1002, by: 'root', what: 'change 3', text: 'c' },
    ]);
  });

  test('the oldest go when there are too many', () => {
    const texts = Array.from({ length: REVISIONS_KEPT + 5 }, (_, i) => `text ${i}`);
    const { revisions } = withRevisions(texts);
    expect(revisions).toHaveLength(REVISIONS_KEPT);
    expect(revisions[0]?.version).toBe(6);
  });

  test('the last file stays with its text, however many commands follow, from its feature level on', () => {
    const lastFile = (level: number): string | undefined => {
      const state = { ...emptyState(), level, configSource: 'the file' };
      keepRevision(state, 0, 'root', 'applied cluster.yaml');
      state.configSource = 'x'.repeat(REVISION_TEXTS_MAX / 10);
      for (let i = 0; i < REVISIONS_KEPT + 5; i += 1) keepRevision(state, i, 'root', 'a command');
      return state.revisions.find(isFromFile)?.text;
    };
    expect([lastFile(KEPT_LEVEL - 1), lastFile(KEPT_LEVEL)]).toEqual([undefined, 'the file']);
  });

  test('of large texts only the newest are kept, and always the one to go back to', () => {
    const large = 'x'.repeat(REVISION_TEXTS_MAX * 0.6);
    const kept = withRevisions(['small', large, large, large]).revisions;
    expect(kept.map(({ text }) => text?.length)).toEqual([
      undefined,
      undefined,
      large.length,
      large.length,
    ]);
    expect(kept).toHaveLength(4);
  });
});
