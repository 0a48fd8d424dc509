import { keyOf } from '../../../core/store/instance-key.ts';
import type { State } from '../../../core/store/state.ts';
import { nodeId, primitiveOf } from '../../../model/ids.ts';
import { partId } from '../model/database.ts';
import { type Around, copyOn, servingNode } from '../model/replicas/candidates.ts';
import { isBeingRepaired, whyUnfit } from '../model/replicas/fitness.ts';
import { emptySet, type ReplicaSet } from '../model/replicas/replica-set.ts';
import { withCurrentArchive } from './archives.ts';
import { aroundOf } from './changes.ts';

/** What follows for the databases from any entry. */
export function followSets(state: State): void {
  const { databases = [] } = state.config ?? {};
  if (databases.length === 0) {
    state.replicaSets &&= undefined;
    return;
  }
  const around = aroundOf(state);
  state.replicaSets = databases.map((database) => {
    const resource = partId(database, 'server');
    const known = state.replicaSets?.find((it) => it.resource === resource);
    const set = withElection(
      state,
      withoutGone(state, known ?? emptySet(resource, state.index), around),
      around,
    );
    markUnfit(state, set, around);
    return withCurrentArchive(state, set);
  });
}

/** A removed node stays a member until the primary drops it, because it may have acknowledged commits. */
function withoutGone({ members }: State, set: ReplicaSet, around: Around): ReplicaSet {
  if (set.forced !== undefined && !copyOn(set, set.forced, around))
    return { ...set, forced: undefined };
  const left = Object.entries(set.copies).filter(([node]) => members.has(nodeId(node)));
  if (left.length === Object.keys(set.copies).length) return set;
  return {
    ...set,
    copies: Object.fromEntries(left),
    replaced: set.replaced?.filter((it) => members.has(it)),
  };
}

/** D2: an order to promote ends the term, and with it all changes of the members. */
function withElection({ index, lastMs }: State, set: ReplicaSet, { status }: Around): ReplicaSet {
  const isOrdered = status.orders.some(
    ({ action, instance, id }) =>
      action === 'promote' && primitiveOf(instance) === set.resource && id !== set.primary?.order,
  );
  if (!isOrdered || set.election !== undefined) return set;
  return { ...set, election: { sinceMs: lastMs, seals: {} }, version: index };
}

function markUnfit(state: State, set: ReplicaSet, around: Around): void {
  const primary = servingNode(set, around);
  for (const status of around.status.instances) {
    if (status.role === 'stopped' || primitiveOf(status.instance) !== set.resource) continue;
    const { unfit: before, ...rest } = status;
    // Without a primary, a replica that was fit remains the best place for readers.
    if (primary === undefined && status.role !== 'promoted' && set.copies[status.node]?.counts)
      continue;
    const reason = status.role === 'promoted' ? undefined : whyUnfit(set, status.node, primary);
    const isRepairing =
      (primary !== undefined && isBeingRepaired(set.copies[status.node])) || undefined;
    const isSame = reason === before?.reason && isRepairing === before?.isRepairing;
    if (reason === undefined ? before === undefined : isSame) continue;
    const since = { sinceMs: state.lastMs, index: state.index, ...before };
    state.instances.set(
      keyOf(status),
      reason === undefined ? rest : { ...rest, unfit: { ...since, reason, isRepairing } },
    );
  }
}
