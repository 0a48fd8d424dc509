/** Where a resource may be running although no row of the facts says so, and where it may not although a row does. */

import { mayOverlap, mayStillRun } from '../../model/fencing/takeover-needs.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import { AGE_LIMIT_MS } from '../../model/nodes/progress.ts';
import { chainSettings, chainTo, settingsOf } from '../../model/resources/resource-settings.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import { concernedBy } from '../../model/runs/rivals.ts';
import { isOutside, unreportedRuns } from '../../model/runs/run-record.ts';
import type { InstanceStatus, MemberStatus } from '../../model/status.ts';
import type { PeerReport, StatusReport } from '../requests.ts';
import type { UnknownCause } from './instance-view.ts';
import { isOutdated, type Sight } from './seen-status.ts';

export interface Doubt {
  readonly resource: ResourceId;
  readonly node: NodeId;
  readonly cause: UnknownCause;
}

type Sights = ReadonlyMap<NodeId, Sight>;

/** The most specific cause comes first. `status`: from `seenStatus`. */
export function doubtsOf(status: StatusReport, sights: Sights): readonly Doubt[] {
  return [
    ...outsideLease(status, sights),
    ...notProbed(status),
    ...mayBeAlone(status, sights),
    ...withoutQuorum(status),
  ];
}

/** Whether the asked node cannot confirm its own row of an instance. */
export function isUnconfirmed(
  { self, lease, facts, removedBy }: StatusReport,
  { node, outside }: InstanceStatus,
): boolean {
  if (node !== self) return false;
  // A removed node watches nothing.
  if (removedBy !== undefined) return true;
  // If the end of the lease has met a release, the node does not know which came first.
  if (lease.standing || outside === undefined) return false;
  return outside.isPending === true || facts.disarmed?.holding.includes(self) === true;
}

function each(resources: Iterable<ResourceId>, node: NodeId, cause: UnknownCause): Doubt[] {
  return [...resources].map((resource) => ({ resource, node, cause }));
}

/** A run also counts for the resources that have come from it by a rename. */
function outsideLease({ facts, self }: StatusReport, sights: Sights): readonly Doubt[] {
  return [
    ...unreportedRuns(facts).flatMap((run) => each(concernedBy(run), run.node, 'outside-lease')),
    ...facts.members.flatMap(({ node, outlasting = [] }) =>
      node !== self && sights.get(node) === 'gone' ? each(outlasting, node, 'outside-lease') : [],
    ),
  ];
}

function notProbed({ facts, own, self, newcomers = [] }: StatusReport): readonly Doubt[] {
  const returned = facts.runs?.filter((run) => run.isUnprobed && isOutside(run)) ?? [];
  return [
    ...returned.flatMap((run) => each(concernedBy(run), run.node, 'not-probed')),
    ...each((own?.unknown ?? []).map(primitiveOf), self, 'not-probed'),
    ...newcomers.flatMap(({ node, resources }) => each(resources, node, 'not-probed')),
  ];
}

function mayBeAlone(status: StatusReport, sights: Sights): readonly Doubt[] {
  const { members, level, halt } = status.facts;
  const other = members.find(({ node }) => node !== status.self);
  const sight = other && sights.get(other.node);
  if (members.length !== 2 || other === undefined || sight === 'known') return [];
  // A node may have missed the stop of the cluster, and the asked one its end.
  const isHalted = ({ presence, sinceMs }: MemberStatus): boolean =>
    halt !== undefined && presence === 'left' && sinceMs >= halt.sinceMs && !isOutdated(status);
  const mayHaveBooted =
    !isHalted(other) && status.peers.some((it) => it.node === other.node && mayStillBeAlone(it));
  const kept = (other.keeps ?? []).filter((id) => {
    const settings = settingsOf(status, id);
    if (!mayOverlap(settings, level) || settings.targetRole === 'stopped') return false;
    return sight === 'unknown' || mayStillRun(other, id, false) || mayHaveBooted;
  });
  return each(kept, other.node, 'may-be-alone');
}

/** A node that has booted alone stops its resources only when it has found a leader. */
function mayStillBeAlone({ heard, forMs, isOutside, reportsLate }: PeerReport): boolean {
  return !heard || reportsLate === true || (isOutside === true && forMs < AGE_LIMIT_MS);
}

function withoutQuorum(status: StatusReport): readonly Doubt[] {
  if (!isOutdated(status)) return [];
  const wanted = allPrimitives(status).flatMap(({ id }) => {
    const { targetRole } = chainSettings(status, chainTo(status.resources, id), status.wallMs);
    return targetRole === 'stopped' ? [] : id;
  });
  return status.facts.members.flatMap(({ node }) =>
    node === status.self ? [] : each(wanted, node, 'no-quorum'),
  );
}
