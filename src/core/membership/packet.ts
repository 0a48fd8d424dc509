import type { LinkId, NodeId } from '../../model/ids.ts';
import type { BehindCause } from '../../model/nodes/progress.ts';

/**
 * Number of one admission of a node to the cluster: the log index of its join entry, so it only grows.
 * 0 stands for a node that is not (or not yet again) a member.
 */
export type Incarnation = number;

/** Log index of the entry that brought a voter set into force (R14). */
export type ConfigurationIndex = number;

/** Messages between hearts: small datagrams, sealed by the runtime. */
export type Packet = HeartbeatPacket | AckPacket;

/** "I am here": sent in rounds, on all links or on one after the other. */
export interface HeartbeatPacket {
  readonly kind: 'heartbeat';
  /** The sender's incarnation according to its own applied log; 0 if it has none. */
  readonly incarnation: Incarnation;
  /** Number of this run of the sender's heart: grows with every start. */
  readonly run: number;
  /** Grows by one with every round of heartbeats of this run; the same on all links and to all peers. */
  readonly sequence: number;
  /** The newest voter set that the sender knows (R14). */
  readonly configuration: ConfigurationIndex;
  /** The receiver's run as last heard, 0 if never: a packet that does not name it may be a replay. */
  readonly peerRun: number;
  /** The nodes that the sender hears at present, on any link. To a worker only the voters and the worker itself. */
  readonly hears: readonly NodeId[];
  /** Whether the sender's agent works: without one a node stays a member only for a limited time. */
  readonly agent: boolean;
  /** Reports of the sender's agent have waited too long for the log. It is for older versions, which do not read `progress`. */
  readonly reportsLate?: true;
  /** Absent: the sender's heart or agent is of an older version. */
  readonly progress?: StatedProgress;
  /** Round-trip time to the receiver on this link as last measured, in ms; undefined before the first. */
  readonly rttMs: number | undefined;
  /** Whether one answer to this round is enough: then copies that arrive later need none. */
  readonly calm: boolean;
  /**
   * From feature level 12 on: the number of rounds so far that the sender has left out on this link, because another one
   * had its turn. They are not lost.
   */
  readonly skipped?: number;
  /** The sender is a witness: a peer that does not need its vote at present may send to it slowly. */
  readonly witness?: true;
  /** The sender has no vote: peers without one may send to it slowly. */
  readonly learner?: true;
  /**
   * A slow heartbeat: the next one to this receiver may come only after this time, in ms. It asks for no grant, except
   * from a witness. Without this field the next one comes after an interval.
   */
  readonly pauseMs?: number;
  /** The sender runs something costly: it asks for grants of this length, and to be lost no sooner. In ms. */
  readonly patienceMs?: number;
}

/** `Progress` with ages in whole ms, because the receiver has another clock. */
export interface StatedProgress {
  readonly applied: number;
  readonly testimony: { readonly index: number; readonly agoMs: number } | undefined;
  readonly ableAgoMs: number;
  readonly behind: BehindCause | undefined;
  readonly waitingMs: number | undefined;
  readonly asksForWay?: true | undefined;
  readonly isBusy?: true | undefined;
  readonly hasSlowDisk?: true | undefined;
}

/** A voter's answer to one heartbeat, on the link on which that came. */
export interface AckPacket {
  readonly kind: 'ack';
  /** These four are copied from the heartbeat (R1). */
  readonly incarnation: Incarnation;
  readonly run: number;
  readonly sequence: number;
  readonly configuration: ConfigurationIndex;
  /** The voter's own run, as in its heartbeats. */
  readonly voterRun: number;
  /** Lease time granted from the moment the heartbeat was sent, in ms; 0 for an answer that grants nothing. */
  readonly grantMs: number;
  /** Why nothing is granted (R3); undefined with a grant. */
  readonly refusal: AckRefusal | undefined;
}

export type AckRefusal =
  /** This node is no voter in its newest set; the ack only measures the link. */
  | { readonly kind: 'not-voter' }
  /** The voter has promised not to ack it (R4): this counts only as a missing ack (R9). */
  | { readonly kind: 'promised' }
  /** The applied log says that this incarnation is lost or evicted, or has a successor. */
  | { readonly kind: 'lost' }
  /** The heartbeat's set is older than the applied one; this is the newer set (R14). */
  | {
      readonly kind: 'newer-configuration';
      readonly configuration: ConfigurationIndex;
      readonly voters: readonly NodeId[];
    }
  /** The voter's heart has just started and its log is not yet applied up to its floor (R8). */
  | { readonly kind: 'starting' }
  /** The sender has not heard this voter, or enough voters, for long: a grant would be of no use, and would only delay its loss. */
  | { readonly kind: 'unheard' };

/** One direction of one connection: a peer as reached over one link. */
export interface Path {
  readonly peer: NodeId;
  readonly link: LinkId;
}
