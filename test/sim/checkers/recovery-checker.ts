import type { StatusReport } from '../../../src/api/requests.ts';
import { canonicalJson } from '../../../src/base/canonical-json.ts';
import { isSameData } from '../../../src/base/same-data.ts';
import type { ResourceConfig } from '../../../src/model/config.ts';
import { type InstanceId, instanceId, primitiveOf } from '../../../src/model/ids.ts';
import { primitivesOf } from '../../../src/model/resources/resources.ts';
import {
  isWarm,
  placedMembers,
  serversOf,
  type WarmGroup,
} from '../../../src/model/resources/warm-standby.ts';
import { isTaskRun } from '../features/tasks.ts';
import { Violation } from '../observer.ts';
import type { Simulation } from '../simulation.ts';

/** Why the cluster has not recovered yet; undefined: it has. */
export function missing(
  simulation: Simulation,
  reports: readonly (StatusReport | undefined)[],
): string | undefined {
  return (
    unsettled(simulation, reports) ??
    missingService(simulation, reports[0]) ??
    unknownToAll(simulation, reports[0])
  );
}

/** The status of each member; undefined for one that does not answer. */
export function reportsOf(simulation: Simulation): (StatusReport | undefined)[] {
  return simulation.members.map(({ index }) => {
    let report: StatusReport | undefined;
    simulation.request(index, { kind: 'status' }, (response) => {
      if (response.kind === 'status') report = response.status;
    });
    return report;
  });
}

/** Why the members do not yet agree that nothing is left to do; undefined: they do. */
export function unsettled(
  simulation: Simulation,
  reports: readonly (StatusReport | undefined)[],
): string | undefined {
  const leaders = new Set<string>();
  for (const [host, { id: name }] of simulation.members.entries()) {
    const report = reports[host];
    if (report === undefined) return `${name} does not answer`;
    const problem = problemOf(report);
    if (problem !== undefined) return `${name}: ${problem}`;
    leaders.add(report.raft.leader ?? '');
  }
  if (leaders.size > 1) return `leaders: ${[...leaders].join(', ')}`;
  const indexes = reports.map((report) => report?.raft.appliedIndex ?? 0);
  if (Math.max(...indexes) - Math.min(...indexes) > 0) return `applied: ${indexes.join(', ')}`;
  checkSameStates(simulation, reports);
  return undefined;
}

/** The running resources are those that the cluster knows of, and no node has too many copies of a clone. */
function unknownToAll(
  simulation: Simulation,
  report: StatusReport | undefined,
): string | undefined {
  if (report === undefined) return undefined;
  const known = new Set(
    report.facts.instances
      .filter(({ role }) => role !== 'stopped')
      .map(({ instance, node }) => `${instance} ${node}`),
  );
  for (const [host, node] of simulation.names.entries()) {
    const running = simulation.world.running(host).filter((instance) => !isTaskRun(instance));
    const orphan = running.find((instance) => !known.has(`${instance} ${node}`));
    if (orphan !== undefined) return `${orphan} runs on ${node}, unknown to all`;
    for (const clone of report.resources.filter((resource) => resource.kind === 'clone')) {
      for (const { id } of primitivesOf(clone)) {
        const copies = running.filter((instance) => primitiveOf(instance) === id);
        if (copies.length > clone.maxPerNode) return `${node} runs ${copies.join(' and ')}`;
      }
    }
  }
  return undefined;
}

/** All nodes have applied the same entries with the same result: each command was applied once. */
function checkSameStates(
  simulation: Simulation,
  reports: readonly (StatusReport | undefined)[],
): void {
  const states = simulation.members.map(({ index: host }, at) => {
    const report = reports[at];
    let events: unknown;
    simulation.request(host, { kind: 'events', after: 0, limit: 1_000_000 }, (response) => {
      if (response.kind === 'events') events = response.events.slice(-200);
    });
    return [report?.facts, report?.configVersion, events];
  });
  const odd = states.findIndex(
    (it) => !isSameData(it, states[0]) && canonicalJson(it) !== canonicalJson(states[0]),
  );
  if (odd < 0) return;
  const names = `${simulation.members[0]?.id} and ${simulation.members[odd]?.id}`;
  throw new Violation('safety', 'states-agree', `${names} made different states of the same log`);
}

