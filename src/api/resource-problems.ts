import { explain, explainInstance } from '../explain/explain.ts';
import { neededBy } from '../explain/obstacles.ts';
import { repairCommand } from '../model/agents/known-agents.ts';
import { sharedUnits } from '../model/agents/shared-units.ts';
import { causeKindOf } from '../model/cause-order.ts';
import type { ResourceConfig } from '../model/config.ts';
import { isPending } from '../model/fencing/fencing.ts';
import { mayOverlap } from '../model/fencing/takeover-needs.ts';
import {
  type InstanceId,
  isExclusive,
  type NodeId,
  primitiveOf,
  type ResourceId,
} from '../model/ids.ts';
import { fullUnitOf, unitOf } from '../model/kinds/kinds.ts';
import { isReleasedAndDown } from '../model/lease/released.ts';
import { nextStep } from '../model/next-step.ts';
import type { Assignment } from '../model/plan.ts';
import type { Reason, ReasonOf } from '../model/reason.ts';
import { listText, reasonText } from '../model/reason-text.ts';
import { heldStops } from '../model/resources/by-hand.ts';
import { unfitCopies } from '../model/resources/fitness.ts';
import { chainTo, settingsOf } from '../model/resources/resource-settings.ts';
import { primitiveById, primitivesOf, promotedMaxOf } from '../model/resources/resources.ts';
import { unboundServers } from '../model/resources/warm-standby.ts';
import { isOutside, unreportedRuns } from '../model/runs/run-record.ts';
import { type MemberStatus, openStarts, runningCodes } from '../model/status.ts';
import { shownFailure } from '../model/stored-texts.ts';
import { shellWord } from '../model/text/shell-words.ts';
import { banProblems } from './ban-problems.ts';
import { copyProblems } from './copy-problems.ts';
import { awaitedDataRemedies, dataProblems } from './data-problems.ts';
import { endOfMaintenance, unseenResources } from './disarm-problems.ts';
import { awaitsPromotion } from './primary-problems.ts';
import { repairOf } from './readiness-problems.ts';
import type { StatusReport } from './requests.ts';
import { problem, type StatusProblem } from './status-problem.ts';
import { provenFacts, unseenPlaces, viewOf } from './view/cluster-view.ts';
import { type InstanceView, isWorking, wasThere } from './view/instance-view.ts';
import { isRunAlone } from './view/run-alone.ts';
import { isOutdated } from './view/seen-status.ts';
import { holdsAddress, serverlessProblems } from './warm-problems.ts';

/** Maximum number of resources that are reported with all causes; the others with the decisive one. */
const EXPLAINED_MAX = 50;

/** What does not run as it should, and where something cannot run any more. */
export function resourceProblems(status: StatusReport): readonly StatusProblem[] {
  const planned =
    status.facts.halt === undefined
      ? [
          ...assignmentProblems(status),
          ...recoveryProblems(status),
          ...copyProblems(status),
          ...serverlessProblems(status),
        ]
      : [];
  // By old facts nothing can be said about what runs on other nodes.
  const isOld = isOutdated(status) && status.facts.members.length > 1;
  const isCurrent = ({ code, about = '' }: StatusProblem): boolean =>
    !isOld ||
    code !== 'resource-not-running' ||
    (status.interim?.assumed !== undefined && isRunAlone(status, primitiveOf(about as InstanceId)));
  return [
    ...unboundProblems(status),
    ...instanceProblems(status),
    ...surplusPrimaries(status),
    ...planned.filter(isCurrent),
    ...banProblems(status),
    ...sharedUnitProblems(status),
    ...dataProblems(status),
  ];
}

/** Earlier versions have accepted such a configuration. */
function sharedUnitProblems(status: StatusReport): readonly StatusProblem[] {
  return sharedUnits(status).map(({ resource, first, unit }) => {
    const text = `${first} and ${resource} are both the unit ${unit}: it may run on two nodes, and a stop of one resource stops the other`;
    return problem(
      'warning',
      'unit-shared',
      resource,
      text,
      `holdfast resource delete ${resource}`,
    );
  });
}

