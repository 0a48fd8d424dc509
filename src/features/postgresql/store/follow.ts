import { isSameData } from '../../../base/same-data.ts';
import { keyOf } from '../../../core/store/instance-key.ts';
import type { State } from '../../../core/store/state.ts';
import { type NodeId, nodeId, primitiveOf } from '../../../model/ids.ts';
import { REPLACEMENT_LEVEL } from '../../../model/levels.ts';
import type { Unfit } from '../../../model/status.ts';
import type { Around } from '../../copies/model/hosts.ts';
import { partId } from '../model/database.ts';
import { copyOn, servingNode } from '../model/replicas/candidates.ts';
import { isBeingRepaired, unfitCause } from '../model/replicas/fitness.ts';
import { withTurn } from '../model/replicas/replacement.ts';
import { emptySet, type ReplicaSet } from '../model/replicas/replica-set.ts';
import { withCurrentArchive } from './archives.ts';
import { aroundOf } from './changes.ts';
import { formerReason } from './former-fitness.ts';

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
      withoutGone(state, withoutIdleTurns(state, known ?? emptySet(resource, state.index)), around),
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

/** D9: a node that cannot work must not keep the others from their repairs. The way back to level 28 drops what that level lacks. */
function withoutIdleTurns({ level, members }: State, set: ReplicaSet): ReplicaSet {
  const isFormer = level < REPLACEMENT_LEVEL;
  const idle = Object.values(set.turns ?? {}).filter((node) => {
    const member = members.get(node);
    return isFormer || member?.presence !== 'joined' || member.behind !== undefined;
  });
  const next = idle.reduce((it, node) => withTurn(it, node, undefined), set);
  if (next.discarded === undefined) return next;
  const { discarded, ...rest } = next;
  const open = isFormer ? [] : discarded.filter((node) => next.replaced?.includes(node));
  return open.length === 0 ? rest : { ...rest, discarded: open };
}

function markUnfit(state: State, set: ReplicaSet, around: Around): void {
  const primary = servingNode(set, around);
  for (const status of around.status.instances) {
    if (status.role === 'stopped' || primitiveOf(status.instance) !== set.resource) continue;
    const { unfit: before, ...rest } = status;
    const isPromoted = status.role === 'promoted';
    // Without a primary, a replica that was fit remains the best place for readers.
    if (primary === undefined && !isPromoted && set.copies[status.node]?.counts) continue;
    const why = isPromoted ? undefined : whyUnfit(state, set, status.node, primary);
    const isRepairing =
      (primary !== undefined && isBeingRepaired(set.copies[status.node])) || undefined;
    const isSame =
      why?.reason === before?.reason &&
      isSameData(why?.cause, before?.cause) &&
      isRepairing === before?.isRepairing;
    if (why === undefined ? before === undefined : isSame) continue;
    const { sinceMs = state.lastMs, index = state.index } = before ?? {};
    state.instances.set(
      keyOf(status),
      why === undefined ? rest : { ...rest, unfit: { sinceMs, index, ...why, isRepairing } },
    );
  }
}

function whyUnfit(
  { level }: State,
  set: ReplicaSet,
  node: NodeId,
  primary: NodeId | undefined,
): Pick<Unfit, 'reason' | 'cause'> | undefined {
  if (level >= REPLACEMENT_LEVEL) {
    const cause = unfitCause(set, node, primary);
    return cause && { cause };
  }
  const reason = formerReason(set, node, primary);
  return reason === undefined ? undefined : { reason };
}