function problemOf(report: StatusReport): string | undefined {
  const { raft, lease, facts, leaving = [] } = report;
  if (raft.leader === undefined || !raft.quorate) return 'no leader';
  if (!lease.standing) return 'no lease';
  if (report.trouble.length > 0) return report.trouble.join('; ');
  const absent = facts.members.filter((member) => member.presence !== 'joined');
  if (absent.length > 0) return `${absent.map((m) => `${m.node} is ${m.presence}`).join(', ')}`;
  // Its resources may have moved already, while it waits for the end of a task.
  if (leaving.length > 0) return `leaving: ${leaving.join(', ')}`;
  const stuck = facts.instances.find((item) => item.failed ?? item.blocked);
  if (stuck !== undefined) return `${stuck.instance} on ${stuck.node} failed or is blocked`;
  if (!report.settled) {
    return `not settled: ${report.actions.map((action) => action.id).join(', ')}`;
  }
  return undefined;
}

function missingService(
  simulation: Simulation,
  report: StatusReport | undefined,
): string | undefined {
  for (const resource of report?.resources ?? []) {
    for (const instance of exclusiveInstances(resource)) {
      const active = simulation.world.activeOn(instance).map((host) => simulation.names[host]);
      const owner = report?.facts.instances.find(
        (item) => item.instance === instance && item.role !== 'stopped',
      );
      if (active.length === 0) return `${instance} is active nowhere`;
      if (owner?.node !== active[0]) return `${instance} is active on ${active[0]}, unknown to all`;
      const cold = isWarm(resource) ? coldServer(simulation, resource, instance) : undefined;
      if (cold !== undefined) return cold;
    }
  }
  return undefined;
}

/** A server of a warm standby that does not run beside its address. */
function coldServer(
  simulation: Simulation,
  group: WarmGroup,
  address: InstanceId,
): string | undefined {
  const [host = 0] = simulation.world.activeOn(address);
  const running = simulation.world.running(host).map(primitiveOf);
  const cold = serversOf(group).find(({ id }) => !running.includes(id));
  return cold && `${address} is on ${simulation.names[host]} without ${cold.id}`;
}

/** A leader requests a fencing immediately; nothing is overdue before it could. */
const FENCING_WANTED_MS = 3000;

/** P4: after a failed stop the node is fenced, if it has a device. */
export function checkFailedStops(report: StatusReport): void {
  const { facts, fencing, raft, self, wallMs } = report;
  if (fencing === undefined || raft.leader !== self || !raft.quorate) return;
  for (const { instance, node, blocked } of facts.instances) {
    const member = facts.members.find((item) => item.node === node);
    if (blocked === undefined || member?.presence !== 'joined') continue;
    if (fencing.unfenceable.includes(node) || wallMs - blocked.atMs < FENCING_WANTED_MS) continue;
    const { incarnation } = member;
    const isWanted = fencing.status.requests.some(
      (item) => item.node === node && item.incarnation === incarnation && item.phase !== 'void',
    );
    if (isWanted) continue;
    const text = `${instance} could not be stopped on ${node}, and no fencing was requested`;
    throw new Violation('liveness', 'failed-stop', text);
  }
}

/** What of a resource may run once, and should run. */
export function exclusiveInstances(resource: ResourceConfig): readonly InstanceId[] {
  if (resource.kind === 'clone' || resource.meta.targetRole === 'stopped') return [];
  if (resource.kind === 'group')
    return placedMembers(resource).map((member) => instanceId(member.id));
  return [instanceId(resource.id)];
}
