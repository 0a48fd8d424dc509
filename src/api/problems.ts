import { sortedTexts } from '../base/order.ts';
import type { ResourceConfig } from '../model/config.ts';
import { kindOf } from '../model/kinds/kinds.ts';
import { behindText } from '../model/nodes/progress.ts';
import { unsteadyNodes } from '../model/nodes/unsteady.ts';
import { isStateless } from '../model/quorum/survival.ts';
import type { Reason } from '../model/reason.ts';
import { listText } from '../model/reason-text.ts';
import { partsOf } from '../model/resources/resource-settings.ts';
import { placedMembers } from '../model/resources/warm-standby.ts';
import type { MemberStatus } from '../model/status.ts';
import { spanText } from '../model/text/duration.ts';
import { authorityProblems } from './authority-problems.ts';
import { behindProblems, namedCause } from './behind-problems.ts';
import { clockProblems } from './clock-problems.ts';
import { connectionProblems } from './connection-problems.ts';
import {
  disarmProblems,
  endOfMaintenance,
  leftRunningProblems,
  outsideProblems,
} from './disarm-problems.ts';
import { featureStatuses } from './feature-status.ts';
import { fencingProblems } from './fencing-problems.ts';
import { removalProblem } from './gone-partner.ts';
import { guardProblems } from './guard-problems.ts';
import { resetProblems, weaknessProblems } from './host-problems.ts';
import { linkProblems, singlePathProblems } from './link-problems.ts';
import { abstentionProblem, logProblems } from './log-problems.ts';
import { memberProblems, partialCutText } from './member-problems.ts';
import { oncePerResource } from './once-per-resource.ts';
import { ownProblems, troubleProblems } from './own-problems.ts';
import { partnerProblem, returnProblem } from './partner-problems.ts';
import { survivalProblems } from './present-survival.ts';
import { promotionProblems } from './primary-problems.ts';
import {
  abstainingNodes,
  isStalled,
  muteVoters,
  quorumState,
  votersInReach,
  votersText,
} from './quorum.ts';
import { missingNodeProblems } from './redundancy.ts';
import type { StatusReport } from './requests.ts';
import { resourceProblems } from './resource-problems.ts';
import { slowDiskProblems } from './slow-disks.ts';
import { type ProblemCode, problem, type Severity, type StatusProblem } from './status-problem.ts';
import { timeProblems } from './time-problems.ts';
import { twoNodeText } from './two-node-report.ts';
import { unstoppableProblems } from './unstoppable-problems.ts';
import { updateProblems } from './update-problems.ts';
import { withUsableAdvice } from './usable-advice.ts';
import { seenStatus } from './view/seen-status.ts';

const severities: readonly Severity[] = ['critical', 'warning', 'note'];

/** These problems usually end by themselves once the resources run. */
const consequences: readonly ProblemCode[] = featureStatuses.flatMap(
  (feature) => feature.consequences ?? [],
);

/** The worst first, and of equally bad ones the causes before their consequences: only the first few are shown. */
function inOrderOfUrgency(
  problems: readonly StatusProblem[],
  { assignments }: Pick<StatusReport, 'assignments'>,
): readonly StatusProblem[] {
  const dependents = new Set<string | undefined>(
    assignments.filter(({ reason }) => waitsForAnother(reason)).map(({ instance }) => instance),
  );
  const distance = ({ code, about }: StatusProblem): number => {
    if (consequences.includes(code)) return 2;
    return code === 'resource-not-running' && dependents.has(about) ? 1 : 0;
  };
  return problems.toSorted(
    (a, b) =>
      severities.indexOf(a.severity) - severities.indexOf(b.severity) || distance(a) - distance(b),
  );
}

function waitsForAnother(reason: Reason): boolean {
  if (reason.rule !== 'no-node') {
    return ['colocation', 'order', 'group', 'waits-for'].includes(reason.rule);
  }
  return reason.refusals.some(({ because }) => waitsForAnother(because));
}

