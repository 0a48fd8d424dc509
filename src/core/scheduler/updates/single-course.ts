/** The update of a resource without turns: it keeps its definition until its node is prepared, and then restarts as a whole. */

import type { UpdateStep, UpdateWait } from '../../../model/updates/update-status.ts';
import { endsByItself, isBusy, isInterrupted, preparationWait } from './update-copies.ts';
import type { Course, CourseInput } from './update-course.ts';

export type SingleInput = Pick<CourseInput, 'situation' | 'update' | 'copies' | 'isForecast'>;

/** `fellows`: the related resources of the same change. Their new definitions may need each other, so all restart together. */
export function singleCourse(input: SingleInput, fellows: readonly SingleInput[]): Course {
  const {
    situation,
    update,
    copies: [copy],
  } = input;
  if (situation.facts.halt !== undefined) return waiting(undefined);
  if (copy?.hold !== undefined && copy.due.length > 0)
    return waiting({ kind: 'held', reason: copy.hold });
  if (!update.isReleased) {
    const [wait] = [input, ...fellows].flatMap((it) => obstacleOf(it) ?? []);
    return wait === undefined ? taking({ kind: 'release' }) : waiting(wait);
  }
  if (update.halt !== undefined) return waiting(undefined);
  if (copy !== undefined && isBusy(copy)) return waiting({ kind: 'busy' });
  const [reason] = copy?.actions.flatMap(({ blockedBy }) => blockedBy ?? []) ?? [];
  const isOpen = copy !== undefined && reason !== undefined && isInterrupted(copy);
  return isOpen ? waiting({ kind: 'held', reason }) : taking({ kind: 'end' });
}

function obstacleOf({
  situation,
  update,
  copies: [copy],
  isForecast,
}: SingleInput): UpdateWait | undefined {
  if (update.isReleased || copy?.hold !== undefined) return undefined;
  const isMoving = copy?.actions.some(
    ({ action, instance }) => action !== 'probe' && copy.due.some((it) => it.instance === instance),
  );
  if (copy !== undefined && isInterrupted(copy) && !isMoving)
    return preparationWait(update, copy, isForecast);
  if (!update.isNew) return undefined;
  // It has to start anyway, and does that with the new definition unless a node has found that this would fail.
  return update.preparation?.reports.flatMap(({ node, lack }): readonly UpdateWait[] =>
    lack !== undefined && situation.nodeIndex.has(node)
      ? [{ kind: 'unprepared', lack: { ...lack, node } }]
      : [],
  )[0];
}

function waiting(wait: UpdateWait | undefined): Course {
  return { steps: [], wait, isActive: wait !== undefined && endsByItself(wait), times: [] };
}

function taking(step: UpdateStep): Course {
  return { steps: [step], wait: undefined, isActive: true, times: [] };
}
