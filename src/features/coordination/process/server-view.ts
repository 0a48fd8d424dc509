import { readdirSync } from 'node:fs';
import { hostname } from 'node:os';
import type { ServerReport } from '../core/report.ts';
import { clearanceFor } from '../model/access.ts';
import type { CoordinationFile } from '../model.ts';
import type { ReplicatedTree } from '../tree/contract.ts';

/** Tools read the level of the protocol here, so it is the version of ZooKeeper that this service matches. */
export const zooKeeperVersion = '3.9.3-holdfast';
/** The version with its date, in the form that tools expect. */
export const fullVersion: string = `${zooKeeperVersion}, built on 2024-10-17 23:21 UTC`;

/** What the four-letter words and the admin commands show. */
export interface ServerView {
  readonly report: ServerReport;
  readonly tree: ReplicatedTree;
  readonly file: CoordinationFile;
  readonly uptimeMs: number;
}

/** Each value under the name that both `mntr` and `/commands/monitor` use. */
export function monitored(view: ServerView): readonly (readonly [string, string | number])[] {
  const { report, uptimeMs } = view;
  const { counts, latency, raft, mode } = report;
  const files = openFiles();
  const common: readonly (readonly [string, string | number])[] = [
    ['version', fullVersion],
    ['server_state', mode ?? 'none'],
    ['avg_latency', rounded(latency.averageMs)],
    ['max_latency', Math.round(latency.greatestMs)],
    ['min_latency', Math.round(latency.leastMs)],
    ['packets_received', report.received],
    ['packets_sent', report.sent],
    ['num_alive_connections', report.connections],
    ['outstanding_requests', report.outstanding],
    ['znode_count', counts.nodes],
    ['watch_count', counts.watches],
    ['ephemerals_count', counts.ephemerals],
    ['approximate_data_size', counts.bytes],
    ...(files === undefined ? [] : [['open_file_descriptor_count', files] as const]),
    ['global_sessions', counts.sessions],
    ['uptime', Math.round(uptimeMs)],
    ['last_processed_zxid', report.zxid],
  ];
  if (raft.role !== 'leader') return common;
  const { voters, learners } = raft.configuration;
  const synced = raft.peers.filter(({ state }) => state === 'replicate').length;
  return [
    ...common,
    ['quorum_size', voters.length],
    ['learners', voters.length + learners.length - 1],
    ['synced_followers', synced],
    ['pending_syncs', 0],
  ];
}

/** `clientPort=2181` and so on: the settings under the names of ZooKeeper. */
export function settingsOf({ file }: ServerView): readonly (readonly [string, string | number])[] {
  const { clients, limits, dataDirectory, members, node, peerPort } = file;
  return [
    ['clientPort', clients.port],
    ['secureClientPort', clients.tls?.port ?? -1],
    ['dataDir', dataDirectory],
    ['dataLogDir', dataDirectory],
    ['tickTime', Math.round(limits.sessionMinMs / 2)],
    ['maxClientCnxns', limits.connections],
    ['minSessionTimeout', limits.sessionMinMs],
    ['maxSessionTimeout', limits.sessionMaxMs],
    ['serverId', members.find((member) => member.node === node)?.number ?? 0],
    ['quorumPort', peerPort],
  ];
}

export function environmentOf(): readonly (readonly [string, string])[] {
  return [
    ['zookeeper.version', fullVersion],
    ['host.name', hostname()],
    ['os.name', process.platform],
    ['os.arch', process.arch],
    ['node.version', process.versions.node],
    ['user.dir', process.cwd()],
  ];
}

export function hex(value: number): string {
  return `0x${value.toString(16)}`;
}

export function rounded(ms: number): number {
  return Math.round(ms * 10_000) / 10_000;
}

function openFiles(): number | undefined {
  try {
    return readdirSync('/proc/self/fd').length;
  } catch {
    return undefined; // Only Linux has it.
  }
}

/** Watched paths with their sessions. The words and commands know no user, so they leave out holdfast's own data. */
export function shownWatches(view: ServerView): readonly (readonly [string, readonly number[]])[] {
  return [...view.tree.watched()].filter(([path]) => isShown(path, view));
}

/** The same for the ephemeral nodes of each session. */
export function shownEphemerals(
  view: ServerView,
): readonly (readonly [number, readonly string[]])[] {
  return [...view.tree.ephemerals()].map(([session, paths]) => [
    session,
    paths.filter((path) => isShown(path, view)),
  ]);
}

function isShown(path: string, { file }: ServerView): boolean {
  return file.access === undefined || clearanceFor(path) === 'reads';
}
