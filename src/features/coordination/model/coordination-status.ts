import type { NodeId } from '../../../model/ids.ts';
import { VOTERS_MAX } from '../../../model/quorum/survival.ts';
import type { MemberStatus } from '../../../model/status.ts';
import type { CoordinationConfig, CoordinationMember } from '../model.ts';

/** The replicated tree that the servers have now, as the cluster's log has it. */
export interface CoordinationGroupStatus {
  /** Index of the log entry that began it. */
  readonly id: number;
  /** When it began, or the service was switched on again; wall clock. */
  readonly sinceMs: number;
  /** The first voters. */
  readonly founders: readonly NodeId[];
  /** Those servers that have begun their log. */
  readonly begun: readonly NodeId[];
  /** The node with the backup with which the group begins; undefined: it began empty. */
  readonly restoredOn?: NodeId;
  /** The least zxid with which it begins, above all that clients have seen of former groups. */
  readonly firstZxid?: number;
}

/**
 * The servers of the service, from feature level 11 on. A node is in this list before any server knows it, and stays until
 * the servers have taken it out of their group: until then they may need its vote.
 */
export interface CoordinationServerList {
  /** Index of the log entry that last changed `wanted`. */
  readonly version: number;
  /** When that was; wall clock. */
  readonly sinceMs: number;
  readonly wanted: readonly Pick<CoordinationMember, 'node' | 'votes'>[];
  /** No longer wanted, and perhaps still in the group. */
  readonly leaving: readonly NodeId[];
  /** The voters of the group, as its leader has last reported; undefined: it has not yet. */
  readonly voters: readonly NodeId[] | undefined;
  /** The highest multiple of `ZXID_JUMP` that a zxid has reached. */
  readonly zxidBase: number;
  /** Nodes that are about to be removed from the cluster, and so are not wanted. */
  readonly released: readonly ReleasedServer[];
}

export interface ReleasedServer {
  readonly node: NodeId;
  readonly incarnation: number;
  /** Wall clock. */
  readonly atMs: number;
}

/** The members of the group, as the server that leads it has them committed. */
export interface CoordinationMembers {
  /** The version of the list that this server follows. */
  readonly version: number;
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  readonly zxidBase: number;
}

/** A group that replaces another one begins this far ahead, so that clients learn that their sessions have ended. */
export const ZXID_JUMP: number = 2 ** 40;

/** The `reason` of a server whose directory is empty, and to which no leader sends the data. */
export const NO_DATA = 'its data directory is empty';

/** The reasons of a server whose log is not whole. */
export const DAMAGED = 'its log is damaged, so it does not vote until the leader has repaired it';
export const OTHER_HISTORY =
  'it has another history than the majority, and has stopped; a restart fetches their data';

/** The `reason` of a server that works, and cannot serve without the others. */
export const NO_LEADER = 'its server runs, and waits for a leader';

/** The ways out if the data is lost on all servers. */
export const NO_DATA_REMEDY =
  'holdfast backup restore FILE --tree, or to begin with an empty tree: holdfast tree reset';

/**
 * What a server does, as its node has last reported. `waits`: it has no leader, or still loads its state, so it serves no
 * clients. `silent`: the process does not answer its agent.
 */
export type CoordinationState = 'leads' | 'follows' | 'waits' | 'silent';

export const coordinationStates: readonly CoordinationState[] = [
  'leads',
  'follows',
  'waits',
  'silent',
];

export interface CoordinationServer {
  readonly node: NodeId;
  readonly state: CoordinationState;
  /** Why it does not serve, if its process knows. */
  readonly reason?: string;
  readonly sinceMs: number;
}

export function serves({ state }: Pick<CoordinationServer, 'state'>): boolean {
  return state === 'leads' || state === 'follows';
}

export function isListed({ wanted, leaving }: CoordinationServerList, node: NodeId): boolean {
  return leaving.includes(node) || wanted.some((server) => server.node === node);
}

/** A shared witness votes in the cluster, and runs nothing else. */
export function mayServe(member: MemberStatus): boolean {
  return member.isSharedWitness !== true;
}

/**
 * The nodes that should run the service: those of the configuration, or else the voters of the cluster. An even number of votes
 * survives no more failures than one vote less, so the last of four nodes only follows; of two both vote.
 */
export function coordinationServers(
  { nodes }: Pick<CoordinationConfig, 'nodes'>,
  members: readonly MemberStatus[],
  voters: readonly NodeId[],
): readonly (MemberStatus & Pick<CoordinationMember, 'votes'>)[] {
  const wanted: readonly string[] = nodes ?? voters;
  const servers = wanted.flatMap((name) =>
    members.filter((member) => member.node === name && mayServe(member)),
  );
  const count = Math.min(servers.length, VOTERS_MAX);
  const votes = count % 2 === 0 && count > 2 ? count - 1 : count;
  return servers
    .map((member, i) => ({ ...member, votes: i < votes }))
    .toSorted((a, b) => a.number - b.number);
}