/** Everything that a person should know about the cluster, worst first. */
export function problemsOf(report: StatusReport): readonly StatusProblem[] {
  const status = seenStatus(report);
  const removal = removalProblem(report);
  if (removal !== undefined) return [removal];
  // Its state says nothing about the cluster.
  if (abstainingNodes(status).includes(status.self)) {
    return [...logProblems(status), ...troubleProblems(status)];
  }
  const isKept = (item: StatusProblem): boolean =>
    !featureStatuses.some((feature) => feature.replaces?.(item, status));
  const found = [
    ...quorumProblems(status),
    ...logProblems(status),
    ...haltProblems(status),
    ...(status.facts.disarmed
      ? disarmProblems(status, status.facts.disarmed)
      : [...outsideProblems(status), ...leftRunningProblems(status)]),
    ...ownProblems(status),
    ...survivalProblems(status),
    ...promotionProblems(status),
    ...behindProblems(status),
    ...slowDiskProblems(status),
    ...memberProblems(status),
    ...connectionProblems(status),
    ...missingNodeProblems(status),
    ...fencingProblems(status),
    ...featureStatuses.flatMap((feature) => feature.problems(status)),
    ...updateProblems(status),
    ...oncePerResource(resourceProblems(status).filter(isKept), status),
    ...linkProblems(status),
    ...clockProblems(status),
    ...resetProblems(status),
    ...modeProblems(status),
    ...guardProblems(status),
    ...protectionProblems(status),
    ...upgradeProblems(status),
    ...authorityProblems(status),
    ...weaknessProblems(status),
    ...timeProblems(status),
  ];
  const usable = found.filter(isKept).map((item) => withUsableAdvice(item, status));
  return inOrderOfUrgency(usable, status);
}

function quorumProblems(status: StatusReport): readonly StatusProblem[] {
  const { raft, self } = status;
  const alone = twoNodeProblem(status);
  if (alone !== undefined) return [alone];
  const state = quorumState(status);
  const special = abstentionProblem(status) ?? partnerProblem(status) ?? returnProblem(status);
  if (special !== undefined) return [special];
  if (state === 'quorate') return [];
  if (state === 'electing') {
    const text = 'no leader: the voters are electing one; this status may be out of date';
    return [problem('critical', 'no-leader', undefined, text, 'holdfast quorum status')];
  }
  const { reached, needed } = votersInReach(status);
  if (reached.length >= needed) {
    const mute = listText(muteVoters(status));
    const stall = `no majority has confirmed a write for ${spanText(raft.stalledMs ?? 0)}`;
    const [cut] = raft.voters.flatMap((voter) => partialCutText(status, voter) ?? []);
    if (cut !== undefined && muteVoters(status).length === 0 && isStalled(status)) {
      const text = `no quorum: ${cut}, and ${stall}; nothing can be started or changed on ${self}`;
      return [problem('critical', 'no-quorum', undefined, text, 'holdfast link status')];
    }
    const own = namedCause(status, self);
    const question =
      own === undefined
        ? 'Is a disk full, or are packets of this node lost?'
        : `${self} is behind: ${behindText(own)}`;
    const cause = isStalled(status)
      ? `${stall}; nothing can be started or changed on ${self}. ${question}`
      : `${mute} cannot write; nothing can be started or changed`;
    const text = `no quorum: ${reached.length} of ${raft.voters.length} voters are reachable, but ${cause}`;
    return [problem('critical', 'no-quorum', undefined, text, 'holdfast doctor')];
  }
  const silent = raft.voters.filter((voter) => !reached.includes(voter)).join(', ');
  const text =
    `no quorum: ${self} reaches ${reached.length} of ${votersText(status)} and needs ` +
    `${needed} (no contact: ${silent}); nothing can be started or changed, and this status may be out of date`;
  return [problem('critical', 'no-quorum', undefined, text, 'holdfast link status')];
}

