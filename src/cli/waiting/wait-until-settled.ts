import { quorumState } from '../../api/quorum.ts';
import type { StatusReport } from '../../api/requests.ts';
import { updateProblems } from '../../api/update-problems.ts';
import { withAssumed } from '../../api/view/seen-status.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { nextTryText } from '../../model/next-try.ts';
import type { PlannedAction } from '../../model/plan.ts';
import { UserError } from '../user-error.ts';

export const POLL_MS = 100;
const POLL_MAX_MS = 500;
/** Time for other nodes to hear that this one leaves, if none of them needs it. */
const ALONE_MS = 3000;

/** Errors that pass by themselves: an agent that restarts, an election. */
const passing = new Set(['unavailable', 'no-leader', 'no-quorum', 'timeout']);

/**
 * Waits until this node has applied the entry `index` and no actions are pending. Rejects with `timeout` and the
 * pending actions.
 */
export async function waitUntilSettled(
  client: Pick<ControlClient, 'status'>,
  index: number,
  timeoutMs: number,
): Promise<StatusReport> {
  const isSettled = (status: StatusReport) =>
    status.raft.appliedIndex >= index && withAssumed(status).settled;
  return waitUntil(client, timeoutMs, isSettled);
}

/** Waits until the cluster is so. Rejects with `timeout` and what is pending. */
export function waitUntil(
  client: Pick<ControlClient, 'status'>,
  timeoutMs: number,
  isSo: (status: StatusReport) => boolean,
): Promise<StatusReport> {
  const look = (status?: StatusReport) =>
    status !== undefined && isSo(status) ? status : undefined;
  return poll(client, timeoutMs, look);
}

/**
 * Gives the first result of `look`, which sees the status again and again; undefined while the agent does not answer.
 * Rejects with `timeout` and what is pending, or with the error that `late` makes.
 */
export async function poll<T>(
  client: Pick<ControlClient, 'status'>,
  timeoutMs: number,
  look: (status: StatusReport | undefined) => T | undefined,
  late: (status: StatusReport | undefined) => UserError = (status) =>
    pendingError(status, timeoutMs),
): Promise<T> {
  const endsAt = performance.now() + timeoutMs;
  for (;;) {
    const askedAt = performance.now();
    const status = await client.status().catch(ignorePassing);
    // A busy agent is asked less often.
    const pauseMs = Math.min(POLL_MAX_MS, POLL_MS + 4 * (performance.now() - askedAt));
    const result = look(status);
    if (result !== undefined) return result;
    if (performance.now() >= endsAt) throw late(status);
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}

/**
 * Waits until this node has stopped everything, is no longer a member, and its program may end: the others have a
 * quorum without its vote. If all nodes leave together, the last one may find no quorum to report to; then it is enough
 * that nothing runs here. Rejects with `no-quorum` on a node that is cut off: no leader will move its resources, and
 * `systemctl stop holdfast` must not wait for one.
 */
export async function waitUntilLeft(
  client: Pick<ControlClient, 'status'>,
  timeoutMs: number,
): Promise<void> {
  let aloneSince: number | undefined;
  await poll(client, timeoutMs, (status) => {
    if (status !== undefined && presenceOf(status) === 'left' && status.mayStop) return true;
    if (status?.removedBy !== undefined) return true;
    const now = performance.now();
    const isAlone = status !== undefined && (isNeedless(status) || isCutOff(status));
    aloneSince = isAlone ? (aloneSince ?? now) : undefined;
    if (!isAlone || now - (aloneSince ?? now) < ALONE_MS) return undefined;
    if (isNeedless(status)) return true;
    throw new UserError(
      'no-quorum',
      `no quorum: the resources of ${status.self} cannot move away; it leaves when the quorum is back`,
      'to stop the node and its resources now: systemctl stop holdfast',
    );
  });
}

function isCutOff(status: StatusReport): boolean {
  return !status.lease.standing && quorumState(status) === 'lost';
}

/** Nothing runs on this node, and no other node needs its vote. */
function isNeedless({ facts, lease, raft }: StatusReport): boolean {
  const areAllGone = facts.members.every(({ presence }) => presence !== 'joined');
  return areAllGone || (!raft.quorate && lease.incarnation === 0);
}

/** Waits until all of these nodes are members. */
export async function waitUntilJoined(
  client: Pick<ControlClient, 'status'>,
  nodes: readonly string[],
  timeoutMs: number,
): Promise<void> {
  let missing = nodes;
  const look = (status?: StatusReport) => {
    const members = status?.facts.members.filter(({ presence }) => presence === 'joined') ?? [];
    missing = nodes.filter((name) => !members.some(({ node }) => node === name));
    return missing.length === 0 || undefined;
  };
  await poll(client, timeoutMs, look, () => {
    const message = `not within ${timeoutMs / 1000} s: ${missing.join(', ')} did not join`;
    return new UserError('timeout', message, 'holdfast status');
  });
}

/** Waits until no node is a member any more: everything is down. */
export async function waitUntilHalted(
  client: Pick<ControlClient, 'status'>,
  timeoutMs: number,
): Promise<void> {
  await waitUntil(client, timeoutMs, ({ facts }) =>
    facts.members.every(({ presence }) => presence !== 'joined'),
  );
}

function presenceOf({ facts, self }: StatusReport): string | undefined {
  return facts.members.find(({ node }) => node === self)?.presence;
}

/** A handler for a question that is repeated: an error that passes by itself is no answer yet. */
export function ignorePassing(error: unknown): undefined {
  if (error instanceof ClusterError && passing.has(error.code)) return undefined;
  throw error;
}

/** A timeout, with the actions that are pending. */
export function pendingError(status: StatusReport | undefined, timeoutMs: number): UserError {
  const pending =
    status === undefined ? ['the agent does not answer'] : pendingTexts(withAssumed(status));
  // The time may be the rest of a longer one.
  const seconds = Math.round(timeoutMs / 100) / 10;
  const message = [`not finished within ${seconds} s; pending:`, ...pending].join('\n');
  return new UserError('timeout', message, 'holdfast status');
}

function pendingTexts(status: StatusReport): readonly string[] {
  const texts = status.actions.flatMap((action) => {
    const { blockedBy } = action;
    if (blockedBy === undefined) return [actionText(action)];
    return blockedBy.rule === 'backs-off' ? [actionText(action) + nextTryText(blockedBy)] : [];
  });
  const updates = updateProblems(status).filter(({ code }) => code === 'update-running');
  texts.push(...updates.map(({ text }) => text));
  if (texts.length > 0) return texts;
  return [
    status.settled
      ? 'no action: the cluster has settled without reaching that state'
      : 'operations that have not finished yet',
  ];
}

function actionText({ action, instance, node, inFlight }: PlannedAction): string {
  return `${action} ${instance} on ${node}${inFlight ? ' (in progress)' : ''}`;
}
