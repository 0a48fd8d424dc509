/**
 * Turns decisions into actions. The verdicts say where each instance should be, the steps of the policy say how it gets
 * there. The policy assumes that everything is probed, and its steps leave out orders in progress and lost nodes. They
 * are added here, in two passes:
 *
 * 1. `collect-actions.ts`: orders in progress, probes of unknown states, the steps of the policy, and stops of instances
 *    that run where they should not.
 * 2. `action-waits.ts`: what each action must wait for (`before`) and what prevents it (`blocked`). `sequence.ts` then
 *    sorts the actions, and blocks those that wait for a blocked one.
 *
 * So an action is in progress (`inFlight`), blocked, waiting, or ready. The leader orders the ready ones
 * (`core/transition`), and each result leads to a new plan.
 *
 * Invariants:
 *  - An order in progress is not planned a second time: the step of the policy becomes the order.
 *  - A start waits for all probes, stops and migrations of its instance, on all nodes.
 *  - A live migration that has arrived is completed first. One that did not finish is stopped on its target only after
 *    the instance has ended on its source.
 *  - While a node that is gone may still run an exclusive instance, its start is blocked (`lost-owners.ts`). The same
 *    is true for a promotion while that node may hold the promoted role.
 *  - No action is ready while the store would refuse it because of a run on record (`run-waits.ts`).
 *  - Resources and nodes in maintenance get no new actions except probes, and stops on a node that leaves the cluster.
 */

import { findWaits, type Waits } from './action-waits.ts';
import { collectActions } from './collect-actions.ts';
import type { Draft, DraftMarks } from './draft.ts';
import type { ActionInput } from './draft-book.ts';

export interface Drafts extends Waits {
  readonly all: readonly Draft[];
  /** An empty set for marks of these actions. */
  readonly marks: DraftMarks;
}

export function planActions(input: ActionInput): Drafts {
  const book = collectActions(input);
  const waits = findWaits(input, book);
  const all = [book.orphans.map((orphan) => orphan.draft), ...book.ofInstance].flat();
  return { all, ...waits, marks: book.pad.marks() };
}