function haltProblems({ facts, wallMs }: StatusReport): readonly StatusProblem[] {
  const { halt, members } = facts;
  if (halt === undefined) return [];
  const joined = members.filter(({ presence }) => presence === 'joined').map(({ node }) => node);
  const state =
    joined.length > 0 ? `resources are still stopping on ${joined.join(', ')}` : 'nothing runs';
  const text = `the cluster was stopped by ${halt.by} ${spanText(wallMs - halt.sinceMs)} ago: ${state}`;
  return [problem('warning', 'cluster-stopped', undefined, text, 'holdfast cluster start')];
}

/**
 * The effect of the two-node mode on a missing quorum, or on one that would be missing after the loss of the other
 * node.
 */
function twoNodeProblem({ raft, self, twoNode }: StatusReport): StatusProblem | undefined {
  if (twoNode === undefined) return undefined;
  const { peer, mayGoAlone, why } = twoNode;
  const text = twoNodeText(twoNode);
  if (why.kind === 'lack') {
    // The votes are those of any other cluster. With three nodes that is as it should be.
    if (!raft.quorate || why.lack.kind === 'not-two') return undefined;
    const what = `the two-node mode is not in effect: ${text}`;
    return problem('warning', 'two-node', self, what, 'holdfast fence status');
  }
  const override = `once ${peer} is off for certain: holdfast quorum override ${peer}`;
  if (raft.quorate) {
    if (mayGoAlone || why.kind === 'no-vote') return undefined;
    const what = `if the other node fails, ${self} has no quorum and stops its resources: ${text}`;
    return problem('warning', 'two-node', self, what, 'holdfast quorum status');
  }
  if (why.kind === 'pledged') return undefined;
  const what = mayGoAlone ? 'will continue alone soon' : 'must not continue alone';
  const next = mayGoAlone ? 'holdfast fence status' : override;
  return problem('critical', 'no-quorum', undefined, `no quorum: ${self} ${what}: ${text}`, next);
}

/** Overdue maintenance is as bad as a failure: nothing is recovered, and it may have been forgotten. */
function maintenanceProblem(status: StatusReport): StatusProblem {
  const { options, wallMs } = status;
  const { maintenanceReason: reason, maintenanceUntilMs: untilMs } = options;
  const why = reason === undefined ? '' : ` (${reason})`;
  const next = endOfMaintenance(status);
  if (untilMs !== undefined && untilMs <= wallMs) {
    const text =
      `the maintenance${why} should have ended ${spanText(wallMs - untilMs)} ago: ` +
      'the cluster still starts and stops nothing, and failures are not recovered';
    return problem('critical', 'maintenance-late', undefined, text, next);
  }
  const end = untilMs === undefined ? '' : `, for another ${spanText(untilMs - wallMs)}`;
  const text = `maintenance${why}${end}: the cluster only monitors; failures are not recovered`;
  return problem('warning', 'maintenance', undefined, text, next);
}

function modeProblems(status: StatusReport): readonly StatusProblem[] {
  const { options, nodes, resources, facts, wallMs } = status;
  const found: StatusProblem[] =
    options.maintenance && !facts.disarmed ? [maintenanceProblem(status)] : [];
  for (const name of sortedTexts(Object.keys(nodes))) {
    const node = nodes[name];
    if (node?.maintenance) {
      const text = `${name} is in maintenance: nothing is started or stopped there`;
      found.push(
        problem('warning', 'node-maintenance', name, text, `holdfast node online ${name}`),
      );
    }
    if (node?.standby) {
      const runs = node.softStandby ? 'only resources that no other node can run' : 'no resources';
      const text = `${name} is on standby: it runs ${runs}`;
      found.push(problem('note', 'standby', name, text, `holdfast node online ${name}`));
    }
  }
  for (const { node, losses, untilMs, isIdle } of unsteadyNodes(status, facts, wallMs).values()) {
    if (!isIdle) continue;
    const text =
      `${node} was lost ${losses} times in the last hour, so for another ${spanText(untilMs - wallMs)} it gets ` +
      `only replicas, and resources that no other node can run. If you have repaired it, you can end this wait`;
    const next = `holdfast resource cleanup --node ${node}`;
    found.push(problem('warning', 'node-unsteady', node, text, next));
  }
  for (const { id, meta } of unmanaged(resources)) {
    const text = `${id} is ${meta.maintenance ? 'in maintenance' : 'unmanaged'}: it is monitored, but not started, stopped or recovered`;
    const next = meta.maintenance
      ? `holdfast resource maintenance ${id} --off`
      : `holdfast resource manage ${id}`;
    found.push(problem('warning', 'resource-unmanaged', id, text, next));
  }
  return found;
}

