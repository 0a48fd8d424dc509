/* What the replica sets mean for the scheduler. */

import type { Unpromotable } from '../../../model/feature-model.ts';
import { type NodeId, primitiveOf } from '../../../model/ids.ts';
import type { Snapshot } from '../../../model/plan.ts';
import { promotionAttribute } from '../../../model/status.ts';
import { hostsOf } from '../../copies/model/hosts.ts';
import { databaseName, databaseOf, partId } from './database.ts';
import { betterThan, copyOn, prospectOf, servingNode } from './replicas/candidates.ts';
import { lastTerm } from './replicas/lineage.ts';
import { missingSlots, type ReplicaSet } from './replicas/replica-set.ts';

export function barredCopies(snapshot: Snapshot): readonly Unpromotable[] {
  return (snapshot.status.replicaSets ?? []).flatMap((set) => {
    const { kind, nodes } = prospectOf(set, snapshot);
    const resource = databaseName(set.resource);
    const current = nodes.filter((node) => !isStalled(set, node, snapshot));
    return hostsOf(snapshot)
      .filter(
        (node) => !(kind === 'open' && current.includes(node)) && !hasRole(set, node, snapshot),
      )
      .map((node) => ({
        resource: set.resource,
        node,
        reason: set.origin
          ? { rule: 'data-outdated', resource, node, current }
          : { rule: 'data-unchosen', resource },
      }));
  });
}

/** A working primary does not make way for a copy that has none of its records. That copy might lose each election again. */
function isStalled(set: ReplicaSet, node: NodeId, snapshot: Snapshot): boolean {
  const { term = Infinity } = set.copies[node] ?? {};
  return (servingNode(set, snapshot) ?? node) !== node && term < lastTerm(set.lineage);
}

/** A bar would demote it. */
function hasRole(set: ReplicaSet, node: NodeId, snapshot: Snapshot): boolean {
  const isGranted = snapshot.status.orders.some(
    (it) => it.id === set.primary?.order && it.node === node,
  );
  return isGranted || copyOn(set, node, snapshot)?.role === 'promoted';
}

/** The scores are small, so that each rule of a user outweighs them. */
export function promotionScores(
  snapshot: Snapshot,
  node: NodeId,
): Readonly<Record<string, string>> {
  const scoreOf = (set: ReplicaSet): number => {
    const tip = set.election?.seals[node];
    const running = set.members.filter((it) => copyOn(set, it, snapshot));
    if (hasRole(set, node, snapshot)) return 5;
    if (tip !== undefined && betterThan(set, tip, running).length > 0) return 2;
    if (!running.includes(node)) return isAwaited(set, node, snapshot) ? 4 : 1;
    if (set.primary?.node === node) return 4;
    return (tip === undefined ? 2 : 3) - Number(disappointsClients(set, node));
  };
  const sets = snapshot.status.replicaSets ?? [];
  return Object.fromEntries(
    sets.map((set) => [promotionAttribute(set.resource), String(scoreOf(set))]),
  );
}

/** After a stop of the whole database, a replica that starts sooner must not take the place of a primary that has more data. */
function isAwaited(set: ReplicaSet, node: NodeId, snapshot: Snapshot): boolean {
  const isOut = snapshot.status.instances.some(
    (it) => it.node === node && primitiveOf(it.instance) === set.resource && it.role !== 'stopped',
  );
  return set.primary?.node === node && set.copies[node]?.hasUnreplicated === true && !isOut;
}

/** Whether some clients of the last primary could not continue on this copy. */
function disappointsClients(set: ReplicaSet, node: NodeId): boolean {
  const lacksLocale = set.copies[node]?.server?.risks?.some(({ kind }) => kind === 'locale');
  return lacksLocale === true || missingSlots(set, node).length > 0;
}

/** The address for readers belongs on a fit replica, or else on the primary. */
export function readerBans(snapshot: Snapshot): readonly Unpromotable[] {
  const { config, status, leaving } = snapshot;
  return (status.replicaSets ?? []).flatMap((set) => {
    const database = databaseOf(config, set.resource);
    if (database?.readers === undefined) return [];
    const fit = hostsOf(snapshot)
      .filter(
        (node) =>
          set.copies[node]?.counts && !config.nodes[node]?.standby && !leaving.includes(node),
      )
      .flatMap((node) => copyOn(set, node, snapshot) ?? [])
      .filter(({ unfit }) => unfit === undefined);
    const replicas = fit.filter(({ role }) => role !== 'promoted');
    const best = (replicas.length > 0 ? replicas : fit).map(({ node }) => node);
    const resource = partId(database, 'readers');
    return hostsOf(snapshot)
      .filter((node) => !best.includes(node))
      .map((node) => ({
        resource,
        node,
        reason: { rule: 'no-fit-replica', resource: database.name, node },
      }));
  });
}