/** They come first, because their command also repairs the failures that are reported below them. */
function unboundProblems(status: StatusReport): readonly StatusProblem[] {
  return unboundServers(status, provenFacts(status)).map(({ resource, node, text, command }) =>
    problem('critical', 'needs-floating-address', resource, text, `on ${node}: ${command}`),
  );
}

function instanceProblems(status: StatusReport): readonly StatusProblem[] {
  return [
    ...viewOf(status).instances.flatMap((instance) => instanceProblem(instance, status)),
    ...manualStopProblems(status),
    ...fitnessProblems(provenFacts(status)),
  ];
}

/** A copy that was stopped by hand is only a warning while another one serves. */
function manualStopProblems(status: StatusReport): readonly StatusProblem[] {
  return heldStops(status, provenFacts(status)).map(({ instance, text, command }) => {
    const isServed = viewOf(status).of(primitiveOf(instance)).some(isWorking);
    return problem(isServed ? 'warning' : 'critical', 'stopped-by-hand', instance, text, command);
  });
}

function instanceProblem(item: InstanceView, status: StatusReport): StatusProblem[] {
  const { instance, node, failed, blocked, degraded } = item;
  const resource = instance.split(':')[0] ?? instance;
  if (blocked !== undefined) {
    const text =
      `${instance} is blocked: ${blocked.action} failed on ${node} (${blocked.reason}). It may ` +
      `still be running, so it is not started elsewhere${wayOut(node, status)}`;
    const next = `holdfast resource cleanup ${resource}`;
    return [problem('critical', 'resource-blocked', instance, text, next)];
  }
  if (failed === undefined && degraded !== undefined && !degraded.isStoppedByHand) {
    const text = `${instance} is degraded on ${node}: ${degraded.reason}`;
    const next = `on ${node}: holdfast resource debug ${resource} monitor`;
    return [problem('warning', 'resource-degraded', instance, text, next)];
  }
  if (failed === undefined) return runsTwice(item, status) ? [startedOutside(item, status)] : [];
  if (isReleasedAndDown(item)) return [releasedAndDown(item, status)];
  if (item.assignment === undefined && runningCodes.includes(failed.exitCode)) {
    return [startedOutside(item, status)];
  }
  const what =
    failed.action === 'exit' ? `${instance} died` : `the ${failed.action} of ${instance} failed`;
  const text = `${what} on ${node}: ${shownFailure(failed.reason)}`;
  // In maintenance only a person repairs a unit, and a start does nothing while it is active.
  const unit = item.outside?.run === undefined ? undefined : unitBehind(item, status);
  const usual = unit
    ? `on ${node}: systemctl restart ${shellWord(unit)}`
    : `holdfast why ${resource}`;
  const next = repairCommand(failed.reason, resource, node) ?? usual;
  return [problem('critical', 'resource-failed', instance, text, next)];
}

function unitBehind({ instance }: InstanceView, status: StatusReport): string | undefined {
  const agent = primitiveById(status, primitiveOf(instance))?.agent;
  return agent && fullUnitOf(agent);
}

function releasedAndDown(item: InstanceView, status: StatusReport): StatusProblem {
  const { instance, node } = item;
  const id = primitiveOf(instance);
  const text = `${instance} is stopped on ${node}, and in maintenance the cluster does not start it`;
  const unit = unitBehind(item, status);
  const next =
    unit === undefined ? `holdfast why ${id}` : `on ${node}: systemctl start ${shellWord(unit)}`;
  const copies = viewOf(status).of(id);
  const primary = copies.find((it) => it.isPromoted && wasThere(it) && it.state !== 'stopped');
  if (primary !== undefined) {
    // A former primary starts as a primary again, and the log does not know which role a stopped copy had.
    const warning = `${id} is promoted on ${primary.node}, so start the stopped copy only if it is a replica`;
    const end = status.options.maintenance ? endOfMaintenance(status) : `holdfast why ${id}`;
    return problem('warning', 'resource-not-running', instance, `${text}. ${warning}`, end);
  }
  const isServed = copies.some(isWorking) && !holdsAddress(status, item);
  return problem(isServed ? 'warning' : 'critical', 'resource-not-running', instance, text, next);
}

