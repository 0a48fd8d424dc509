import type { ActionState, Difference, Replay, ReplayedPlacement } from '../../forecast/replay.ts';
import type { PlannedAction } from '../../model/plan.ts';
import { reasonText } from '../../model/reason-text.ts';
import type { DecisionSummary, KeptDecision } from '../../model/saved-state.ts';
import { utcText } from '../../model/text/utc-time.ts';
import type { Paint } from '../../screen/paint.ts';
import { safeText } from '../../screen/safe-text.ts';
import { tableLines } from '../../screen/table.ts';

/** `holdfast decision list`. */
export function decisionTable(
  decisions: readonly DecisionSummary[],
  width: number,
  paint: Paint,
): readonly string[] {
  const rows = decisions.map(({ decision, wallMs, actions }) => {
    return [String(decision), utcText(wallMs), actions.join(', ')];
  });
  return tableLines(['decision', 'time', 'first actions'], rows, width, paint);
}

/** `decision 71, 2026-11-20T14:00:00Z, by alpha of cluster demo`. */
export function decisionTitle({ decision, state }: KeptDecision): string {
  const { wallMs, node, cluster, version } = state;
  return safeText(
    `decision ${decision}, ${utcText(wallMs)}, by ${node} of cluster ${cluster} (holdfast ${version})`,
  );
}

export function actionLines(actions: readonly PlannedAction[], paint: Paint): readonly string[] {
  if (actions.length === 0) return ['  no actions'];
  return actions.map(({ id, reason, inFlight, after, blockedBy }) => {
    const why = `${id}, because ${reasonText(reason)}`;
    if (inFlight) return safeText(`  running    ${why}`);
    if (blockedBy !== undefined) {
      return paint('bad', safeText(`  blocked    ${why} (${reasonText(blockedBy)})`));
    }
    return after.length === 0
      ? paint('strong', safeText(`  now        ${why}`))
      : safeText(`  later      ${why} (after ${after.join(', ')})`);
  });
}

/** Whether today's program decides the same, and what it does otherwise. */
export function replayLines(found: Replay, version: string, paint: Paint): readonly string[] {
  const { same, differences, plan } = found;
  if (same) {
    const count = plan.actions.length;
    const what = count === 1 ? '1 action' : `${count} actions`;
    return [paint('good', `holdfast ${version} makes the same decision (${what})`)];
  }
  return [
    paint('bad', `holdfast ${version} makes a different decision:`),
    ...differences.map((difference) => safeText(`  ${differenceText(difference)}`)),
  ];
}

const states: Readonly<Record<ActionState, string>> = {
  absent: 'not planned',
  ready: 'now',
  'under way': 'running',
  waiting: 'later',
  blocked: 'blocked',
};

function differenceText(difference: Difference): string {
  if (difference.kind === 'action') {
    const { action, then, today } = difference;
    return `${action}: recorded: ${states[then]}; this version: ${states[today]}`;
  }
  const { instance, then, today } = difference;
  return `${instance}: recorded: ${placementText(then)}; this version: ${placementText(today)}`;
}

function placementText(placement: ReplayedPlacement | undefined): string {
  if (placement === undefined) return 'unknown';
  const { node, role, reason } = placement;
  const place = node === undefined ? 'nowhere' : `${role ?? ''} on ${node}`.trim();
  return `${place}, because ${reasonText(reason)}`;
}
