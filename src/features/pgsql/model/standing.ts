import type { ClusterConfig } from '../../../model/config.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { isFoundPromoted } from '../../../model/lease/outside.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { usersOf } from '../../../model/runs/ticket-users.ts';
import { type ClusterStatus, promotionAttribute } from '../../../model/status.ts';
import { commitsOf } from './commits.ts';
import { guardedDatabases } from './promotion-guard.ts';

/** What the cluster knows about the copy of a database on one node, and about the other copies (ADR 63). */
export interface Standing {
  /** Another member has the promoted copy. */
  readonly hasPrimary: boolean;
  /** A ticket lets another cluster promote a copy, which this one would not know. */
  readonly hasOtherSites: boolean;
  /** No promotion of another copy has begun since that of this one. */
  readonly isLastPrimary: boolean;
  /** Another copy runs and may be promoted now. In maintenance only this one is, if it was interrupted. */
  readonly hasSuccessor: boolean;
  /** The primary reports that this copy does not replicate from it. */
  readonly isDisconnected: boolean;
  readonly mayReinit: boolean;
  /** The log proves that the running primary has every confirmed commit of this copy. */
  readonly isSuperseded: boolean;
}

/**
 * Before the agent promotes a copy, it sets the data status of all other nodes to DISCONNECT. Afterwards it sets its own to
 * LATEST, so a promotion that was interrupted leaves the status of a synchronous replica.
 */
const ofLastPrimary: readonly (string | undefined)[] = ['LATEST', 'STREAMING|SYNC'];

/** A replica that is ahead of its primary stays connected, and asks for the end of its timeline again and again. */
const withoutReplication = /^(DISCONNECT|STARTUP)/;

export function standingOf(
  config: ClusterConfig,
  facts: ClusterStatus,
  resource: ResourceId,
  self: NodeId,
): Standing {
  const { statuses, primary, doubted } = commitsOf(config, facts, resource);
  const dataStatus = (node: NodeId) => statuses.get(node);
  const barred = guardedDatabases(config, facts).find((it) => it.resource === resource)?.barred;
  const others = facts.members.filter(({ node }) => node !== self);
  const running = facts.instances.flatMap(({ instance, node, role, failed }) => {
    const member = others.find((it) => it.node === node && it.presence === 'joined');
    if (primitiveOf(instance) !== resource || !member || role === 'stopped' || failed) return [];
    return { node, role, score: Number(member.attributes?.[promotionAttribute(resource)]) };
  });
  const hasPrimary = running.some(({ role }) => role === 'promoted');
  const hasOtherSites = config.rules.some(
    (rule) => rule.kind === 'ticket' && usersOf(config, rule.ticket).has(resource),
  );
  const isMember = (node: NodeId) =>
    others.some((it) => it.node === node && it.presence === 'joined');
  const isReplaced =
    hasPrimary ||
    facts.instances.some(
      (it) =>
        isMember(it.node) && primitiveOf(it.instance) === resource && isFoundPromoted(it.failed),
    ) ||
    others.some(({ node }) => dataStatus(node) === 'LATEST') ||
    facts.orders.some((it) => it.action === 'promote' && primitiveOf(it.instance) === resource);
  const isRestored = facts.interrupted?.some(
    (it) => it.isPromoted && it.node === self && primitiveOf(it.instance) === resource,
  );
  return {
    hasPrimary,
    hasOtherSites,
    isLastPrimary: ofLastPrimary.includes(dataStatus(self)) && !isReplaced && !hasOtherSites,
    hasSuccessor:
      !isRestored && running.some(({ node, score }) => score > 0 && !barred?.includes(node)),
    isDisconnected: hasPrimary && withoutReplication.test(dataStatus(self) ?? ''),
    mayReinit: settingsOf(config, resource).reinit === 'auto',
    isSuperseded:
      !doubted.includes(self) &&
      running.some(({ node, role }) => node === primary && role === 'promoted'),
  };
}