/** In maintenance a person can promote a second copy, and the cluster demotes neither. */
function surplusPrimaries(status: StatusReport): readonly StatusProblem[] {
  const known = viewOf(status).instances.filter(
    (it) => it.state === 'running' && it.isPromoted && it.outside,
  );
  return [...Map.groupBy(known, ({ instance }) => primitiveOf(instance))].flatMap(
    ([id, copies]) => {
      if (copies.length <= promotedMaxOf(status, id)) return [];
      const text = `${id} is promoted on ${listText(copies.map(({ node }) => node))} at the same time: demote or stop the wrong copy`;
      return problem('critical', 'resource-started-outside', id, text);
    },
  );
}

/** Whether an instance that the cluster does not own is known to run on another node too. */
function runsTwice(item: InstanceView, status: StatusReport): boolean {
  if (item.outside === undefined || item.assignment !== undefined) return false;
  const { sights, of } = viewOf(status);
  const isKnown = (node: NodeId): boolean => sights.get(node) === 'known';
  const places = of(primitiveOf(item.instance)).filter(
    (other) => other.instance === item.instance && wasThere(other) && isKnown(other.node),
  );
  return isKnown(item.node) && places.length > 1;
}

/** A copy that is left alone may be serving clients. To stop anything else there is safe: what else runs of it is on another node. */
function startedOutside({ instance, node }: InstanceView, status: StatusReport): StatusProblem {
  const { resources, actions } = status;
  const id = primitiveOf(instance);
  const other = viewOf(status)
    .of(id)
    .find(
      (item) =>
        item.instance === instance &&
        item.node !== node &&
        (item.assignment ?? item.outside) !== undefined,
    );
  if (
    other === undefined &&
    !isExclusive(instance) &&
    !actions.some((it) => it.instance === instance)
  ) {
    const text = `${instance} was found running on ${node}, where the cluster has not started it. It will be restarted when the cluster manages it again`;
    return problem('critical', 'resource-started-outside', instance, text, `holdfast why ${id}`);
  }
  const twice = other === undefined ? '' : `, and a second time on ${other.node}`;
  const text = `${instance} runs on ${node}, where the cluster has not started it${twice}`;
  const agent = resources.flatMap(primitivesOf).find((primitive) => primitive.id === id)?.agent;
  const unit = agent && unitOf(agent);
  const next =
    unit !== undefined
      ? `on ${node}: systemctl stop ${shellWord(unit)} && holdfast resource refresh ${id}`
      : `holdfast why ${id}`;
  return problem('critical', 'resource-started-outside', instance, text, next);
}

/** What can resolve it without an operator. */
function wayOut(node: MemberStatus['node'], { fencing }: StatusReport): string {
  if (fencing === undefined || fencing.unfenceable.includes(node)) {
    return `; no fence device can fence ${node}`;
  }
  const isWanted = fencing.status.requests.some((item) => item.node === node && isPending(item));
  return isWanted ? ` until ${node} is fenced` : '';
}

interface StoppedByWish {
  /** The resource to report: a group instead of each of its members. */
  readonly named: readonly string[];
  readonly primitives: ReadonlySet<string>;
}

function stoppedByWish(resources: readonly ResourceConfig[]): StoppedByWish {
  const named: string[] = [];
  const primitives = new Set<string>();
  const walk = (resource: ResourceConfig, above: boolean): void => {
    const own = resource.meta.targetRole;
    if (own === 'stopped' && !above) named.push(resource.id);
    const off = own === undefined ? above : own === 'stopped';
    if (resource.kind === 'primitive') {
      if (off) primitives.add(resource.id);
    } else if (resource.kind === 'group') for (const member of resource.members) walk(member, off);
    else if (resource.of !== undefined) walk(resource.of, off);
  };
  for (const resource of resources) walk(resource, false);
  return { named, primitives };
}

