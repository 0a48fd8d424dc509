import type { Reason } from '../model/reason.ts';
import type { Remedy } from '../model/survival.ts';
import type { UpdateProgress, UpdateStatus } from '../model/updates/update-status.ts';
import { progressText, revisionsText, updateName } from '../model/updates/update-text.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';

export interface ShownUpdate {
  readonly update: UpdateStatus;
  readonly progress: UpdateProgress;
}

export function updatesIn(status: Pick<StatusReport, 'facts' | 'updates'>): readonly ShownUpdate[] {
  return (status.facts.updates ?? []).flatMap((update) => {
    const progress = status.updates?.find(({ resource }) => resource === update.resource);
    return progress === undefined ? [] : [{ update, progress }];
  });
}

export function updateProblems(status: StatusReport): readonly StatusProblem[] {
  return updatesIn(status).map(updateProblem);
}

export function updateProblem(shown: ShownUpdate): StatusProblem {
  const { update, progress } = shown;
  const { resource, halt } = update;
  if (halt !== undefined) {
    const remedies = remediesOf(update);
    const next = remedies[0]?.command;
    return { ...problem('warning', 'update-stopped', resource, haltText(shown), next), remedies };
  }
  const text = `${updateName(update)}: ${progressText(update, progress)}`;
  if (!needsHelp(progress)) return problem('note', 'update-running', resource, text);
  const next = `if an interruption is acceptable: holdfast resource restart ${resource} --together`;
  return problem('warning', 'update-waits', resource, text, next);
}

/** An update continues after these by itself. */
const intended: readonly Reason['rule'][] = [
  'cluster-maintenance',
  'node-maintenance',
  'resource-maintenance',
  'unmanaged',
];

export function needsHelp({ isActive, wait }: UpdateProgress): boolean {
  if (isActive || wait === undefined) return false;
  return wait.kind !== 'held' || !intended.includes(wait.reason.rule);
}

/** Why it has stopped, and which revision runs where. */
function haltText({ update, progress }: ShownUpdate): string {
  const { halt, isNew, turns } = update;
  const isMoving = halt?.isPaused === false && (turns.length > 0 || progress.wait !== undefined);
  const sentences = [
    `${updateName(update)} has stopped: ${halt?.text}`,
    ...(halt?.laterText === undefined ? [] : [`After that ${halt.laterText}`]),
    ...(isNew ? [`Now ${revisionsText(progress)}`] : []),
    ...(isMoving ? [`In progress: ${progressText(update, progress)}`] : []),
    ...(!isNew && progress.copies.some(({ isDue }) => isDue)
      ? ['The other copies are not restarted']
      : []),
  ];
  return sentences.map((sentence) => sentence.replace(/\.$/, '')).join('. ');
}

function remediesOf({ resource, isNew, former }: UpdateStatus): readonly Remedy[] {
  const again = {
    text: 'after a repair on the nodes, try again',
    command: `holdfast resource cleanup ${resource}`,
  };
  const back = {
    text: `correct the configuration, or restore it as a whole`,
    command: `holdfast config rollback ${former}`,
  };
  return isNew ? [back, again] : [again];
}
