import { sortedTexts } from '../base/order.ts';
import { schedule } from '../core/scheduler/schedule.ts';
import { ClusterState } from '../core/store/cluster-state.ts';
import type { NodeId } from '../model/ids.ts';
import type { Assignment, Plan, PlannedAction } from '../model/plan.ts';
import type { Reason } from '../model/reason.ts';
import type { KeptDecision } from '../model/saved-state.ts';

/** Where an instance was to run, and why there. */
export interface ReplayedPlacement {
  readonly node: NodeId | undefined;
  readonly role: 'promoted' | undefined;
  readonly reason: Reason;
}

/** One thing that is decided otherwise today. */
export type Difference =
  | {
      readonly kind: 'seat';
      readonly instance: string;
      readonly then: ReplayedPlacement | undefined;
      readonly today: ReplayedPlacement | undefined;
    }
  /** An action of one of both only, or one that may be done now in one of both only. */
  | {
      readonly kind: 'action';
      readonly action: string;
      readonly then: ActionState;
      readonly today: ActionState;
    };

export type ActionState = 'absent' | 'ready' | 'under way' | 'waiting' | 'blocked';

/** A decision, decided again. */
export interface Replay {
  readonly decision: number;
  /** The places and actions are equal; the texts of the reasons may differ. */
  readonly same: boolean;
  readonly differences: readonly Difference[];
  /** What this program decides. */
  readonly plan: Plan;
}

/** Decides again on what a leader saw. Throws a `RangeError` where the state is damaged. */
export function replay(kept: KeptDecision): Replay {
  const input = ClusterState.fromImage(kept.state.image).schedulerInput(kept.state.wallMs);
  if (input === undefined) throw new RangeError("'config' is missing");
  const plan = schedule(input);
  const differences = [
    ...placementDifferences(kept.plan, plan),
    ...actionDifferences(kept.plan, plan),
  ];
  return { decision: kept.decision, same: differences.length === 0, differences, plan };
}

function placementDifferences(then: Plan, today: Plan): readonly Difference[] {
  const before = placementsOf(then);
  const after = placementsOf(today);
  return sortedTexts(new Set([...before.keys(), ...after.keys()])).flatMap((instance) => {
    const a = before.get(instance);
    const b = after.get(instance);
    if (a?.node === b?.node && a?.role === b?.role) return [];
    return [{ kind: 'seat', instance, then: a, today: b }];
  });
}

function placementsOf({ assignments }: Plan): ReadonlyMap<string, ReplayedPlacement> {
  return new Map(
    assignments.map(({ instance, node, role, reason }: Assignment) => [
      instance,
      { node, role, reason },
    ]),
  );
}

function actionDifferences(then: Plan, today: Plan): readonly Difference[] {
  const before = statesOf(then);
  const after = statesOf(today);
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((action) => {
    const a = before.get(action) ?? 'absent';
    const b = after.get(action) ?? 'absent';
    return a === b ? [] : [{ kind: 'action', action, then: a, today: b }];
  });
}

function statesOf({ actions }: Plan): ReadonlyMap<string, ActionState> {
  return new Map(actions.map((action) => [action.id, stateOf(action)]));
}

function stateOf({ inFlight, blockedBy, after }: PlannedAction): ActionState {
  if (inFlight) return 'under way';
  if (blockedBy !== undefined) return 'blocked';
  return after.length > 0 ? 'waiting' : 'ready';
}
