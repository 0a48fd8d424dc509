import type { StatusReport } from '../../../api/requests.ts';
import type { FeatureWhy } from '../../../cli/feature-commands.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import { taskSentence } from './task-lines.ts';
import { isTask, taskView } from './task-views.ts';

/** The state of a task, and where it would run if it is waiting. Undefined: there is no task of that name. */
export async function whyTask(
  client: ControlClient,
  { wallMs, facts }: StatusReport,
  name: string,
): Promise<FeatureWhy | undefined> {
  if (!(await isTask(client, name))) return undefined;
  const view = await taskView(client, name, wallMs, facts.level ?? 1);
  const answer = await client.ask('why', { resource: name });
  const { run } = view.status ?? {};
  const isWaiting = run?.spread?.nodes.every(({ taken }) => taken.length === 0) ?? !run;
  const place = isWaiting && answer.explanation !== undefined ? [answer.explanation.statement] : [];
  return { answer, sentences: [taskSentence(view, wallMs), ...place] };
}
