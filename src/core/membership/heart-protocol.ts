import type { Instant } from '../../base/instant.ts';
import type { InstanceId, LinkId, NodeId } from '../../model/ids.ts';
import type { GateNumber } from '../../model/lease/gate-number.ts';
import type { Hiccup } from '../../model/lease/hiccup.ts';
import type { BehindCause, Progress } from '../../model/nodes/progress.ts';
import type { ConfigurationIndex, Incarnation } from './packet.ts';

/*
 * Messages between the two processes of a node over their local channel: in order, and lost only when one of the
 * processes dies. Both run on one machine, so their instants are of one clock.
 */

/** One peer and the address at which its heart listens, per link. */
export interface HeartPeer {
  readonly node: NodeId;
  readonly addresses: readonly {
    readonly link: LinkId;
    readonly host: string;
    readonly port: number;
  }[];
}

/** Times that the cluster agrees on, in ms. */
export interface HeartTiming {
  /** Time between two rounds of heartbeats. */
  readonly intervalMs: number;
  /** Bounds of the lease time D that a voter grants; the maximum is the Dmax of the rules. */
  readonly detectMinMs: number;
  readonly detectMaxMs: number;
  /** S: from the end of the lease until all exclusive resources have stopped. It never grows within an incarnation. */
  readonly selfStopMs: number;
  /** m of R16. */
  readonly marginMs: number;
  /** How long the heart keeps the node a member without a working agent. */
  readonly agentGraceMs: number;
}

/** A promise as it is on disk (R4): this voter no longer acks that incarnation. */
export interface HeldPromise {
  readonly node: NodeId;
  readonly incarnation: Incarnation;
  readonly term: number;
  readonly round: number;
}

/** What the applied log says of one node; the newest fact replaces earlier ones. */
export interface MemberFact {
  readonly node: NodeId;
  /** The member's newest incarnation. */
  readonly incarnation: Incarnation;
  /** Whether that incarnation is lost (or has left). */
  readonly lost: boolean;
  /** R20: the incarnation gets no grant any more. An older heart ignores this. */
  readonly evicted?: true | undefined;
  /** H7, only about this node: the incarnation continues that earlier gate, with these instances of it. */
  readonly resumes?: { readonly gate: Incarnation; readonly instances: readonly InstanceId[] };
  /** Only about this node: the incarnation continues the kept gate of that time alone. */
  readonly keptGate?: Incarnation;
}

/** An address that the heart holds for an instance. It has a lifetime in the kernel, renewed while its gate is open. */
export interface HeldAddress {
  readonly instance: InstanceId;
  readonly address: string;
  readonly prefix: number;
  readonly device: string;
  /** The address stays when the lease ends. */
  readonly keeps?: true | undefined;
  /** Another program may have set it without a lifetime: it is the cluster's all the same. Since feature level 16. */
  readonly takes?: true | undefined;
}

/** What the heart must stop of one instance when the lease ends, in addition to the control group of the gate. */
export interface GuardEntry {
  readonly instance: InstanceId;
  /** Control groups to kill that lie outside the gate's own group (systemd units). */
  readonly controlGroups: readonly string[];
  /** Files without which systemd runs no command of its units. The heart takes them away with the lease. */
  readonly commandPermits?: readonly string[];
  /** Its units have commands for their stop. Those may run until the kill, unless the agent has seen them end before. */
  readonly cleansUp?: true;
  /** systemd has not answered this agent yet, so the groups and permits of earlier plans still count. */
  readonly isIncomplete?: true;
  /**
   * The agent demotes it when the gate is shut, and then removes it from the
   * plan. The heart kills it only if that is late.
   */
  readonly demotes?: true;
  /** It is stopped also if the gate is only paused. */
  readonly stops?: true;
  /** The resource continues without a lease, and ends when the incarnation is over. */
  readonly keeps?: true;
  /** This node cannot stop it (a virtual machine of libvirt, a mount), so it must not be reported as stopped. */
  readonly outlives?: true;
  /** Set by the heart: a plan from this index of the log on knows of it. Undefined: that is not known of any. */
  readonly knownFrom?: number | undefined;
}