/** Reasons of copies that the clone does not need. */
const surplus: ReadonlySet<Reason['rule']> = new Set(['no-node', 'clone-limit', 'copy-awaited']);

function assignmentProblems(status: StatusReport): readonly StatusProblem[] {
  const off = stoppedByWish(status.resources);
  const unseen = unseenResources(status);
  const running = runningInstances(status);
  const paused = pausedInstances(status);
  const input = { ...status, quorate: true };
  const assigned = new Set(
    status.assignments
      .filter(({ node }) => node !== undefined)
      .map(({ instance }) => primitiveOf(instance)),
  );
  const found: StatusProblem[] = [];
  const reported = new Set<ResourceId>();
  for (const assignment of status.assignments) {
    const { instance, resource, node } = assignment;
    const primitive = primitiveOf(instance);
    const isCopy = instance !== String(primitive);
    const isMissing = node === undefined || paused.has(instance);
    if (!isMissing || running.has(instance) || off.primitives.has(primitive)) continue;
    if (unseen.has(primitive)) continue;
    const { reason } = assignment; // Computed when it is read, which takes long in a large cluster.
    // Copies of a clone above its limit or the number of nodes are not missing.
    if (isCopy && (surplus.has(reason.rule) || isNodeAway(reason))) continue;
    // A rule keeps the copy off the nodes that are left: the missing node is the problem, and not the rule.
    if (isCopy && reason.rule === 'location' && assigned.has(primitive)) continue;
    // Other copies do the work, and a node that cannot run one is reported as such: it must not block its own removal.
    if (isCopy && reason.rule === 'unusable' && assigned.has(primitive)) continue;
    const places = viewOf(status).of(primitive);
    const blocked = places.some((it) => it.instance === instance && it.state === 'blocked');
    // Nothing stops the copies of a former clone that the cluster leaves alone.
    const hasCopies = (): boolean => running.values().some((it) => it.startsWith(`${primitive}:`));
    if (blocked || (status.options.maintenance && (isCopy || hasCopies()))) continue;
    if (node === undefined && !isCopy && hasCopies()) continue;
    // Members of a group that wait for the first one have no story of their own.
    const unit = chainTo(status.resources, resource).at(-1)?.id ?? resource;
    if (!isCopy && reported.has(unit) && !failsByItself(status, primitive)) continue;
    reported.add(unit);
    const ticket = missingTicket(reason);
    if (status.options.maintenance && ticket === undefined) {
      const mode = status.facts.disarmed ? 'a disarmed' : 'in maintenance the';
      const isWatching = status.facts.disarmed?.manager !== undefined;
      const why = isWatching ? 'holdfast only watches' : `${mode} cluster does not start it`;
      const doubted = places.flatMap((it) => (it.cause === 'not-probed' ? it.node : []));
      const fact =
        doubted.length === 0
          ? `${unit} does not run`
          : `${listText(doubted)} cannot report whether ${unit} runs there`;
      const text = `${fact}, and ${why}`;
      found.push(problem('critical', 'resource-not-running', unit, text, endOfMaintenance(status)));
      continue;
    }
    const { statement, command, causes } =
      found.length < EXPLAINED_MAX ? explainInstance(input, assignment) : brief(assignment);
    const next = repairOf(causes, status) ?? command ?? `holdfast why ${resource}`;
    if (causes.length > 0 && causes.every((cause) => awaitsFirstPrimary(status, cause))) {
      found.push(problem('note', 'resource-not-running', instance, statement, next));
    } else if (ticket !== undefined) {
      // Another site has it, or no site yet. To grant it without a look at the other sites risks a split brain.
      const severity = ticket.state === 'unknown' ? 'warning' : 'note';
      const list = 'holdfast ticket list';
      found.push(problem(severity, 'resource-not-running', instance, statement, list));
    } else {
      const text = `${statement}${aloneText(status, resource)}`;
      const stopped = problem('critical', 'resource-not-running', instance, text, next);
      found.push({ ...stopped, ...awaitedDataRemedies(status, unit) });
    }
  }
  found.push(...cloneProblems(status, off));
  for (const name of off.named) {
    found.push(
      problem(
        'note',
        'resource-stopped',
        name,
        `${name} is stopped on request`,
        `holdfast resource start ${name}`,
      ),
    );
  }
  return found;
}

