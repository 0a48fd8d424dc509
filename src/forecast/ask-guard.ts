/** The questions of commands to the guard, on a saved state. */

import { Guard, type Place, type Restart } from '../core/scheduler/faults/guard.ts';
import { consider } from '../core/scheduler/live/consider.ts';
import { ClusterState } from '../core/store/cluster-state.ts';
import { instanceId, type NodeId, primitiveOf } from '../model/ids.ts';
import type { SavedState } from '../model/saved-state.ts';
import type { Harm } from '../model/standing/harm.ts';
import { DryRun } from './dry-run.ts';
import { type Forecast, forecast } from './forecast.ts';
import { noQuestion, type Question } from './question.ts';

/** A voluntary stop. */
export type Stop =
  | {
      readonly kind: 'shift';
      readonly change: Partial<Question>;
      /** Its host goes down, also with resources in maintenance. */
      readonly off?: NodeId | undefined;
      /** The primitives that are meant to stop. */
      readonly meant?: readonly string[] | undefined;
    }
  | ({ readonly kind: 'restart' } & Restart);

export function harmOf(saved: SavedState, stop: Stop): Harm | undefined {
  const guard = guardOf(saved);
  if (stop.kind === 'restart') return guard.againstRestart(stop);
  const { off, meant = [] } = stop;
  const question = { ...noQuestion, ...stop.change };
  const before = endOf(forecast(saved, noQuestion));
  const after = endOf(forecast(saved, question));
  return guard.againstShift({
    before: before.filter(({ instance }) => !meant.includes(primitiveOf(instance))),
    after: after.filter(({ node }) => node !== off),
    isOfNode: question.standby.length + question.fail.length > 0,
  });
}

export function guardOf({ image, wallMs }: SavedState): Guard {
  return new Guard(consider(new DryRun(ClusterState.fromImage(image), wallMs).input()));
}

export function endOf({ after }: Forecast): readonly Place[] {
  return Object.entries(after).flatMap(([id, places]) =>
    places.map(({ node, role }) => ({
      instance: instanceId(id),
      node,
      isPromoted: role === 'promoted',
    })),
  );
}