/** K5: when everything of an incarnation must be killed, because it runs resources of this ticket. */
export interface TicketDeadline {
  readonly ticket: string;
  readonly incarnation: Incarnation;
  /** Of the site's claim. The heart only returns it to the next agent. */
  readonly epoch: number;
  readonly at: Instant;
}

/** The part of `Progress` that an agent knows by itself. */
export interface AgentProgress {
  readonly applied: number;
  /** The log up to `applied` has all that happened on this node until then. Undefined: the last testimony stays. */
  readonly completeUntil: Instant | undefined;
  /** Undefined: this agent has not passed its first checks yet. */
  readonly ableAt: Instant | undefined;
  readonly behind: BehindCause | undefined;
  readonly waitingSince: Instant | undefined;
  readonly asksForWay?: true | undefined;
  readonly hasSlowDisk?: true | undefined;
}

export type AgentToHeart =
  /** First message of each agent process; what was promised and reported before, from disk (R8). */
  | {
      readonly kind: 'hello';
      readonly promises: readonly HeldPromise[];
      /** Index up to which the log must be applied before this node acks again (R8, R15). */
      readonly floor: number;
      /** Absent: an older agent, which enforces the deadlines of tickets by itself. */
      readonly sendsDeadlines?: true;
    }
  | {
      readonly kind: 'configure';
      readonly peers: readonly HeartPeer[];
      readonly timing: HeartTiming;
      /** Whether a confirmed fencing is required before takeover, so that the end of a lease need not stop anything. */
      readonly onLeaseLost: 'stop' | 'keep';
      /** The end of the lease pauses the gate for up to this time; 0: it shuts it. Absent: the agent knows no hiccups. */
      readonly pauseMaxMs?: number | undefined;
      /** This node runs something costly, and asks the voters to wait this long for it. */
      readonly patienceMs?: number | undefined;
      /** This node votes and runs no resources. */
      readonly witness?: true;
      /** A voter that this node cannot do without may restart unannounced: the heart always asks for Dmax. */
      readonly wantsLongLease?: true;
      /** All nodes understand heartbeats whose links take turns. */
      readonly takesTurns?: true;
      /** Nodes without a vote exchange heartbeats only with the voters (`model/quorum/cluster-size.ts`). */
      readonly isLarge?: true;
      /** R21: this is the only voter of a pair, and the other node can run alone all that is exclusive here. */
      readonly mayMakeWay?: true | undefined;
    }
  /** The newest voter set in this node's applied log (R14). */
  | {
      readonly kind: 'voters';
      readonly configuration: ConfigurationIndex;
      readonly voters: readonly NodeId[];
    }
  /** Facts of the applied log, up to an index. Sent whenever a member's fact changes, and when the floor is reached. */
  | {
      readonly kind: 'applied';
      readonly index: number;
      readonly members: readonly MemberFact[];
      /**
       * This node is no member, hears no other one, and may run what may overlap: in the gate for resources that continue
       * without a lease, under this number.
       */
      readonly alone?: Incarnation;
      /** R17: the log is not whole. The voter grants nothing until a message without this. */
      readonly abstains?: true;
    }
  /** R4: promise as soon as the whole grant has passed in silence. Answered by `promised` or `heard`. */
  | ({ readonly kind: 'promise' } & HeldPromise)
  /** The leader has given up the round, or R5 ends the promise: ack this incarnation again. */
  | { readonly kind: 'release'; readonly node: NodeId; readonly incarnation: Incarnation }
  /** R15: report as soon as every grant made before now has expired. */
  | { readonly kind: 'drain'; readonly configuration: ConfigurationIndex }
  /** Replaces all guard entries; answered by `guarded`. Operations begin only after that. */
  | {
      readonly kind: 'guard';
      readonly version: number;
      readonly entries: readonly GuardEntry[];
      /** The applied index of which the plan was made; undefined: the node also runs what the log does not show. */
      readonly index?: number | undefined;
    }
  /** Replaces all deadlines. Only for a heart whose `hello` has some: an older one would end at this message. */
  | { readonly kind: 'deadlines'; readonly deadlines: readonly TicketDeadline[] }
  /** Sets an address inside a gate (R11); answered by `address-done`. */
  | {
      readonly kind: 'set-address';
      readonly request: number;
      readonly gate: GateNumber;
      readonly held: HeldAddress;
    }
  | { readonly kind: 'remove-address'; readonly request: number; readonly held: HeldAddress }
  /** A2, A3: the heart releases its addresses and stop plan, or ends that. Answered by `disarmed`. Since feature level 16. */
  | { readonly kind: 'disarm'; readonly on: boolean }
  /** M2: the addresses of one instance become permanent. Answered by `released`. Since feature level 28. */
  | { readonly kind: 'release-run'; readonly instance: InstanceId }
  /** R12: this node wants to join again: shut the gate, stop everything, then report `all-down`. `sparesPause`: H7. */
  | { readonly kind: 'put-down'; readonly sparesPause?: true }
  /** Kills the paused processes, and continues the incarnation. Since feature level 20. */
  | { readonly kind: 'end-pause' }
  /** Only a reset frees this host of something. `reason` follows `alpha reset itself: `. Since feature level 29. */
  | { readonly kind: 'reset'; readonly reason: string }
  /** The agent is about to end as planned (upgrade, restart): start it again immediately, and do not count a crash. */
  | { readonly kind: 'bye' }
  /**
   * `reportsLate`: reports of the agent have waited too long for the log. When that or `progress` changes, the last answer
   * is repeated: an older heart would end at a new kind of message. An older agent sends no `progress`.
   */
  | {
      readonly kind: 'pong';
      readonly ping: number;
      readonly reportsLate?: true;
      readonly progress?: AgentProgress | undefined;
    };

