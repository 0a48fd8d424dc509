import { nodeId, resourceId } from '../../../../model/ids.ts';
import type { Reason } from '../../../../model/reason.ts';
import type { Assignment } from '../assign/assignment.ts';
import type { Node, Resource } from '../read/cluster.ts';
import { roles } from '../roles.ts';
import { INFINITE } from '../scores.ts';
import type { Ledger } from './ledger.ts';

export function whyPlaced(assignment: Assignment, ledger: Ledger, resource: Resource): Reason {
  const { isManaged, nextNode } = assignment.of(resource);
  if (!isManaged) {
    return whyNoTicket(assignment, ledger, resource) ?? whyUnmanaged(assignment, resource);
  }
  if (nextNode === undefined) return whyNowhere(assignment, ledger, resource);
  return whyThere(ledger, resource, nextNode);
}

/** Without its ticket it would not start here even if it were managed. */
function whyNoTicket(
  { cluster }: Assignment,
  ledger: Ledger,
  resource: Resource,
): Reason | undefined {
  if (resource.runningOn.length > 0) return undefined;
  return cluster.nodes
    .flatMap((node) => ledger.barsOf(resource, node))
    .find(({ rule }) => rule === 'ticket');
}

function whyUnmanaged(assignment: Assignment, resource: Resource): Reason {
  const { cluster, constraints } = assignment;
  const frozen = constraints.frozen.get(resource);
  if (frozen !== undefined) return frozen;
  if (resource.blockedFor !== undefined) return resource.blockedFor;
  if (cluster.options.isMaintenance) return { rule: 'cluster-maintenance' };
  const node = resource.runningOn.find((item) => item.isMaintenance);
  if (node !== undefined) return { rule: 'node-maintenance', node: nodeId(node.name) };
  const id = resourceId(resource.config.id);
  if (resource.settings.isMaintenance) return { rule: 'resource-maintenance', resource: id };
  const at = resource.runningOn[0];
  const lacksFencing =
    cluster.options.fencing === 'on' &&
    !cluster.hasFenceDevice &&
    !cluster.options.hasWatchdogFencing;
  if (resource.isManaged && lacksFencing && at !== undefined) {
    return { rule: 'cannot-be-fenced', node: nodeId(at.name) };
  }
  return { rule: 'unmanaged', resource: id };
}

function whyNowhere(assignment: Assignment, ledger: Ledger, resource: Resource): Reason {
  const id = resourceId(resource.config.id);
  if (resource.isRemoved) return { rule: 'removed', resource: id };
  const { roleReason } = assignment.of(resource);
  if (roleReason?.rule === 'stop-all' || roleReason?.rule === 'clone-limit') return roleReason;
  if (resource.roleLimit === roles.stopped) {
    const isMeant = resource.meta.targetRole === 'stopped';
    return isMeant || resource.failure === undefined
      ? { rule: 'intended-stop', resource: id }
      : resource.failure;
  }
  const refusals = assignment.cluster.nodes
    .filter((node) => node.kind !== 'ping')
    .flatMap((node) =>
      ledger.barsOf(resource, node).map((because) => ({ node: nodeId(node.name), because })),
    );
  return { rule: 'no-node', resource: id, refusals };
}

function whyThere(ledger: Ledger, resource: Resource, nextNode: Node): Reason {
  const terms = ledger.termsOf(resource, nextNode).filter((term) => term.score > 0);
  const asked = terms.find((term) => term.reason.rule === 'moved-by-hand');
  const isThere = resource.runningOn.includes(nextNode);
  if (asked !== undefined && !isThere) return asked.reason;
  const own = terms.filter(({ reason }) => !isPull(resource, reason));
  const reasons = own.map(({ reason }) => reason);
  const deciding = reasons.filter((it) => !holdsEverywhere(ledger, resource, it));
  const preferred = strongest(deciding) ?? strongest(reasons);
  const to = nodeId(nextNode.name);
  const from = resource.runningOn[0];
  if (!isThere && from !== undefined) {
    const [cause] = ledger.barsOf(resource, from);
    if (cause !== undefined) return cause;
    const because =
      preferred ??
      strongest(terms.map(({ reason }) => reason)) ??
      whyAvoided(ledger, resource, from);
    return { rule: 'better-node', from: nodeId(from.name), to, because };
  }
  return (
    missedNode(ledger, resource, nextNode) ??
    preferred ??
    boundBy(ledger, resource, nextNode) ??
    terms.find(({ reason }) => reason.rule === 'stickiness')?.reason ??
    strongest(terms.map(({ reason }) => reason)) ?? { rule: 'balance', node: to }
  );
}

