import type { RaftConfiguration } from '../core/raft/entry.ts';
import { ClusterState } from '../core/store/cluster-state.ts';
import type { Command } from '../model/command.ts';
import type { NodeDirectories } from '../model/nodes/node-directories.ts';
import { isDamage } from '../runtime/disk/damaged-log.ts';
import { DiskError } from '../runtime/disk/disk-error.ts';
import type { StoredState } from '../runtime/disk/log-contract.ts';
import { type LogSettings, LogStore } from '../runtime/disk/log-store.ts';
import { failedSyncMark, loadNodeFile, logDirectory } from '../runtime/identity/node-file.ts';
import { LocalError, type OwnState } from './local-types.ts';

/** Opens the log of this node while no agent has it. `written`: settled with the first write. A damaged log is replaced. */
export function openOwnLog(
  directories: NodeDirectories,
  written: PromiseWithResolvers<void>,
): Promise<LogStore> {
  return withoutAgent(LogStore.openToRepair(settingsOf(directories, written)));
}

/** Reads the log of this node while no agent has it, and changes nothing. */
export async function readOwnLog(directories: NodeDirectories): Promise<OwnLog> {
  const settings = settingsOf(directories, Promise.withResolvers<void>());
  try {
    const { state, damage } = await withoutAgent(LogStore.read(settings));
    if (state.condition !== 'damaged') return { disk: state, damage: undefined };
    const copy = damage?.copy && (await LogStore.readable(damage.copy, settings.identity));
    return {
      disk: copy && isNewer(replayed(copy), replayed(state)) ? copy : state,
      damage: damage?.finding ?? `${settings.directory}: it is older than the other nodes know it`,
    };
  } catch (error) {
    if (!isDamage(error)) throw error;
    const disk = await LogStore.readable(settings.directory, settings.identity);
    return { disk, damage: error.finding };
  }
}

/** The content of a node's log, or as much of a damaged one as can be read. */
export interface OwnLog {
  readonly disk: StoredState | undefined;
  /** The file, and what is wrong with it; undefined: the log is whole. */
  readonly damage: string | undefined;
}

function isNewer(one: Replayed, other: Replayed): boolean {
  return (one.lastTerm - other.lastTerm || one.lastIndex - other.lastIndex) > 0;
}

function settingsOf(
  directories: NodeDirectories,
  written: PromiseWithResolvers<void>,
): LogSettings {
  const file = loadNodeFile(directories);
  return {
    directory: logDirectory(directories),
    identity: { clusterUuid: file.clusterId, node: file.node },
    lockWaitMs: 0,
    failedSyncMark: failedSyncMark(directories),
    onWritten: () => written.resolve(),
    onTrouble: (error) => written.reject(error),
    onRecovered: () => {},
  };
}

async function withoutAgent<T>(opened: Promise<T>): Promise<T> {
  try {
    return await opened;
  } catch (error) {
    if (!(error instanceof DiskError) || error.kind !== 'in-use') throw error;
    const message = 'the agent of this node is running';
    throw new LocalError('exists', message, 'stop it first: systemctl stop holdfast', error);
  }
}

export interface Replayed {
  readonly state: ClusterState;
  readonly configuration: RaftConfiguration;
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** The state with all entries of the log, because a lost voter may have committed any of them. */
export function replayed(disk: StoredState): Replayed {
  const { snapshot } = disk;
  const state = snapshot === undefined ? new ClusterState() : ClusterState.restore(snapshot.data);
  let configuration = snapshot?.configuration ?? { voters: [], learners: [] };
  let lastIndex = snapshot?.index ?? 0;
  let lastTerm = snapshot?.term ?? 0;
  for (const entry of disk.entries) {
    if (entry.index <= lastIndex) continue;
    if (entry.kind === 'command') state.apply(entry.command as Command, entry.index);
    else state.skip(entry.index);
    if (entry.kind === 'configuration') {
      configuration = entry.configuration;
      state.votersChanged(configuration.voters, entry.configuration.atMs);
    }
    [lastIndex, lastTerm] = [entry.index, entry.term];
  }
  return { state, configuration, term: Math.max(disk.term, lastTerm), lastIndex, lastTerm };
}

/** The cluster as this node's log has it; only while no agent runs here. */
export async function readOwnState(directories: NodeDirectories): Promise<OwnState> {
  const { disk, damage } = await readOwnLog(directories);
  if (disk === undefined || damage !== undefined) {
    const hint = 'use another node, or see what is left: holdfast quorum recover';
    throw new LocalError('disk', `the log of this node is damaged (${damage})`, hint);
  }
  const { state } = replayed(disk);
  return { config: state.config, source: state.configSource, facts: state.facts() };
}