export interface ShutGate {
  readonly incarnation: Incarnation;
  readonly at: Instant;
  /** `begins`: its processes are only frozen. `ends`: they were frozen, and are killed now. */
  readonly pause?: 'begins' | 'ends';
  /** The lease ended while no heart was working. */
  readonly withoutHeart?: true;
}

export type HeartToAgent =
  | {
      readonly kind: 'hello';
      readonly run: number;
      /** This is also 0 if an earlier agent has asked to stop it permanently: then this one has to join again (R12). */
      readonly incarnation: Incarnation;
      readonly leaseUntil: Instant | undefined;
      /** Promises that this run of the heart made, on disk or not. */
      readonly promises: readonly HeldPromise[];
      readonly addresses: readonly HeldAddress[];
      /** Set while the gate is shut: of which incarnation, and since when. The agent may have missed that. */
      readonly shut?: ShutGate;
      /** The same if the gate has opened again. */
      readonly wasShut?: ShutGate;
      /** The open gate in which an earlier agent has continued alone, without a membership. */
      readonly alone?: Incarnation;
      /** From then on, no agent may have watched the resources. Older hearts do not say. */
      readonly unwatchedSince?: Instant;
      /** Absent: an older heart, which keeps none. */
      readonly deadlines?: readonly TicketDeadline[];
      readonly isDisarmed?: true | undefined;
    }
  /** `error`: why an address could not be made permanent. */
  | { readonly kind: 'disarmed'; readonly on: boolean; readonly error?: string | undefined }
  /** `isRefused`: the gate is not open, so nothing has changed. */
  | {
      readonly kind: 'released';
      readonly instance: InstanceId;
      readonly isRefused?: true;
      readonly error?: string | undefined;
    }
  /** K5: the heart has ended the incarnation, so the node has to join again. */
  | { readonly kind: 'deadline-passed'; readonly incarnation: Incarnation }
  /** The lease was gained, or has ended. Renewals are not reported. */
  | { readonly kind: 'lease'; readonly incarnation: Incarnation; readonly standing: boolean }
  /** The gate of an incarnation opened (operations may begin) or was shut; `at`: when it was shut. */
  | {
      readonly kind: 'gate';
      readonly incarnation: Incarnation;
      readonly open: boolean;
      readonly at?: Instant;
      readonly pause?: NonNullable<ShutGate['pause']>;
    }
  /** The pause is complete: what could not be frozen has ended. */
  | { readonly kind: 'paused' }
  | ({ readonly kind: 'hiccup' } & Hiccup)
  /** Sent whenever a link or a peer changes its state, and regularly with new figures. */
  | { readonly kind: 'view'; readonly view: HeartView }
  /**
   * R4: from this moment this voter no longer acks the incarnation. The
   * agent writes that to disk, and then reports it.
   */
  | ({ readonly kind: 'promised' } & HeldPromise)
  /** The node was heard, or the incarnation is not to be promised: no promise in this round. */
  | ({ readonly kind: 'heard' } & HeldPromise)
  | { readonly kind: 'drained'; readonly configuration: ConfigurationIndex }
  | { readonly kind: 'guarded'; readonly version: number }
  | { readonly kind: 'address-done'; readonly request: number; readonly error: string | undefined }
  /**
   * Nothing exclusive of the incarnation runs any more, and its gate is shut. `retired`: no gate opens again for
   * incarnations up to this one. If it is below the present incarnation, the message is about an earlier end, and the
   * gate may be open again (R12).
   */
  | {
      readonly kind: 'all-down';
      readonly incarnation: Incarnation;
      readonly retired: Incarnation;
      /** Since its boot the node has neither been a member nor continued alone. Older hearts do not say. */
      readonly isUnused?: true;
      /** H7: the processes of the normal gate are frozen, and still exist. */
      readonly isPaused?: true;
    }
  | { readonly kind: 'ping'; readonly ping: number };

