import { randomBytes } from 'node:crypto';
import { assert } from '../base/assert.ts';
import { refuseInDryRun } from '../client/dry-run.ts';
import type { RaftSnapshot } from '../core/raft/entry.ts';
import type { Command } from '../model/command.ts';
import { type NodeId, nodeId } from '../model/ids.ts';
import { goneCommands } from '../model/nodes/gone-nodes.ts';
import type { LogStore } from '../runtime/disk/log-store.ts';
import { loadNodeFile, logDirectory } from '../runtime/identity/node-file.ts';
import { explained } from './local-trouble.ts';
import { LocalError, type RecoverOptions, type RecoverReport } from './local-types.ts';
import { openOwnLog, type Replayed, readOwnLog, replayed } from './own-log.ts';

/**
 * The log jumps this far: a survivor that knows a little more than this node is given the whole state then, and nothing of
 * what it had counts any more.
 */
const JUMP = 1000;

/** A damaged log hides how far the cluster had come, so index and term jump beyond all that another node can have. */
const DAMAGE_JUMP = { entries: 1_000_000, terms: 1000 } as const;

/** The nodes whose votes do not return by themselves. */
interface Absent {
  readonly lost: readonly NodeId[];
  readonly damaged: readonly NodeId[];
}

/**
 * Reads the log of this node, and, where nodes are named as permanently lost or as damaged, writes one in which this node
 * votes alone and the lost ones are no members. Needs the agent of this node to be stopped. The former log is kept beside
 * the new one.
 */
export function recoverQuorum(options: RecoverOptions): Promise<RecoverReport> {
  return explained(() => recover(options));
}

async function recover(options: RecoverOptions): Promise<RecoverReport> {
  const { directories } = options;
  const self = loadNodeFile(directories).node;
  const absent = { lost: options.lost.map(nodeId), damaged: (options.damaged ?? []).map(nodeId) };
  const { disk, damage } = await readOwnLog(directories);
  const seen = disk && replayed(disk);
  if (damage !== undefined && seen?.state.member(self) === undefined) throw unreadable(damage);
  assert(disk !== undefined && seen !== undefined, 'a whole log can be read');
  const report = { ...reportOf(seen, self, absent), damage };
  if (absent.lost.length + absent.damaged.length === 0) return report;
  refuseWrongSelf(self, absent, damage);
  refuseNeedless(seen, absent);
  if (options.dryRun) return report;
  refuseInDryRun('replace the log');
  const written = Promise.withResolvers<void>();
  const store = await openOwnLog(directories, written);
  try {
    // An agent may have run since the log was read.
    const source = store.state.condition === undefined ? store.state : disk;
    const backup = store.damage?.copy ?? (await savedCopy(store, logDirectory(directories)));
    const snapshot = recovered(replayed(source), self, absent, options.by);
    const { term, index: commit } = snapshot;
    store.write(1, {
      raft: { term, commit, snapshot, discardBefore: commit + 1, condition: 'whole' },
      // All leases have ended long ago: no node had a majority of the voters.
      promises: [],
      floor: source.floor,
      detectMaxMs: source.detectMaxMs,
    });
    await written.promise;
    return { ...report, changed: true, backup };
  } finally {
    await store.close();
  }
}

async function savedCopy(store: LogStore, directory: string): Promise<string> {
  const copy = `${directory}.before-recover-${new Date().toISOString().replaceAll(':', '')}`;
  await store.copyTo(copy);
  return copy;
}

function unreadable(damage: string): LocalError {
  return new LocalError(
    'disk',
    `the log of this node is damaged (${damage}), and no part of it can be used`,
    'run this command on another node. If no node has a log, set up the cluster again from a backup (docs/reference/messages.md, "A damaged log")',
  );
}

function reportOf(
  found: Replayed,
  self: NodeId,
  { lost, damaged }: Absent,
): Omit<RecoverReport, 'damage'> {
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
    damaged,
    stays: members.map(({ node }) => node).filter((node) => !lost.includes(node)),
    changed: false,
    backup: undefined,
  };
}

function refuseWrongSelf(
  self: NodeId,
  { lost, damaged }: Absent,
  damage: string | undefined,
): void {
  if (lost.includes(self)) {
    throw new LocalError('bad-request', `${self} is this node: it cannot be among the lost`);
  }
  if (damage === undefined && damaged.includes(self)) {
    throw new LocalError('bad-request', `${self} is this node, and its log is not damaged`);
  }
  if (damage !== undefined && !damaged.includes(self)) {
    throw new LocalError(
      'unsafe',
      `the log of this node is damaged (${damage})`,
      `run this command on a node with a whole log, or accept the loss of later changes: add ${self} to --damaged`,
    );
  }
}

function refuseNeedless(found: Replayed, { lost, damaged }: Absent): void {
  const { voters } = found.configuration;
  const named = [...lost, ...damaged];
  const stranger = named.find((node) => found.state.member(node) === undefined);
  if (stranger !== undefined) {
    const known = found.state.members().map(({ node }) => node);
    throw new LocalError(
      'not-found',
      `${stranger} is not a node of this cluster: ${known.join(', ')}`,
    );
  }
  const both = lost.find((node) => damaged.includes(node));
  if (both !== undefined) {
    throw new LocalError('bad-request', `${both} cannot be both lost and damaged`);
  }
  const left = voters.filter((voter) => !named.includes(voter));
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
  { lost, damaged }: Absent,
  by: string,
): RaftSnapshot {
  const { state } = found;
  const atMs = Date.now();
  const jump = damaged.length > 0 ? DAMAGE_JUMP : { entries: JUMP, terms: 1 };
  let index = found.lastIndex + jump.entries;
  const apply = (command: Command): void => {
    index += 1;
    state.apply(command, index);
  };
  for (const member of lost.flatMap((node) => state.member(node) ?? [])) {
    const newDatagramSecret = randomBytes(32).toString('base64');
    goneCommands(member, { by, atMs, level: state.level, newDatagramSecret }).forEach(apply);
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
    term: found.term + jump.terms,
    configuration: { voters: [self], learners },
    configurationIndex: index,
    data: state.snapshot(),
  };
}
