import { problemsOf } from '../../../api/problems.ts';
import type { StatusReport } from '../../../api/requests.ts';
import type { StatusProblem } from '../../../api/status-problem.ts';
import { resourceViews } from '../../../api/view/resource-view.ts';
import { upgradeObstacle } from '../../../cli/upgrade/upgrade-plan.ts';
import { type NodeId, primitiveOf } from '../../../model/ids.ts';
import { markText } from '../../../model/nodes/behind.ts';
import type { Baseline } from '../model.ts';

/**
 * The busiest node is first: its resources move back to it, which shows a broken update while all other nodes are untouched.
 * Otherwise this node is last, so that its command can follow the patch for as long as possible.
 */
export function patchOrder(status: StatusReport, nodes: readonly NodeId[]): readonly NodeId[] {
  const load = new Map(nodes.map((node) => [node, resourcesOn(status, node).length]));
  const selfLast = (a: NodeId, b: NodeId): number =>
    Number(a === status.self) - Number(b === status.self);
  const [first, ...others] = nodes.toSorted(
    (a, b) => (load.get(b) ?? 0) - (load.get(a) ?? 0) || selfLast(a, b) || (a < b ? -1 : 1),
  );
  return first === undefined ? [] : [first, ...others.toSorted(selfLast)];
}

/** The groups and single resources that run on this node and on no other. */
export function resourcesOn(status: StatusReport, node: NodeId): readonly string[] {
  const movable = new Set<string>(
    status.resources.flatMap(({ id, kind }) =>
      kind === 'primitive' || kind === 'group' ? id : [],
    ),
  );
  return resourceViews(status)
    .filter(({ name, nodes }) => movable.has(name) && nodes.join() === node)
    .map(({ name }) => name);
}

/** Why the cluster cannot do without the node now; undefined: it can. `mayWait`: resources may be waiting for a node. */
export function patchObstacle(
  status: StatusReport,
  node: NodeId,
  mayWait = false,
): string | undefined {
  const { facts, options, nodes, leaving = [] } = status;
  if (facts.halt !== undefined) return 'the cluster is stopped';
  if (options.maintenance) return 'the cluster is in maintenance, so nothing can move';
  if (nodes[node]?.maintenance === true) return `${node} is in maintenance, so nothing can move`;
  const gone = leaving[0] ?? facts.members.find(({ presence }) => presence === 'left')?.node;
  if (gone !== undefined) return `${gone} has left the cluster, or is shutting down`;
  if (!facts.members.some((it) => it.node === node && it.presence === 'joined')) {
    return `${node} is not online`;
  }
  const problems = problemsOf(status).filter(
    ({ code }) => !mayWait || code !== 'resource-not-running',
  );
  return behindNode(status, node) ?? upgradeObstacle(status, problems, node);
}

export function baselineOf(status: StatusReport): Baseline {
  return {
    wasStandby: status.nodes[status.self]?.standby === true,
    resources: resourcesOn(status, status.self),
    problems: seriousProblems(status).map(problemKey),
  };
}

/** Why the cluster is not as healthy as before the turn of this node; undefined: it is. */
export function unhealthy(status: StatusReport, baseline: Baseline): string | undefined {
  const [added] = newProblems(status, baseline);
  return added?.text ?? patchObstacle(status, status.self) ?? unsettled(status);
}

/**
 * Whether this node itself is unhealthy: a resource has failed on it since `sinceMs`, or it or one of its resources has a new
 * problem. While another node is missing, such a problem may be a consequence of that.
 */
export function isToBlame(status: StatusReport, baseline: Baseline, sinceMs: number): boolean {
  const { self, facts } = status;
  if (facts.failures.some(({ node, atMs }) => node === self && atMs >= sinceMs)) return true;
  if (missingNode(status) !== undefined) return false;
  const own = new Set<string | undefined>([self, ...resourcesOn(status, self)]);
  return newProblems(status, baseline).some(({ about }) => own.has(about));
}

function newProblems(status: StatusReport, baseline: Baseline): readonly StatusProblem[] {
  const known = new Set(baseline.problems);
  return seriousProblems(status).filter((item) => !known.has(problemKey(item)));
}

/** Another node that has failed, has left, is shutting down or is behind, in words. */
export function missingNode(status: StatusReport): string | undefined {
  const { facts, self, leaving = [] } = status;
  const missing = facts.members.find(
    ({ node, presence }) =>
      node !== self && (presence === 'joined' ? leaving.includes(node) : presence !== 'absent'),
  );
  return missing === undefined ? behindNode(status, self) : `${missing.node} is not online`;
}

/** A node other than this one that is behind, and so cannot take over, in words. */
function behindNode({ facts }: StatusReport, self: NodeId): string | undefined {
  const late = facts.members.find(({ node, behind }) => node !== self && behind !== undefined);
  return late?.behind && markText(late.node, late.behind.cause);
}

export function unsettled(status: StatusReport): string | undefined {
  return status.settled ? undefined : 'the cluster has not settled';
}

/** The first failure of a resource since this time of the leader's clock, on any node. */
export function failureSince({ facts }: StatusReport, sinceMs: number): string | undefined {
  const failure = facts.failures.find(({ atMs }) => atMs >= sinceMs);
  if (failure === undefined) return undefined;
  const { instance, node, action, reason } = failure;
  return `${primitiveOf(instance)} failed on ${node} (${action}): ${reason}`;
}

/** A patch that runs as a task is itself interrupted by a reboot, so tasks do not count. Until its end, packages and their files differ. */
function seriousProblems(status: StatusReport): readonly StatusProblem[] {
  return problemsOf(status).filter(
    ({ severity, code }) =>
      severity !== 'note' &&
      !code.startsWith('task-') &&
      code !== 'package-differs' &&
      code !== 'files-differ',
  );
}

function problemKey({ code, about = '' }: StatusProblem): string {
  return `${code} ${about}`;
}
