import type { NodeId } from '../model/ids.ts';
import { VOTERS_MIN } from '../model/quorum/survival.ts';
import type { StatusReport } from './requests.ts';

/**
 * Whether the cluster can decide, as far as the asked node sees it. electing: no leader at the moment, which passes by itself.
 * lost: too few voters are in reach, or a majority of them cannot write.
 */
export type QuorumState = 'quorate' | 'electing' | 'lost';

/** An election, or a write to slow disks, takes less. */
const STALL_MAX_MS = 5000;

export function quorumState(status: StatusReport): QuorumState {
  const { raft } = status;
  const { reached, needed } = votersInReach(status);
  // With all voters in reach, what is written shows it better: the report of a full disk may be old.
  const isReduced = reached.length < raft.voters.length;
  const mute = isReduced ? muteVoters(status).length : abstainingVoters(status).length;
  if (abstainingNodes(status).includes(status.self) || status.removedBy) return 'lost';
  if (isStalled(status) || (mute > 0 && reached.length - mute < needed)) return 'lost';
  if (raft.quorate && !isLeaderCutOff(status)) return 'quorate';
  return reached.length < needed ? 'lost' : 'electing';
}

/** Whether nothing is committed although voters may be reachable. */
export function isStalled({ raft }: StatusReport): boolean {
  return (raft.stalledMs ?? 0) >= STALL_MAX_MS;
}

/** Nodes that take no part, because their log is damaged or has another history. */
export function abstainingNodes({ logTroubles = [] }: StatusReport): readonly NodeId[] {
  return logTroubles.filter(({ condition }) => condition !== 'disputed').map(({ node }) => node);
}

export function abstainingVoters(status: StatusReport): readonly NodeId[] {
  return abstainingNodes(status).filter((node) => status.raft.voters.includes(node));
}

/** Voters in reach that confirm nothing: their disks take no writes, or their logs are not whole. */
export function muteVoters(status: StatusReport): readonly NodeId[] {
  const { members } = status.facts;
  const mute = members.filter(({ diskTrouble }) => diskTrouble !== undefined);
  const all = [...mute.map(({ node }) => node), ...abstainingNodes(status)];
  return votersInReach(status).reached.filter((voter) => all.includes(voter));
}

/** Voters that the asked node reaches, itself included, and how many are a majority. */
export function votersInReach(status: StatusReport): {
  readonly reached: readonly NodeId[];
  readonly needed: number;
} {
  const { raft, self, peers } = status;
  const heard = new Set<string>([self, ...peers.filter((peer) => peer.heard).map((p) => p.node)]);
  // They send no heartbeats after a boot, but they have reported their condition.
  for (const node of abstainingNodes(status)) heard.add(node);
  return {
    reached: raft.voters.filter((voter) => heard.has(voter)),
    needed: Math.floor(raft.voters.length / 2) + 1,
  };
}

/** The voters in a sentence about a missing quorum: by name if other nodes cannot replace them. */
export function votersText({ raft: { voters, learners } }: StatusReport): string {
  if (learners.length === 0 || voters.length < VOTERS_MIN) return `${voters.length} voters`;
  return `the last ${voters.length} voters (${voters.toSorted().join(', ')})`;
}

/**
 * In the first second of a partition Raft still names the leader that it had. In the two-node mode one of two voters may go on
 * alone, and before the heart's first report no peer is known.
 */
function isLeaderCutOff(status: StatusReport): boolean {
  const { raft, self, peers, twoNode } = status;
  if (twoNode !== undefined || peers.length === 0) return false;
  const { reached, needed } = votersInReach(status);
  const isLeaderHeard =
    raft.leader !== self && peers.some(({ node, heard }) => node === raft.leader && heard);
  return reached.length < needed && !isLeaderHeard;
}
