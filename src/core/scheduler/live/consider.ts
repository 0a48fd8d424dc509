import type { Snapshot } from '../../../model/plan.ts';
import { desiredCopies } from '../desired-copies.ts';
import { readLinks } from '../links.ts';
import { readSituation, type Situation } from '../situation.ts';
import { readTies, type Ties } from '../ties.ts';
import { type Answer, askPolicy } from './ask-policy.ts';
import { indexSteps, type JudgeInput, reachVerdicts } from './judge.ts';
import type { Verdict } from './verdict.ts';

/** Everything that a plan and its explanations are made from. */
export interface Considered extends JudgeInput {
  readonly situation: Situation;
  readonly answer: Answer;
  readonly ties: Ties;
  /** The verdicts by instance. */
  readonly verdicts: readonly Verdict[];
}

/** Reads the facts, asks the policy, and decides about each instance. */
export function consider(given: Snapshot): Considered {
  const copies = desiredCopies(given);
  const { snapshot } = copies;
  const situation = readSituation(snapshot);
  const ties = readTies(situation);
  const links = readLinks(situation);
  const answer = askPolicy(snapshot, situation, ties, copies);
  const steps = indexSteps(situation, answer);
  const input = { situation, links, answer, steps };
  return { ...input, ties, verdicts: reachVerdicts(input) };
}
