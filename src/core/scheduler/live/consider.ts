import { withMeasuredUses } from '../../../model/feature-model.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { Snapshot } from '../../../model/plan.ts';
import { desiredCopies } from '../desired-copies.ts';
import { FaultTable } from '../faults/fault-table.ts';
import { readLinks } from '../links.ts';
import { readSituation, type Situation } from '../situation.ts';
import { readTies, type Ties } from '../ties.ts';
import { asWritten, splitWarmGroups } from '../warm-split.ts';
import { type Answer, askPolicy } from './ask-policy.ts';
import { indexSteps, type JudgeInput, reachVerdicts } from './judge.ts';
import {
  servesMore,
  softStandbys,
  withoutChecks,
  withoutStandby,
  withTrueCauses,
} from './soft-standby.ts';
import type { Verdict } from './verdict.ts';

/** Everything that a plan and its explanations are made from. */
export interface Considered extends JudgeInput {
  readonly situation: Situation;
  readonly answer: Answer;
  readonly ties: Ties;
  readonly faults: FaultTable;
  /** Gives reasons the names of the configuration, before they leave the scheduler. */
  readonly written: <T>(value: T) => T;
  /** The verdicts by instance. */
  readonly verdicts: readonly Verdict[];
}

/** Reads the facts, asks the policy, and decides about each instance. */
export function consider(given: Snapshot): Considered {
  const kept = considerOnce(given, new Set());
  const soft = softStandbys(kept.situation);
  if (soft.size === 0) return kept;
  const open = withoutStandby(given, soft);
  const suspended = considerOnce(open, soft);
  if (servesMore(suspended, kept)) return suspended;
  const unchecked = withoutChecks(open);
  if (unchecked && servesMore(considerOnce(unchecked, soft), kept)) return suspended;
  return { ...kept, verdicts: withTrueCauses(kept, suspended) };
}

/** `avoided`: the nodes whose soft standby is suspended. */
function considerOnce(given: Snapshot, avoided: ReadonlySet<NodeId>): Considered {
  const config = withMeasuredUses(given.config, given.status);
  const whole = config === given.config ? given : { ...given, config };
  const split = splitWarmGroups(whole);
  const copies = desiredCopies(split);
  const { snapshot } = copies;
  const situation = readSituation(snapshot);
  const ties = readTies(situation);
  const links = readLinks(situation);
  const faults = new FaultTable(situation, ties, avoided);
  const answer = askPolicy(snapshot, faults, copies);
  const steps = indexSteps(situation, answer);
  const input = { situation, links, answer, steps };
  const written = split === whole ? <T>(value: T): T => value : asWritten;
  return { ...input, ties, faults, written, verdicts: reachVerdicts(input) };
}
