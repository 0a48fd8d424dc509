import type { NodeStateInput, PolicyInput } from '../../../core/scheduler/policy/input.ts';
import type { FailedOperations, PastInput } from '../../../core/scheduler/policy/past.ts';
import type { Cluster, Node, Resource } from '../../../core/scheduler/policy/read/cluster.ts';
import { withoutNumber } from '../../../core/scheduler/policy/read/instance-names.ts';
import { readCluster } from '../../../core/scheduler/policy/read/read-cluster.ts';
import { isAnonymousClone, isBundled, topOf } from '../../../core/scheduler/policy/read/tree.ts';
import { expiryOf, type Subject } from './expiry.ts';
import type { Whereabouts } from './migration-facts.ts';
import {
  exits,
  isLastFailure,
  type OperationHistory,
  type ResourceHistory,
  sortOperations,
  statuses,
} from './operation.ts';
import { foundUnexpected, isConclusive, operationFacts } from './operation-facts.ts';

/** The state of a node with the operations that Pacemaker has recorded there. */
export interface RecordedState extends NodeStateInput {
  readonly history?: readonly ResourceHistory[];
}

/** Translates Pacemaker's records of operations into the facts that the policy takes. */
export function withHistories(
  input: Omit<PolicyInput, 'states'>,
  recorded: readonly RecordedState[],
): PolicyInput {
  const states = recorded.map(({ history = [], ...state }) => ({
    ...state,
    failed: history.map(failedOperations),
  }));
  // Whether a failure has expired depends on inherited settings and failure counts, as the policy reads them.
  const cluster = readCluster({ ...input, states });
  const pastsOn = ({ id, name, history = [] }: RecordedState): readonly PastInput[] => {
    const node = cluster.nodesByIndex.find((it) => it.id === id) ?? cluster.nodeByName.get(name);
    return history
      .filter(({ operations, lockedAtS }) => operations.length > 0 || lockedAtS !== undefined)
      .map((own) => {
        const resource = node && configured(cluster, node, own.resource);
        const pastOn = (other: string | undefined): readonly OperationHistory[] =>
          recorded
            .find((state) => state.name === other)
            ?.history?.find((item) => item.resource === own.resource)?.operations ?? [];
        const subject = node && resource && { cluster, node, resource };
        return pastOf(own, subject, { node: node?.name ?? name, pastOn });
      });
  };
  const pasts = recorded.map(pastsOn);
  return { ...input, states: states.map((state, i) => ({ ...state, pasts: pasts[i] ?? [] })) };
}

function failedOperations({ resource, operations }: ResourceHistory): FailedOperations {
  const hasFailed = ({ id, task, intervalMs, exitCode, expectedExitCode }: OperationHistory) =>
    id === `${resource}_last_failure_0` ||
    (id === `${resource}_${task}_${intervalMs}` && exitCode !== expectedExitCode);
  return {
    resource,
    operations: operations.filter(hasFailed),
    last: operations.find(isLastFailure),
  };
}

/** Returns a resource with the settings of the one that a record names: all copies of a clone have the same. */
function configured(cluster: Cluster, node: Node, name: string): Resource | undefined {
  const first = cluster.byId.get(`${withoutNumber(name)}:0`);
  const found = cluster.byId.get(name) ?? (first?.settings.isUnique === false ? first : undefined);
  if (found === undefined) return undefined;
  const top = topOf(found);
  if (!isAnonymousClone(top) || top.parent === undefined) return found;
  // The resource inside a bundle exists only on the nodes of its replicas.
  return top.parent.replicas.find((replica) => replica.node === node)?.child;
}

function pastOf(
  { operations, ...history }: ResourceHistory,
  subject: Subject | undefined,
  whereabouts: Whereabouts,
): PastInput {
  const sorted = sortOperations(operations);
  const judged = sorted
    .filter(isConclusive)
    .map((operation) => ({ operation, ...expiryOf(operation, subject) }));
  const around = {
    ...whereabouts,
    isBundled: subject !== undefined && isBundled(subject.resource),
  };
  return {
    ...history,
    hasOperations: operations.length > 0,
    facts: judged.flatMap(({ operation, isOld }) =>
      operationFacts(operation, { ...around, isOld }),
    ),
    changes: presentRun(sorted).flatMap(changeOf),
    wasUnexpected: operations.some(foundUnexpected),
    clearsFailures: judged.some(({ clearsFailures }) => clearsFailures),
  };
}

function changeOf({ task, intervalMs, definition }: OperationHistory): PastInput['changes'] {
  const isMeant = ['monitor', 'start', 'promote', 'migrate_from'].includes(task);
  if (intervalMs > 0 || definition === 'same' || !isMeant) return [];
  return [definition === 'reload' ? 'reload' : 'restart'];
}

/** Returns the operations since the last start; none if the resource was stopped after that. */
function presentRun(operations: readonly OperationHistory[]): readonly OperationHistory[] {
  let startIndex = -1;
  let stopIndex = -1;
  let impliedMonitor = -1;
  let impliedRole = -1;
  for (const [index, { task, status, exitCode }] of operations.entries()) {
    if (task === 'stop' && status === statuses.done) stopIndex = index;
    else if (task === 'start' || task === 'migrate_from') startIndex = index;
    else if (task === 'monitor' && impliedMonitor <= stopIndex) {
      if (exitCode === exits.ok || exitCode === exits.promoted) impliedMonitor = index;
    } else if (task === 'promote' || task === 'demote') impliedRole = index;
  }
  if (startIndex === -1) startIndex = impliedRole === -1 ? impliedMonitor : impliedRole;
  return startIndex < stopIndex ? [] : operations.slice(Math.max(0, startIndex));
}
