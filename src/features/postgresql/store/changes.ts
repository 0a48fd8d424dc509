import { sortedTexts } from '../../../base/order.ts';
import { isSameData } from '../../../base/same-data.ts';
import { record } from '../../../core/store/event-log.ts';
import type { State } from '../../../core/store/state.ts';
import type { NodeId } from '../../../model/ids.ts';
import { REPLACEMENT_LEVEL, SAFE_DEFAULTS_LEVEL } from '../../../model/levels.ts';
import { applied, type Outcome, refused, unchanged } from '../../../model/outcome.ts';
import type { Around } from '../../copies/model/hosts.ts';
import { databaseName, databaseOf } from '../model/database.ts';
import { copyOn, prospectOf, servingNode } from '../model/replicas/candidates.ts';
import { lastTerm, tipOf } from '../model/replicas/lineage.ts';
import { withTurn } from '../model/replicas/replacement.ts';
import type {
  CopyReport,
  ReplicaSet,
  SetChange,
  SetCommand,
} from '../model/replicas/replica-set.ts';
import { granted, lapsed, regrouped, settled, wins } from '../model/replicas/rule.ts';
import { withArchiveChange } from './archives.ts';

const newerChanges: readonly SetChange['kind'][] = ['lapse', 'turn', 'discard'];

export function changeSet(state: State, command: SetCommand): Outcome {
  const { resource, node, incarnation, change } = command;
  const set = state.replicaSets?.find((it) => it.resource === resource);
  const member = state.members.get(node);
  if (set === undefined) return refused('not-found', `${resource} is no replicated database`);
  if (member?.presence !== 'joined' || member.incarnation !== incarnation)
    return refused('stale', `${node} is no working member now`);
  if ('version' in change && change.version !== set.version) return unchanged;
  // Such a change may have been on its way while the level was lowered.
  if (newerChanges.includes(change.kind) && state.level < REPLACEMENT_LEVEL) return unchanged;
  const next = changed(state, set, node, change);
  if (typeof next === 'string') return refused('unsafe', next);
  if (isSameData(next, set)) return unchanged;
  state.replicaSets = state.replicaSets?.map((it) => (it === set ? next : it));
  const isRegrouped = change.kind !== 'claim' && isSameData(next.members, next.wanted);
  if (isRegrouped && !isSameData(next.members, set.members)) {
    const replicas = next.members.filter((it) => it !== node);
    const what = { resource: databaseName(resource), node, replicas };
    record(state, state.lastMs, { kind: 'replicas-changed', ...what });
  }
  if (change.kind === 'lapse' && set.members.length > 1)
    record(state, state.lastMs, {
      kind: 'commits-unguarded',
      resource: databaseName(resource),
      node,
    });
  return applied;
}

/** A text is the reason for a refusal. */
function changed(
  state: State,
  set: ReplicaSet,
  node: NodeId,
  change: SetChange,
): ReplicaSet | string {
  const { election, resource } = set;
  const leads = election === undefined && set.primary?.node === node;
  const name = databaseName(resource);
  const serving = servingNode(set, aroundOf(state));
  switch (change.kind) {
    case 'report':
      return reported(state, set, node, change.report);
    case 'archive':
      return withArchiveChange(state, set, node, change);
    case 'seal':
      return election
        ? { ...set, election: { ...election, seals: { ...election.seals, [node]: change.tip } } }
        : set;
    case 'late': {
      const late = [...(election?.late ?? []).filter((it) => it !== node), node];
      return election ? { ...set, election: { ...election, late } } : set;
    }
    case 'claim':
      return claimed(state, set, node, change);
    case 'regroup': {
      const waits = databaseOf(state.config, resource)?.withoutReplica === 'wait';
      const isAllowed = change.wanted.includes(node) && (change.wanted.length > 1 || !waits);
      return leads && isAllowed ? regrouped(set, change.wanted, state.index) : set;
    }
    case 'settle':
      return leads ? settled(set, state.index) : set;
    case 'lapse':
      return leads ? lapsed(set, node, state.index) : set;
    case 'turn':
      return withTurn(set, node, change.repair);
    case 'decline':
      if (!set.replaced?.includes(node)) return set;
      return {
        ...set,
        replaced: set.replaced.filter((it) => it !== node),
        refusals: { ...set.refusals, [node]: change.reason },
      };
    case 'force':
      if (serving !== undefined) return `${name} needs no force: its primary is ${serving}`;
      if (!set.copies[node]?.identity) return `${node} has no data of ${name}`;
      return copyOn(set, node, aroundOf(state))
        ? { ...set, forced: node }
        : `${name} does not run on ${node}`;
    case 'replace':
    case 'discard':
      if (serving === undefined) return `${name} has no primary that ${node} could copy`;
      if (serving === node) return `${node} is the primary of ${name}`;
      return {
        ...set,
        refusals:
          set.refusals &&
          Object.fromEntries(Object.entries(set.refusals).filter(([it]) => it !== node)),
        replaced: sortedTexts(new Set([...(set.replaced ?? []), node])),
        ...((change.kind === 'discard' || set.discarded) && {
          discarded: [
            ...(set.discarded ?? []).filter((it) => it !== node),
            ...(change.kind === 'discard' ? [node] : []),
          ],
        }),
      };
  }
}

