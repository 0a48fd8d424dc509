import { expect, test } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { Prng } from '../../../src/base/prng.ts';
import { CommitQuestions } from '../../../src/core/raft/commit-questions.ts';

test('a late reply to a former run answers no read, also if its round is greater', () => {
  const questions = new CommitQuestions(new Prng(1));
  const round = questions.ask(7, instant(0));
  questions.answered(round + 1000, 20);
  expect(questions.takeConfirmed(25)).toEqual([]);
  questions.answered(round, 24);
  expect(questions.takeConfirmed(25)).toEqual([{ id: 7, index: 24 }]);
});