/** The stop of a failed instance ends its problem, and a slow log or start can keep clients waiting long after that. */
function recoveryProblems(status: StatusReport): readonly StatusProblem[] {
  const { resources, assignments, facts, own, lease } = status;
  // The asked node stops a dead instance before the log has its failure.
  const { instances } = viewOf(status);
  const unreported = (own !== undefined && lease.standing ? instances : []).filter(
    ({ node, last, assignment }) =>
      node === status.self && last === 'stopped' && assignment !== undefined,
  );
  const recovering = [...facts.failures, ...unreported];
  if (recovering.length === 0) return [];
  const unitOfInstance = (instance: InstanceId): ResourceId | undefined =>
    chainTo(resources, primitiveOf(instance)).at(-1)?.id;
  const units = new Set(recovering.map(({ instance }) => unitOfInstance(instance)));
  const failing = instances.filter(({ failed, blocked }) => (failed ?? blocked) !== undefined);
  // These have a problem already.
  for (const instance of [...failing.map((it) => it.instance), ...pausedInstances(status)])
    units.delete(unitOfInstance(instance));
  const running = runningInstances(status);
  // The first start of a copy on another node is not a part of the recovery.
  const isAffected = (instance: InstanceId, node: NodeId): boolean =>
    isExclusive(instance) ||
    recovering.some(
      (it) =>
        it.instance === instance ||
        (it.node === node && unitOfInstance(it.instance) === unitOfInstance(instance)),
    );
  return assignments.flatMap(({ instance, resource, node }) => {
    const isDue = node !== undefined && !running.has(instance) && isAffected(instance, node);
    // One problem is enough for a group or a clone.
    if (!isDue || !units.delete(unitOfInstance(instance))) return [];
    const text = unseenPlaces(status, primitiveOf(instance)).includes(node)
      ? `${instance} has failed, and ${node} has not reported its start yet`
      : `${instance} does not run yet: the cluster will start it on ${node}`;
    return problem('warning', 'resource-not-running', instance, text, `holdfast why ${resource}`);
  });
}

/** Whether the cause is only that a new clone has no primary yet. */
function awaitsFirstPrimary(status: StatusReport, cause: Reason): boolean {
  const clone = status.resources.find(({ id }) => id === neededBy(cause));
  if (clone === undefined || status.firstStarts?.includes(clone.id) !== true) return false;
  return awaitsPromotion(status, clone);
}

/** Instances that run, or may still run on a lost node. On a node that is down, only those outside the lease do. */
function runningInstances(status: StatusReport): ReadonlySet<string> {
  const { facts } = status;
  const ended = new Set<string>(
    facts.members
      .filter(({ presence }) => presence !== 'joined' && presence !== 'lost')
      .map(({ node }) => node),
  );
  const running = viewOf(status).instances.filter(
    ({ last, node }) => last !== 'stopped' && !ended.has(node),
  );
  const unanswered = openStarts(facts).filter((order) =>
    facts.members.some(({ node, presence }) => node === order.node && presence === 'lost'),
  );
  const outside = facts.runs?.filter(isOutside) ?? [];
  return new Set([
    ...[...running, ...unanswered, ...outside].map(({ instance }) => instance),
    ...unreportedRuns(facts).flatMap(({ successors = [] }) => successors),
  ]);
}

/** The failures of an independent member are a problem beside those of the other members. */
function failsByItself(status: StatusReport, primitive: ResourceId): boolean {
  const hasFailed = status.facts.failures.some(({ instance }) => instance === String(primitive));
  return hasFailed && settingsOf(status, primitive).independent === true;
}

