import { problemsOf } from '../../api/problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { NodeId } from '../../model/ids.ts';
import { UserError } from '../user-error.ts';
import { installedPackage } from './installed-package.ts';
import { goneSince, isDowngrade, quorumObstacle, upgradeObstacle } from './upgrade-plan.ts';

const POLL_MS = 300;
/** Time for the cluster to settle before the next node. */
const CALM_MS = 60_000;
/** The same in a downgrade, which then goes on. */
const DOWNGRADE_CALM_MS = 10_000;

export interface UpgradeStep {
  readonly node: NodeId;
  /** A file of this node, or a version in the repository of the upgraded node. */
  readonly source: { readonly file: string } | { readonly version: string };
  readonly version: string;
  /** Where the node runs that version already: the build of the package that it is to have, with its revision. */
  readonly build: string | undefined;
  /** The cluster when the upgrade began. The nodes that worked then must still work. */
  readonly begun?: StatusReport | undefined;
  /** Sees every status on the way. */
  readonly look: (status: StatusReport) => void;
  /** Gets a line about the node when it has to wait, and when its upgrade begins. */
  readonly say?: (text: string) => void;
  /** The time for one node. */
  readonly timeoutMs: number;
}

type Client = Pick<ControlClient, 'status' | 'ask' | 'checkUp'>;

/** Upgrades one node and waits until it works with the new version and the cluster is at rest. */
export async function upgradeNode(client: Client, step: UpgradeStep): Promise<void> {
  const { node, source, version, build, timeoutMs } = step;
  const before = await calmBefore(client, step);
  step.say?.('is being upgraded');
  if (before.raft.leader === node) {
    await handOver(client, before);
    // Another node may have failed during the election.
    await calmBefore(client, { ...step, say: () => undefined });
  }
  await client.ask('upgrade-node', { node, ...source });
  const endsAt = performance.now() + timeoutMs;
  for (;;) {
    const isBuilt = build === undefined || (await installedPackage(client, node)) === build;
    const status = await answered(client);
    if (status !== undefined) step.look(status);
    const member = status?.facts.members.find((item) => item.node === node);
    const isThere = member?.version === version && member.presence === 'joined';
    const isCalm = status?.settled === true || isDowngrade(before, node, version);
    if (isBuilt && isThere && isCalm) return;
    await refuseFailed(client, node, before.self);
    if (performance.now() > endsAt) {
      const message = `${node} does not run ${build ?? version} after ${timeoutMs / 1000} s`;
      throw new UserError('timeout', message, `on ${node}: journalctl -u 'holdfast*' -e`);
    }
    await pause();
  }
}

/** Waits until the node can be upgraded safely. */
async function calmBefore(
  client: Client,
  { node, version, begun, look, say }: UpgradeStep,
): Promise<StatusReport> {
  const beganAt = performance.now();
  for (let isFirst = true; ; isFirst = false) {
    const status = await answered(client);
    if (status !== undefined) look(status);
    const obstacle =
      status === undefined
        ? 'the agent of this node does not answer'
        : (upgradeObstacle(status, problemsOf(status), node) ??
          (begun && goneSince(begun, status)) ??
          (status.settled ? undefined : 'the cluster has not settled'));
    if (status !== undefined && obstacle === undefined) return status;
    const waitedMs = performance.now() - beganAt;
    const isBack = status !== undefined && isDowngrade(status, node, version);
    const binding = isBack ? quorumObstacle(status, node) : obstacle;
    const limitMs = binding === undefined ? DOWNGRADE_CALM_MS : CALM_MS;
    if (isFirst) say?.(`waits for up to ${limitMs / 1000} s, because ${binding ?? obstacle}`);
    if (waitedMs > limitMs) {
      if (isBack && binding === undefined) return status;
      const message = `${node} is not upgraded now: ${binding}`;
      throw new UserError('unsafe', message, 'repair that, then run the same command again');
    }
    await pause();
  }
}

/** A loss shows only after some silence: the cluster is watched for this time after the last node. */
const LATE_LOSS_MS = 3000;

/** Watches the cluster for a moment longer. */
export async function watchAfter(
  client: Client,
  look: (status: StatusReport) => void,
): Promise<void> {
  const endsAt = performance.now() + LATE_LOSS_MS;
  while (performance.now() < endsAt) {
    const status = await answered(client);
    if (status !== undefined) look(status);
    await pause();
  }
}

/** The leader is last: all others run the new version already. */
async function handOver(client: Client, { raft }: StatusReport): Promise<void> {
  if (raft.voters.length < 2) return;
  await client.ask('transfer-leadership', {});
  const endsAt = performance.now() + CALM_MS;
  for (;;) {
    const status = await answered(client);
    const leader = status?.raft.leader;
    if (leader !== undefined && leader !== raft.leader) return;
    if (performance.now() > endsAt) {
      throw new UserError('timeout', 'leadership was not handed over', 'holdfast quorum status');
    }
    await pause();
  }
}

async function refuseFailed(client: Client, node: NodeId, self: NodeId): Promise<void> {
  const state = await client.ask('upgrades', {}).catch(ignored);
  const transfer = state?.transfers.find((item) => item.node === node);
  if (node !== self && transfer?.state === 'failed') {
    throw new UserError(
      'unavailable',
      `${node}: ${transfer.reason}`,
      'repair that there, then run the same command again',
    );
  }
  const installed = node === self ? state?.installed : undefined;
  if (installed !== undefined && installed.exitCode !== 0) {
    const message = `the installation on ${node} ended with ${installed.exitCode}:\n${installed.log}`;
    throw new UserError('unavailable', message, 'repair that, then run the same command again');
  }
}

/** Undefined while the agent restarts or an election is going on. */
function answered(client: Client): Promise<StatusReport | undefined> {
  return client.status().catch(ignored);
}

function ignored(error: unknown): undefined {
  if (error instanceof ClusterError) return undefined;
  throw error;
}

function pause(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, POLL_MS));
}
