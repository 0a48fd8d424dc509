import type { ClusterState } from '../../../core/store/cluster-state.ts';
import { primitiveOf } from '../../../model/ids.ts';
import type { UnmetNeed } from '../../../model/readiness/host-needs.ts';
import type { Need } from '../../../model/readiness/needs.ts';
import { type NodeFacts, needsOn } from '../../../model/readiness/node-needs.ts';
import { works } from '../../../model/status.ts';
import { findLacks } from '../../../runtime/readiness/find-lacks.ts';

/** A service outlives the removal of these, so no monitor notices it. */
const unnoticed: ReadonlySet<Need['kind']> = new Set(['unit', 'program', 'file', 'directory']);

/** What the resources that run on this node would lack at their next start. An update reports that by itself. */
export async function lostSinceStart(
  state: ClusterState,
  facts: NodeFacts,
): Promise<readonly UnmetNeed[]> {
  const { instances, updates = [] } = state.facts();
  const here = instances.filter((it) => it.node === facts.node && works(it));
  const running = new Set(here.map(({ instance }) => primitiveOf(instance)));
  for (const id of updates.flatMap(({ primitives }) => primitives)) running.delete(id);
  if (state.config === undefined || running.size === 0) return [];
  const needs = needsOn(state.config, facts).filter(
    ({ resource, kind }) => running.has(resource) && unnoticed.has(kind),
  );
  const lacks = await findLacks(needs, { devices: undefined, listeners: undefined, wereMet: true });
  return lacks.map((it) => ({ ...it, grade: 'risk', text: `${it.text}, so a restart would fail` }));
}
