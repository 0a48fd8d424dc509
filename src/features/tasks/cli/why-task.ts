import type { StatusReport } from '../../../api/requests.ts';
import { sightsOf } from '../../../api/view/seen-status.ts';
import type { FeatureWhy } from '../../../cli/feature-commands.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { awaitsFencing } from '../model/awaits-fencing.ts';
import type { ArrayRun, TaskRun } from '../model.ts';
import { interruptedOn, type TaskView, taskSentence } from './task-lines.ts';
import { isTask, taskView } from './task-views.ts';

/** The state of a task, and where it would run if it is waiting. Undefined: there is no task of that name. */
export async function whyTask(
  client: ControlClient,
  status: StatusReport,
  name: string,
): Promise<FeatureWhy | undefined> {
  if (!(await isTask(client, name))) return undefined;
  const { wallMs, facts } = status;
  const view = await taskView(client, name, wallMs, facts.level ?? 1);
  const answer = await client.ask('why', { resource: name });
  return { answer, sentences: whySentences(view, status, answer.explanation?.statement) };
}

/** `placement`: what the scheduler says about the next run. */
export function whySentences(
  view: TaskView,
  status: StatusReport,
  placement: string | undefined,
): readonly string[] {
  const former = interruptedOn(view, status);
  if (former !== undefined) {
    return [`${view.task.id} was interrupted on ${former}, which has joined again`];
  }
  const { run } = view.status ?? {};
  const isWaiting = run?.spread?.nodes.every(({ taken }) => taken.length === 0) ?? !run;
  const place = isWaiting && placement !== undefined ? [placement] : [];
  const unseen = run === undefined ? [] : unseenRunSentences(run, status);
  const isUnknown = run?.spread === undefined && unseen.length > 0;
  const state = isUnknown ? [] : [taskSentence(view, status.wallMs)];
  return [...state, ...unseen, ...place];
}

/** One for each node that has the run, or parts of it, and of which there is no news. */
function unseenRunSentences(run: TaskRun | ArrayRun, status: StatusReport): readonly string[] {
  const { task } = run;
  const sights = sightsOf(status);
  const places = run.spread === undefined ? [run] : run.spread.nodes;
  return places
    .filter(({ node }) => sights.get(node) !== 'known')
    .map(({ node, incarnation }) => {
      const doubt = `${task} may still be running on ${node}`;
      return awaitsFencing({ task, node, incarnation }, status.facts.members, status.options)
        ? `${doubt}, which is lost and not yet fenced; once it is off: holdfast fence confirm ${node}`
        : `${doubt}: there is no news of that node`;
    });
}
