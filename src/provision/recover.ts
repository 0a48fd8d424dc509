import { randomBytes } from 'node:crypto';
import type { RaftSnapshot } from '../core/raft/entry.ts';
import { type Command, HISTORY_LEVEL } from '../model/command.ts';
import { type NodeId, nodeId } from '../model/ids.ts';
import { loadNodeFile, logDirectory } from '../runtime/identity/node-file.ts';
import { explained } from './local-trouble.ts';
import { LocalError, type RecoverOptions, type RecoverReport } from './local-types.ts';
import { openOwnLog, type Replayed, readOwnLog, replayed } from './own-log.ts';

/**
 * The log jumps this far: a survivor that knows a little more than this node is given the whole state then, and nothing of
 * what it had counts any more.
 */
const JUMP = 1000;

/**
 * Reads the log of this node, and, where nodes are named as permanently lost, writes one in which they are no members
 * and this node votes alone. Needs the agent of this node to be stopped. The former log is kept beside the new one.
 */
export function recoverQuorum(options: RecoverOptions): Promise<RecoverReport> {
  return explained(() => recover(options));
}

async function recover(options: RecoverOptions): Promise<RecoverReport> {
  const { directories, lost } = options;
  const file = loadNodeFile(directories);
  const seen = await readOwnLog(directories);
  const report = reportOf(seen, file.node, lost.map(nodeId));
  if (lost.length === 0) return report;
  refuseNeedless(seen, file.node, lost.map(nodeId));
  if (options.dryRun) return report;
  const written = Promise.withResolvers<void>();
  const store = await openOwnLog(directories, written);
  try {
    // An agent may have run since the log was read.
    const found = replayed(store.state);
    const directory = logDirectory(directories);
    const backup = `${directory}.before-recover-${new Date().toISOString().replaceAll(':', '')}`;
    await store.copyTo(backup);
    const snapshot = recovered(found, file.node, lost.map(nodeId), options.by);
    const { term, index: commit } = snapshot;
    store.write(1, {
      raft: { term, commit, snapshot, discardBefore: commit + 1 },
      // All leases have ended long ago: no node had a majority of the voters.
      promises: [],
    });
    await written.promise;
    return { ...report, changed: true, backup };
  } finally {
    await store.close();
  }
}

function reportOf(found: Replayed, self: NodeId, lost: readonly NodeId[]): RecoverReport {
  const { state, configuration, lastIndex, lastTerm } = found;
  const members = state.members().map(({ node, presence }) => ({
    node,
    presence,
    isVoter: configuration.voters.includes(node),
  }));
  return {
    cluster: state.config?.name ?? '',
    node: self,
    lastTerm,
    lastIndex,
    members,
    lost,
    stays: members.map(({ node }) => node).filter((node) => !lost.includes(node)),
    changed: false,
    backup: undefined,
  };
}

function refuseNeedless(found: Replayed, self: NodeId, lost: readonly NodeId[]): void {
  const { voters } = found.configuration;
  if (lost.includes(self)) {
    throw new LocalError('bad-request', `${self} is this node: it cannot be among the lost`);
  }
  const stranger = lost.find((node) => found.state.member(node) === undefined);
  if (stranger !== undefined) {
    const known = found.state.members().map(({ node }) => node);
    throw new LocalError(
      'not-found',
      `${stranger} is not a node of this cluster: ${known.join(', ')}`,
    );
  }
  const left = voters.filter((voter) => !lost.includes(voter));
  if (left.length * 2 > voters.length) {
    throw new LocalError(
      'unsafe',
      `${left.join(', ')} are ${left.length} of ${voters.length} voters: they have a quorum without a recovery`,
      'start them: systemctl start holdfast',
    );
  }
}

/** The state without the lost nodes, whose certificates and keys are worthless from then on. */
function recovered(
  found: Replayed,
  self: NodeId,
  lost: readonly NodeId[],
  by: string,
): RaftSnapshot {
  const { state } = found;
  const atMs = Date.now();
  let index = found.lastIndex + JUMP;
  const apply = (command: Command): void => {
    index += 1;
    state.apply(command, index);
  };
  const silence = state.level >= HISTORY_LEVEL ? { silentMs: 'unknown' as const } : {};
  for (const node of lost) {
    const incarnation = state.member(node)?.incarnation ?? 0;
    if (state.member(node)?.presence === 'joined') {
      apply({ kind: 'lost', node, incarnation, atMs, ...silence });
    }
    if (state.member(node)?.presence === 'lost') {
      apply({ kind: 'down', node, incarnation, proof: 'confirmed', by, atMs });
    }
    const newDatagramSecret = randomBytes(32).toString('base64');
    apply({ kind: 'remove-node', node, newDatagramSecret, by, atMs });
  }
  const learners = state
    .members()
    .map(({ node }) => node)
    .filter((node) => node !== self);
  index += 1;
  state.skip(index);
  state.votersChanged([self]);
  return {
    index,
    term: found.term + 1,
    configuration: { voters: [self], learners },
    configurationIndex: index,
    data: state.snapshot(),
  };
}