/** Reports a group instead of each of its members. */
function unmanaged(resources: readonly ResourceConfig[]): readonly ResourceConfig[] {
  return resources.flatMap((resource) => {
    const { managed, maintenance } = resource.meta;
    return managed === false || maintenance === true ? [resource] : unmanaged(partsOf(resource));
  });
}

function protectionProblems(status: StatusReport): readonly StatusProblem[] {
  const { raft, facts, options, resources } = status;
  const joined = facts.members.filter(({ presence }) => presence === 'joined');
  const known = facts.members.filter(({ presence }) => presence !== 'left');
  const found: StatusProblem[] = [];
  // While a node is away, an even number is a step of the change that follows.
  const isWhole = joined.length === facts.members.length;
  if (raft.voters.length % 2 === 0 && status.twoNode === undefined && isWhole) {
    const text =
      `${raft.voters.length} voters survive no more failures than ${raft.voters.length - 1}; ` +
      'the cluster is changing the votes to an odd number';
    found.push(problem('note', 'even-voters', undefined, text, 'holdfast quorum status'));
  }
  if (known.length > 1) found.push(...singlePathProblems(joined));
  const exposed = resources
    .filter(
      (it) => it.kind !== 'clone' && !(it.kind === 'primitive' && kindOf(it.agent).isInternal),
    )
    .filter((resource) => needsFencing(resource) && !isStateless(resource, status));
  const isWatched = joined.every(({ watchdogMs }) => watchdogMs !== undefined);
  if (options.takeover === 'lease' && !isWatched && exposed.length > 0 && known.length > 1) {
    const ids = exposed.map(({ id }) => id);
    const names = ids.length > 8 ? `${ids[0]} and ${ids.length - 1} more` : ids.join(', ');
    const text = `no fencing or watchdog: a host that freezes and wakes up may still write to shared storage (${names})`;
    found.push(problem('note', 'unprotected', undefined, text, 'holdfast help protection'));
  }
  return [...found, ...unstoppableProblems(status), ...versionProblems(joined)];
}

/** Floating addresses end by themselves in the kernel of a frozen host; nothing else does. */
function needsFencing(resource: ResourceConfig): boolean {
  if (resource.kind === 'primitive') return !kindOf(resource.agent).expiresInKernel;
  return resource.kind === 'group'
    ? placedMembers(resource).some(needsFencing)
    : resource.of !== undefined && needsFencing(resource.of);
}

function versionProblems(joined: readonly MemberStatus[]): readonly StatusProblem[] {
  const versions = sortedTexts(new Set(joined.map(({ version }) => version)));
  if (versions.length < 2) return [];
  const nodesOf = (version: string): string =>
    listText(joined.filter((member) => member.version === version).map(({ node }) => node));
  const places = versions.map((version) => `${version} on ${nodesOf(version)}`);
  const text = `the nodes run different versions: ${places.join('; ')}`;
  return [
    problem('note', 'version-skew', undefined, text, 'holdfast cluster upgrade --package FILE'),
  ];
}

/** The level can rise only to one that all members know, also those that are off. */
function upgradeProblems({ facts, raft }: StatusReport): readonly StatusProblem[] {
  const { level = 1, members } = facts;
  const known = Math.min(...members.map((member) => member.level ?? 1));
  if (!raft.quorate || members.length === 0 || known <= level) return [];
  const text = `the upgrade is not finished: all nodes support feature level ${known}, but the cluster still uses level ${level}, so newer features and fixes are off`;
  const next = 'holdfast cluster upgrade --finish';
  return [problem('note', 'upgrade-unfinished', undefined, text, next)];
}