function reported(state: State, set: ReplicaSet, node: NodeId, report: CopyReport): ReplicaSet {
  const way = report.state;
  if ((way === 'copying' || way === 'rewinding') && set.copies[node]?.state !== way)
    record(state, state.lastMs, {
      kind: 'copy-repaired',
      resource: databaseName(set.resource),
      node,
      way,
    });
  if (hasRestarted(set, node, report) && servingNode(set, aroundOf(state)) === node)
    record(state, state.lastMs, {
      kind: 'primary-restarted',
      resource: databaseName(set.resource),
      node,
    });
  const isFounded = report.counts && set.primary?.node === node;
  const replaced = set.replaced?.filter((it) => it !== node || report.data !== 'none');
  return {
    ...set,
    ...(set.origin &&
      isFounded && { origin: { id: set.origin.id, identity: set.origin.identity } }),
    copies: { ...set.copies, [node]: report },
    replaced: replaced?.length ? replaced : undefined,
  };
}

/** Whether a server has started again within the present term. */
function hasRestarted({ copies, lineage }: ReplicaSet, node: NodeId, report: CopyReport): boolean {
  const { term, server } = copies[node] ?? {};
  return (
    term === lastTerm(lineage) &&
    server?.startedAt !== undefined &&
    server.startedAt !== report.server?.startedAt
  );
}

/** D1: only a node with an order to promote gets a term, or one whose promotion by hand the cluster has adopted. */
function claimed(
  state: State,
  set: ReplicaSet,
  node: NodeId,
  { lineage, position }: Extract<SetChange, { readonly kind: 'claim' }>,
): ReplicaSet {
  const around = aroundOf(state);
  const own = copyOn(set, node, around);
  const order = around.status.orders.find(
    (it) => it.action === 'promote' && it.node === node && it.instance === own?.instance,
  );
  const isByHand = own?.role === 'promoted' && own.assignment !== undefined;
  if (!isByHand && (order === undefined || set.election === undefined)) return set;
  const primary = { node, order: order?.id ?? 0 };
  const { index, lastMs } = state;
  if (lineage === undefined) {
    const { identity, data } = set.copies[node] ?? {};
    const { kind, nodes } = prospectOf(set, around);
    const mayFound =
      set.origin === undefined ? kind === 'open' && nodes.includes(node) : set.forced === node;
    if (identity === undefined || !mayFound) return set;
    const first = granted(set, { primary, lineage: [], position: 0, isForced: true }, index);
    const wasInUse = !set.origin && data !== 'empty' && state.level >= SAFE_DEFAULTS_LEVEL;
    return {
      ...first,
      origin: { id: `${lastMs}-${index}`, identity, isPending: true },
      ...(wasInUse && { wasInUse }),
    };
  }
  const isForced = isByHand || set.forced === node;
  if (!isForced && !(set.members.includes(node) && wins(set, node, tipOf(lineage, position))))
    return set;
  if (isForced)
    record(state, lastMs, { kind: 'loss-accepted', resource: databaseName(set.resource), node });
  return granted(set, { primary, lineage, position, isForced }, index);
}

export function aroundOf({ config, members, instances, orders }: State): Around {
  return {
    config: config ?? { nodes: {} },
    status: {
      members: members.list,
      instances: [...instances.values()],
      orders: [...orders.values()],
    },
  };
}
