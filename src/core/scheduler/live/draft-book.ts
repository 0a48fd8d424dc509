import type { Links } from '../links.ts';
import type { NodeView } from '../nodes.ts';
import type { Situation } from '../situation.ts';
import type { Instance } from '../units.ts';
import { type Draft, DraftPad } from './draft.ts';
import type { StepIndex } from './judge.ts';
import { type OrphanDraft, orphanDrafts } from './orphan-actions.ts';
import type { Verdict } from './verdict.ts';

export interface ActionInput {
  readonly situation: Situation;
  readonly verdicts: readonly Verdict[];
  readonly steps: StepIndex;
  readonly links: Links;
}

/** The actions of one plan, by their instances and by the steps of the policy. */
export class DraftBook {
  readonly pad: DraftPad = new DraftPad();
  readonly orphans: readonly OrphanDraft[];
  readonly ofInstance: readonly Draft[][];
  readonly byStep: Map<string, Draft> = new Map();
  /** Indexes of the parts that have a promotion. */
  readonly promoting: Set<number> = new Set();

  constructor(situation: Situation) {
    this.orphans = situation.orphans.flatMap((orphan) => orphanDrafts(situation, orphan, this.pad));
    this.ofInstance = situation.instances.map(() => []);
  }

  add(instance: Instance, draft: Draft): Draft {
    this.ofInstance[instance.index]?.push(draft);
    if (draft.action === 'promote') this.promoting.add(instance.part);
    return draft;
  }

  find(instance: Instance, action: Draft['action'], node: NodeView): Draft | undefined {
    return this.ofInstance[instance.index]?.find(
      (draft) => draft.action === action && draft.node === node.id,
    );
  }
}

/** Whether an instance can be on a node: a copy of a clone belongs to one. */
export function isHere(instance: Instance, node: NodeView): boolean {
  return instance.home === undefined || instance.home === node.index;
}
