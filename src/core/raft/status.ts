import { type Instant, msBetween } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import type { LogCondition, RaftRole } from './contract.ts';
import type { RaftCore } from './core.ts';
import type { RaftConfiguration } from './entry.ts';
import type { ProgressState } from './progress.ts';
import type { Replication } from './replication.ts';

/** The progress of one peer, as its leader knows it. */
export interface PeerStatus {
  readonly peer: NodeId;
  readonly match: number;
  readonly state: ProgressState['kind'];
  /** The time since the peer's last answer. */
  readonly silentMs: number;
  /** The leader rests: the peer is asked this much later than usual, in ms. */
  readonly restMs?: number | undefined;
  /** Another node passes the log on to it: `match` is old, and it answers rarely. */
  readonly isFed?: true;
  /** Absent: its log is whole, as far as the leader knows. One that differs may still vote. */
  readonly condition?: Exclude<LogCondition, 'whole'>;
}

export interface RaftStatus {
  readonly role: RaftRole;
  readonly term: number;
  readonly leader: NodeId | undefined;
  readonly lastIndex: number;
  readonly commit: number;
  readonly applied: number;
  /** Up to here the log is on this node's disk. */
  readonly stable: number;
  /** 0 without a snapshot. Entries after it are the reason to make the next one. */
  readonly snapshotIndex: number;
  readonly configuration: RaftConfiguration;
  /** The configuration's identity; it is committed if this is not greater than `commit`. */
  readonly configurationIndex: number;
  /** Sorted by id; empty unless this node leads. */
  readonly peers: readonly PeerStatus[];
}

export function statusOf(
  core: RaftCore,
  role: RaftRole,
  leader: NodeId | undefined,
  replication: Replication | undefined,
  now: Instant,
): RaftStatus {
  const { log, term } = core;
  return {
    role,
    term,
    leader,
    lastIndex: log.lastIndex,
    commit: log.commit,
    applied: log.applied,
    stable: log.stable,
    snapshotIndex: log.snapshot?.index ?? 0,
    configuration: log.configuration.configuration,
    configurationIndex: log.configuration.index,
    peers: replication === undefined ? [] : peersOf(replication, now),
  };
}

function peersOf(replication: Replication, now: Instant): readonly PeerStatus[] {
  return replication.peers.flatMap((peer): PeerStatus[] => {
    const progress = replication.progressOf(peer);
    if (progress === undefined) return [];
    const { match, state, heardAt, feeding, restMs } = progress;
    const fed = feeding.isFed ? { isFed: true as const } : {};
    const rest = restMs > 0 ? { restMs } : {};
    const silentMs = msBetween(heardAt, now);
    const status = { peer, match, state: state.kind, silentMs, ...fed, ...rest };
    if (progress.isDamaged) return [{ ...status, condition: 'damaged' }];
    return [replication.comparison.differs(peer) ? { ...status, condition: 'differs' } : status];
  });
}
