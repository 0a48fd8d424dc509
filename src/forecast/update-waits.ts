/** The updates that a change would begin, and why they would not get to their end. */

import { ClusterState } from '../core/store/cluster-state.ts';
import type { NodeId, ResourceId } from '../model/ids.ts';
import type { Plan } from '../model/plan.ts';
import { fileLack, fileVerdictIn } from '../model/readiness/file-readiness.ts';
import type { Lack } from '../model/readiness/lacks.ts';
import type { Need } from '../model/readiness/needs.ts';
import type { SavedState } from '../model/saved-state.ts';
import type { PreparedCommand } from '../model/updates/preparation.ts';
import type { UpdateWait } from '../model/updates/update-status.ts';
import { DryRun } from './dry-run.ts';
import { askAll, noQuestion, type Question } from './question.ts';

export interface WaitingUpdate {
  readonly resource: ResourceId;
  readonly wait: UpdateWait;
}

export interface NodePreparation {
  readonly node: NodeId;
  /** Without the images that the node would download. */
  readonly needs: readonly Need[];
  /** The reports of the node if it lacks these. The last tests of its files stand for new ones. */
  readonly reportsWith: (lacks: readonly Lack[]) => readonly PreparedCommand[];
}

/** What each node would have to prepare because of a change. */
export function preparationsFor(
  saved: SavedState,
  change: Partial<Question>,
): readonly NodePreparation[] {
  const state = ClusterState.fromImage(saved.image);
  const { index } = state;
  askAll({ ...noQuestion, ...change }, new DryRun(state, saved.wallMs));
  return state.members().flatMap(({ node, presence, attributes }) => {
    const jobs = state.preparationsOn(node).filter(({ asked }) => asked > index);
    if (presence !== 'joined' || jobs.length === 0) return [];
    const needs = state
      .needsOfJobs(node, jobs)
      .flat()
      .filter(({ mayPull }) => !mayPull);
    const failedTest = (id: ResourceId): Lack | undefined => {
      const verdict = fileVerdictIn(attributes, id);
      return verdict?.grade === 'fails' ? fileLack(id, verdict.text) : undefined;
    };
    const reportsWith = (lacks: readonly Lack[]): readonly PreparedCommand[] =>
      jobs.flatMap(({ resource, asked, definitions }) => {
        const [lack] = definitions.flatMap(
          ({ id }) => lacks.find((it) => it.resources.includes(id)) ?? failedTest(id) ?? [],
        );
        return lack === undefined ? [] : [{ kind: 'prepared', resource, asked, node, lack }];
      });
    return [{ node, needs, reportsWith }];
  });
}

/** The updates that were asked for in a dry run, and wait at its end. */
export function waitingUpdates(
  { updates = [] }: Plan,
  { state, wallMs }: DryRun,
): readonly WaitingUpdate[] {
  const asked = state.facts().updates?.filter(({ sinceMs }) => sinceMs === wallMs);
  return updates.flatMap(({ resource, wait }) =>
    wait !== undefined && wait.kind !== 'held' && asked?.some((it) => it.resource === resource)
      ? [{ resource, wait }]
      : [],
  );
}