/** What this node's heart observes: its own view, not a fact of the cluster. */
export interface HeartView {
  readonly leaseMs: number | undefined;
  /** This incarnation is over, so the heart also stops what needs no lease. The applied log may not show that yet. */
  readonly over?: Incarnation;
  /** What the heart states about this node. Absent: it is of an older version. */
  readonly progress?: Progress | undefined;
  /** On a node without a vote in a large cluster: only the voters. */
  readonly peers: readonly PeerView[];
  /** The newest voter set that the heart knows, also from other nodes (R14). Absent: a heart of an older version. */
  readonly newest?: {
    readonly configuration: ConfigurationIndex;
    readonly voters: readonly NodeId[];
  };
}

export interface PeerView {
  readonly node: NodeId;
  /** Heard on at least one link within the last few intervals. */
  readonly heard: boolean;
  /** Since when, in ms before this report: silent if not heard, heard otherwise. */
  readonly forMs: number;
  /** When it was last known to work. `forMs` leaves out the time in which this node was stalled. */
  readonly lastAt?: Instant;
  /**
   * Nothing has come from it for longer than usual: it may fall silent next. Only reported of the one other node that runs
   * resources.
   */
  readonly late?: true;
  /** Set if it would be silent by now without a stall of this node, or its own late heartbeats: the time since its last packet, in ms. */
  readonly overdueMs?: number;
  readonly agent: boolean;
  /** Its reports have waited too long for the log. */
  readonly reportsLate?: true;
  /** Its last statement, also if it is silent now. Absent: one of the two nodes is of an older version. */
  readonly progress?: Progress | undefined;
  /** The greatest age that its testimony has in the agent while all works, in ms. */
  readonly ageLimitMs?: number | undefined;
  readonly incarnation: Incarnation;
  readonly hears: readonly NodeId[];
  /** The D that this node grants it at present, in ms. */
  readonly grantMs: number;
  /** The time for which it has last asked the voters to wait, if it runs something costly. */
  readonly patienceMs?: number | undefined;
  readonly links: readonly LinkView[];
}

export interface LinkView {
  readonly link: LinkId;
  readonly up: boolean;
  readonly forMs: number;
  readonly rttMs: number | undefined;
  /** Share of heartbeats lost recently, in percent. */
  readonly lossPercent: number;
}
