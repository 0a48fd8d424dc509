import type { Remedy } from '../model/quorum/survival.ts';
import { lackNotices } from '../model/readiness/lacks.ts';
import type { Reason } from '../model/reason.ts';
import { refusalAdvice } from '../model/standing/harm.ts';
import type { UpdateProgress, UpdateStatus, UpdateWait } from '../model/updates/update-status.ts';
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
    const remedies = remediesOf(shown);
    const next = remedies[0]?.command;
    return { ...problem('warning', 'update-stopped', resource, haltText(shown), next), remedies };
  }
  const text = `${updateName(update)}: ${progressText(update, progress)}`;
  if (!needsHelp(progress)) return problem('note', 'update-running', resource, text);
  const next = waitRemedy(resource, progress.wait);
  const waits = problem('warning', 'update-waits', resource, text, next);
  const { wait } = progress;
  const harm = wait?.kind === 'last-copy' ? wait.harm : undefined;
  if (wait?.kind !== 'unprepared' && harm === undefined) return waits;
  const remedies = [
    { text: 'it continues after a repair', command: harm ? refusalAdvice(harm) : next },
    ...wayBack(shown),
    {
      text: harm
        ? 'if an interruption is acceptable'
        : 'if the report is wrong, restart without the check',
      command: `holdfast resource restart ${resource} --together`,
    },
  ];
  return { ...waits, remedies };
}

export function waitRemedy(resource: string, wait: UpdateWait | undefined): string {
  const [notice] = lackNotices(wait?.kind === 'unprepared' ? [wait.lack] : []);
  return (
    notice?.next ??
    `if an interruption is acceptable: holdfast resource restart ${resource} --together`
  );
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

function remediesOf(shown: ShownUpdate): readonly Remedy[] {
  const again = {
    text: 'after a repair on the nodes, try again',
    command: `holdfast resource cleanup ${shown.update.resource}`,
  };
  return [...wayBack(shown), again];
}

function wayBack({
  update: { isNew, former },
  progress: { part },
}: ShownUpdate): readonly Remedy[] {
  const text = `correct the configuration, or restore ${part === undefined ? 'it as a whole' : `its part ${part}`}`;
  const command = `holdfast config rollback ${former}${part === undefined ? '' : ` --part ${part}`}`;
  return isNew ? [{ text, command }] : [];
}