/** The rule that speaks against a node most. */
function whyAvoided(ledger: Ledger, resource: Resource, node: Node): Reason | undefined {
  const against = ledger.termsOf(resource, node).filter(({ reason }) => reason.rule === 'location');
  const [worst] = against.toSorted((a, b) => a.score - b.score);
  return worst !== undefined && worst.score < 0 ? worst.reason : undefined;
}

/** Whether a reason only passes on the preference of a dependent. */
function isPull(resource: Resource, reason: Reason): boolean {
  if (reason.rule !== 'colocation' && reason.rule !== 'group') return false;
  const dependent = reason.rule === 'colocation' ? reason.dependent : reason.member;
  for (let up: Resource | undefined = resource; up !== undefined; up = up.parent) {
    if (up.config.id === dependent) return false;
  }
  return true;
}

/** The colocation that excludes all other nodes. It adds nothing to the score of the remaining one. */
function boundBy(ledger: Ledger, resource: Resource, nextNode: Node): Reason | undefined {
  for (const node of ledger.nodes) {
    if (node === nextNode) continue;
    for (const { score, reason } of ledger.termsOf(resource, node)) {
      const isMust = reason.rule === 'colocation' && reason.score >= INFINITE;
      if (score <= -INFINITE && isMust && !isPull(resource, reason)) return reason;
    }
  }
  return undefined;
}

/** The rule with the highest score for a node. */
/** A rule whose condition all allowed nodes meet does not choose among them. */
function holdsEverywhere(ledger: Ledger, resource: Resource, reason: Reason): boolean {
  if (reason.rule !== 'location' || reason.condition === undefined) return false;
  return ledger.nodes.every(
    (node) =>
      ledger.barsOf(resource, node).length > 0 ||
      ledger
        .termsOf(resource, node)
        .some(({ reason: it }) => it.rule === 'location' && it.id === reason.id),
  );
}

function strongest(reasons: readonly Reason[]): Reason | undefined {
  let best: Reason | undefined;
  let most = 0;
  for (const reason of reasons) {
    const score = strengthOf(reason);
    if (score > most) {
      best = reason;
      most = score;
    }
  }
  return best;
}

function strengthOf(reason: Reason): number {
  switch (reason.rule) {
    case 'location':
    case 'colocation':
    case 'promotion':
      return reason.score;
    case 'group':
      return INFINITE;
    default:
      return 0;
  }
}

/** Why the node that rules prefer to the chosen one is excluded. */
function missedNode(ledger: Ledger, resource: Resource, nextNode: Node): Reason | undefined {
  const wanted = ledger.preferences(resource);
  let missed: Node | undefined;
  let most = wanted.get(nextNode) ?? 0;
  for (const [node, score] of wanted) {
    if (score <= most || ledger.barsOf(resource, node).length === 0) continue;
    most = score;
    missed = node;
  }
  return missed === undefined ? undefined : ledger.barsOf(resource, missed)[0];
}

/** Why a running instance is not promoted; undefined: it is, or could never be. */
export function whyNotPromoted(assignment: Assignment, resource: Resource): Reason | undefined {
  const { roleReason, nextRole } = assignment.of(resource);
  return nextRole === roles.promoted ? undefined : roleReason;
}
