/** Which node has to prepare which update, and what the nodes have reported. */

import { canonicalJson } from '../../../base/canonical-json.ts';
import { type NodeId, primitiveOf } from '../../../model/ids.ts';
import { PREPARATION_LEVEL } from '../../../model/levels.ts';
import { applied, type Outcome, unchanged } from '../../../model/outcome.ts';
import { type Need, needsOf } from '../../../model/readiness/needs.ts';
import { holderNames, needsOn } from '../../../model/readiness/node-needs.ts';
import { primitiveById } from '../../../model/resources/resources.ts';
import {
  type PreparationJob,
  type PreparedCommand,
  reportOf,
} from '../../../model/updates/preparation.ts';
import { copyOf, goalOf, updateOf } from '../../../model/updates/update-status.ts';
import { kept } from '../../../sections/kept/kept.ts';
import { definitionOn } from '../definition-on.ts';
import { keyOf } from '../instance-key.ts';
import type { State } from '../state.ts';
import { type Run, revisionOfRun } from './instance-revisions.ts';
import { putUpdate, type StoredUpdate, updateFor } from './stored-update.ts';

/** The update has a new aim, at which no node has looked. */
export function unprepared({ level, index }: State, update: StoredUpdate): StoredUpdate {
  if (level < PREPARATION_LEVEL) return update;
  return { ...update, preparation: { asked: index, reports: [] } };
}

export function prepared(state: State, { resource, asked, node, lack }: PreparedCommand): Outcome {
  const update = updateFor(state, resource);
  if (update?.preparation?.asked !== asked) return unchanged;
  const old = reportOf(update.preparation, node);
  const report = { node, ...(lack && { lack }) };
  if (canonicalJson([old]) === canonicalJson([report])) return unchanged;
  const reports = [...update.preparation.reports.filter((it) => it !== old), report];
  putUpdate(state, { ...update, preparation: { asked, reports } });
  return applied;
}

/** A node that has reported a lack keeps its job after its copy has stopped, so that it also reports the repair. */
export function preparationsOn(state: State, node: NodeId): readonly PreparationJob[] {
  if (state.updates === undefined) return [];
  const here = Map.groupBy(state.instances.on(node), ({ instance }) => updateOf(state, instance));
  return state.updates.flatMap((update) => {
    const { resource, preparation, primitives, halt, isReleased } = update;
    if (preparation === undefined || halt?.isPaused || isReleased) return [];
    const all = here.get(update) ?? [];
    const active = all.filter(({ role }) => role !== 'stopped');
    const isDue = (run: Run): boolean => revisionOfRun(state, update, run).due !== undefined;
    const own = !active.some(isDue) && reportOf(preparation, node)?.lack ? all : active;
    const members = primitives.flatMap((id) => own.filter((it) => primitiveOf(it.instance) === id));
    const first = members.findIndex(isDue);
    if (first < 0) return [];
    // The later members of a group restart too.
    const next = members
      .slice(first)
      .flatMap(
        ({ instance }) =>
          definitionOn(state, instance, node, goalOf(update, copyOf(instance))) ?? [],
      );
    const definitions = [...new Map(next.map((it) => [it.id, it])).values()];
    return [{ resource, asked: preparation.asked, definitions }];
  });
}

/** The needs of each job. A port counts as free if a resource holds it that is about to stop. */
export function needsOfJobs(
  state: State,
  node: NodeId,
  jobs: readonly PreparationJob[],
): readonly (readonly Need[])[] {
  const { config, lastMs: wallMs } = state;
  if (config === undefined || jobs.length === 0) return [];
  const leaving = state.instances
    .on(node)
    .filter(({ role }) => role !== 'stopped')
    .filter(
      ({ instance }) => updateOf(state, instance) || !primitiveById(config, primitiveOf(instance)),
    )
    .flatMap((status) => state.runs.definitions.get(keyOf(status)) ?? []);
  const holders = leaving.flatMap(holderNames);
  const ports = leaving.flatMap(needsOf).filter(({ kind }) => kind === 'port');
  const attributes = {
    ...state.sections.of(kept).get(node),
    ...state.members.get(node)?.attributes,
  };
  const definitions = jobs.flatMap((job) => job.definitions);
  const needs = needsOn(config, { node, attributes, listening: [], wallMs }, definitions).flatMap(
    (need) => {
      if (need.kind !== 'port') return [need];
      if (ports.some(({ what }) => what === need.what)) return [];
      return [{ ...need, sharedWith: [...(need.sharedWith ?? []), ...holders] }];
    },
  );
  return jobs.map((job) =>
    needs.filter(({ resource }) => job.definitions.some(({ id }) => id === resource)),
  );
}