/** Causes of a wait for a start that no problem of a node names together with the resource. */
const pauses: ReadonlySet<Reason['rule'] | undefined> = new Set([
  'backs-off',
  'order-cycle',
  'waits-for-behind-node',
  'waits-for-former-name',
] as const);

/** Instances that have a node, and wait for their start there. */
function pausedInstances(status: StatusReport): ReadonlySet<InstanceId> {
  const failed = new Set<string>(
    viewOf(status)
      .instances.filter((item) => item.failed !== undefined)
      .map(({ instance }) => instance),
  );
  const paused = status.actions.filter(({ blockedBy }) => pauses.has(blockedBy?.rule));
  return new Set(paused.map(({ instance }) => instance).filter((name) => !failed.has(name)));
}

/** The ticket without which no node of this site may run it. */
function missingTicket(reason: Reason): ReasonOf<'ticket'> | undefined {
  const root = rootOf(reason);
  if (root.rule === 'ticket') return root;
  if (root.rule !== 'no-node') return undefined;
  for (const { because } of root.refusals) {
    const ticket = missingTicket(because);
    if (ticket !== undefined) return ticket;
  }
  return undefined;
}

/** The original cause behind a reason that only passes another one on. */
function rootOf(reason: Reason): Reason {
  return 'because' in reason && reason.because !== undefined ? rootOf(reason.because) : reason;
}

/** Clones of which no copy is to run anywhere. */
function cloneProblems(status: StatusReport, off: StoppedByWish): readonly StatusProblem[] {
  if (status.options.maintenance) return [];
  return status.resources.flatMap((clone): readonly StatusProblem[] => {
    const parts = clone.kind === 'clone' ? primitivesOf(clone).map(({ id }) => id) : [];
    const own = status.assignments.filter(({ resource }) => parts.includes(resource));
    const isMeant = parts.some((part) => !off.primitives.has(part));
    if (!isMeant || own.length === 0 || own.some(({ node }) => node !== undefined)) return [];
    if (own.some(({ reason }) => !isNodeAway(reason))) return [];
    const canBeFenced = (node: NodeId): boolean =>
      status.fencing?.unfenceable.includes(node) === false;
    const why = explain({ ...status, quorate: true, canBeFenced }, clone.id);
    if (why === undefined) return [];
    const next = why.command ?? `holdfast why ${clone.id}`;
    return [problem('critical', 'resource-not-running', clone.id, why.statement, next)];
  });
}

/** Of two nodes, the one that is no member may only be cut off, and then it runs what may overlap. */
function aloneText(status: StatusReport, resource: ResourceId): string {
  const { members, level } = status.facts;
  const peer = members.find(({ node }) => node !== status.self);
  if (members.length !== 2 || peer === undefined) return '';
  if (peer.presence === 'joined' && status.interim === undefined) return '';
  if (!mayOverlap(settingsOf(status, resource), level)) return '';
  if (peer.presence !== 'left' && peer.presence !== 'absent') {
    return `. If ${peer.node} is only cut off, it may be running ${resource} alone`;
  }
  if (!unseenPlaces(status, resource).includes(peer.node)) return '';
  return `. If ${peer.node} has started again and is cut off, it may be running ${resource} alone`;
}

/** A copy of a clone whose node is not there, or not to be used. */
function isNodeAway(reason: Reason): boolean {
  return causeKindOf(reason) === 'mode' && 'node' in reason;
}

function brief({ instance, resource, reason }: Assignment): {
  readonly statement: string;
  readonly command: string | undefined;
  readonly causes: readonly Reason[];
} {
  const statement = `${reasonText(reason)}, so ${instance} does not run`;
  return { statement, command: nextStep(reason, resource)?.command, causes: [reason] };
}

/** Copies that do not meet their conditions, and what that means for clients. */
function fitnessProblems(facts: StatusReport['facts']): readonly StatusProblem[] {
  return unfitCopies(facts).map(({ instance, text }) =>
    problem('warning', 'resource-unfit', instance, text, `holdfast why ${primitiveOf(instance)}`),
  );
}
