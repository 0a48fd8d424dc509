import type { ApiResponse } from '../../../api/requests.ts';
import { placeBeside } from '../../../core/node/leader/place-beside.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { ResourceId } from '../../../model/ids.ts';
import type { Snapshot } from '../../../model/plan.ts';
import { reasonText } from '../../../model/reason-text.ts';
import { tasksById } from '../model.ts';
import { asResource, runsAsResources, serviceRules, taskOf } from '../state/task-place.ts';
import { usesOfRuns } from '../state/task-uses.ts';
import { tasks } from '../state.ts';

/** Says where a task would start now; undefined: the name is not that of a task. */
export function whyTask(
  task: ResourceId,
  snapshot: Snapshot,
  state: ClusterState,
): ApiResponse | undefined {
  const { config } = snapshot;
  const configured = tasksById(config).get(task);
  if (configured === undefined) return undefined;
  const active = state.sections.of(tasks).active();
  const rules = (config.taskRules ?? []).filter((rule) => taskOf(rule) === task);
  const own = serviceRules(configured, config, () => state.facts());
  const others = active.filter((status) => status.task !== task);
  const present = runsAsResources(usesOfRuns(others, config));
  const placed = placeBeside(
    snapshot,
    [...present.resources, asResource(configured)],
    [...present.rules, ...rules, ...own],
  ).find(({ resource }) => resource === task);
  const { node, reason } = placed ?? {};
  const because = reason === undefined ? '' : `, because ${reasonText(reason)}`;
  const idle =
    reason?.rule === 'no-node' ? reasonText(reason) : `${task} can run on no node now${because}`;
  const { service } = configured;
  const waiting = own[0]?.nodes.length === 0 ? `${task} waits until all of ${service} runs` : idle;
  const cause = own[0]?.nodes.length === 1 ? `, where ${service} runs` : because;
  const statement = node === undefined ? waiting : `${task} would run on ${node}${cause}`;
  const expected = node === undefined ? 'waiting' : 'stopped';
  const causes = node === undefined && reason !== undefined ? [reason] : [];
  const explanation = { statement, sentence: statement, state: expected, reason, causes } as const;
  return {
    kind: 'why',
    resource: task,
    explanation: { ...explanation, command: undefined },
    placements: [],
  };
}
