import { notPromotedText } from '../explain/explain.ts';
import { causeKindOf } from '../model/cause-order.ts';
import type { ResourceConfig } from '../model/config.ts';
import { type InstanceId, type NodeId, primitiveOf } from '../model/ids.ts';
import { isFoundPromoted } from '../model/lease/outside.ts';
import type { Assignment } from '../model/plan.ts';
import type { Reason } from '../model/reason.ts';
import { reasonText } from '../model/reason-text.ts';
import { settingsOf } from '../model/resources/resource-settings.ts';
import { primitivesOf } from '../model/resources/resources.ts';
import { mayHaveOutlived, unreportedRuns } from '../model/runs/run-record.ts';
import { endOfMaintenance } from './disarm-problems.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';
import { viewOf } from './view/cluster-view.ts';
import type { InstanceView } from './view/instance-view.ts';
import { isOutdated } from './view/seen-status.ts';

/** Reasons for which a user wants no primary in this cluster. */
const wishes: readonly Reason['rule'][] = ['intended-role', 'ticket'];

/** Copies run, and none is promoted: a database without a primary is down, whatever else is well. */
export function promotionProblems(status: StatusReport): readonly StatusProblem[] {
  return status.resources
    .filter((clone) => lacksPrimary(status, clone))
    .map((clone) => {
      const [cause, next] = causeOf(status, clone);
      if (status.firstStarts?.includes(clone.id) === true && awaitsPromotion(status, clone)) {
        const text = `${clone.id} has no primary yet, because it has just been started for the first time: ${cause}`;
        return problem('warning', 'not-promoted', clone.id, text, next);
      }
      const byHand = promotedByHand(status, clone);
      if (byHand !== undefined) return byHand;
      const lost = lostPrimary(status, clone);
      const doubt =
        lost === undefined ? '' : `. Its copy on ${lost}, which was lost, may still be promoted`;
      const text = `${clone.id} has no primary: ${cause}${doubt}`;
      return problem('critical', 'not-promoted', clone.id, text, next);
    });
}

/** Such a copy may serve clients, so its user must know the price of the usual advice. */
function promotedByHand(status: StatusReport, clone: ResourceConfig): StatusProblem | undefined {
  const { facts, options } = status;
  const isMember = (node: NodeId): boolean =>
    facts.members.some((it) => it.node === node && it.presence === 'joined');
  const copy = viewOf(status).instances.find(
    (it) =>
      isPartOf(clone, it.instance) &&
      it.last !== 'stopped' &&
      !it.isPromoted &&
      isFoundPromoted(it.failed) &&
      isMember(it.node),
  );
  if (copy === undefined || !options.maintenance || facts.disarmed !== undefined) return undefined;
  const text = `${clone.id} is promoted on ${copy.node}, but not by the cluster. When maintenance ends, the cluster restarts that copy and the resources that depend on it. There is then no primary until the resource agent chooses one`;
  return problem('critical', 'not-promoted', clone.id, text, 'holdfast maintenance off --dry-run');
}

/** Whether a promotable clone runs and should have a primary, and has none at this moment. */
export function lacksPrimary(status: StatusReport, clone: ResourceConfig): boolean {
  const { facts } = status;
  if (clone.kind !== 'clone' || !clone.promotable?.max || facts.halt !== undefined) return false;
  // The other nodes may have promoted a copy since.
  if (isOutdated(status)) return false;
  const own = assignmentsOf(status, clone);
  const isUnwanted = own.some(
    ({ resource, notPromoted }) =>
      (notPromoted !== undefined && wishes.includes(notPromoted.rule)) ||
      settingsOf(status, resource).targetRole === 'unpromoted',
  );
  if (isUnwanted || own.every(({ node }) => node === undefined)) return false;
  const all = primitivesOf(clone).flatMap(({ id }) => viewOf(status).of(id));
  const copies = all.filter(
    ({ node, last }) =>
      last !== 'stopped' &&
      facts.members.some((member) => member.node === node && member.presence === 'joined'),
  );
  const isDemoted = ({ instance, node }: InstanceView): boolean =>
    facts.orders.some(
      (order) => order.action === 'demote' && order.instance === instance && order.node === node,
    );
  const isPrimary = (copy: InstanceView): boolean =>
    copy.isPromoted && copy.last === 'working' && !isDemoted(copy);
  // The asked node knows what it runs outside the lease, also while it is no member.
  const here =
    status.own === undefined ? [] : all.filter((it) => it.outside && it.node === status.self);
  return copies.length > 0 && ![...copies, ...here].some(isPrimary);
}

/** The node of a promoted copy that is lost, and not yet known to have stopped it. */
export function lostPrimary(status: StatusReport, clone: ResourceConfig): NodeId | undefined {
  const { facts } = status;
  const lost = facts.members.filter(({ presence }) => presence === 'lost').map(({ node }) => node);
  const unseen = [...unreportedRuns(facts), ...(facts.runs ?? []).filter(mayHaveOutlived)];
  const outside = unseen.find((it) => it.isPromoted && isPartOf(clone, it.instance));
  if (outside !== undefined) return outside.node;
  return viewOf(status).instances.find(
    ({ instance, node, isPromoted }) =>
      isPromoted && lost.includes(node) && isPartOf(clone, instance),
  )?.node;
}

/** Whether a primary may come without a person: one is chosen, or only the agents do not allow one yet. */
export function awaitsPromotion(status: StatusReport, clone: ResourceConfig): boolean {
  const own = assignmentsOf(status, clone);
  if (own.some(({ role }) => role === 'promoted')) return true;
  const refusals = own.flatMap(({ notPromoted }) => notPromoted ?? []);
  return refusals.length > 0 && refusals.every((reason) => causeKindOf(reason) === 'agent');
}

/** Why there is no primary, and the next command. */
function causeOf(status: StatusReport, clone: ResourceConfig): readonly [string, string] {
  const why = `holdfast why ${clone.id}`;
  const promotion = status.actions.find(
    ({ action, instance }) => action === 'promote' && isPartOf(clone, instance),
  );
  if (promotion !== undefined) {
    const { node, inFlight, blockedBy } = promotion;
    if (inFlight) return [`the copy on ${node} is being promoted`, why];
    const wait = blockedBy === undefined ? '' : `, but ${reasonText(blockedBy)}`;
    return [`the copy on ${node} will be promoted next${wait}`, why];
  }
  if (status.options.maintenance) {
    return ['in maintenance the cluster promotes no copy', endOfMaintenance(status)];
  }
  const own = assignmentsOf(status, clone);
  const refusals = notPromotedText(own);
  if (refusals === undefined) return ['the cluster cannot promote a copy at present', why];
  if (!awaitsPromotion(status, clone)) return [refusals, `${why} --all-nodes`];
  const way = own.some(
    ({ resource, notPromoted }) =>
      notPromoted?.rule === 'unfit' && settingsOf(status, resource).fit !== undefined,
  )
    ? `. To promote a copy even though it lacks data, remove the conditions: holdfast resource set ${clone.id} fit=`
    : '';
  return [`${refusals}${way}`, `holdfast logs --resource=${own[0]?.resource ?? clone.id}`];
}

function assignmentsOf(status: StatusReport, clone: ResourceConfig): readonly Assignment[] {
  return status.assignments.filter(({ instance }) => isPartOf(clone, instance));
}

function isPartOf(clone: ResourceConfig, instance: InstanceId): boolean {
  return primitivesOf(clone).some(({ id }) => id === primitiveOf(instance));
}
