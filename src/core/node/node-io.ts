import type { Topic } from '../../api/declared/declaration.ts';
import type { ApiRequest, ApiResponse, DecisionRequest } from '../../api/requests.ts';
import type { Instant } from '../../base/instant.ts';
import type { Prng } from '../../base/prng.ts';
import type { ClusterSecrets, LocalReport } from '../../model/command.ts';
import type { FenceRun, FenceRunResult } from '../../model/fencing/fencing.ts';
import type { FormerBoot } from '../../model/fencing/reset-note.ts';
import type { InstanceId, NodeId, ResourceId } from '../../model/ids.ts';
import type { ReachTarget } from '../../model/network/reach-targets.ts';
import type { NodeLoad } from '../../model/nodes/load.ts';
import type { BehindCause } from '../../model/nodes/progress.ts';
import type { Weakness } from '../../model/nodes/weaknesses.ts';
import type { Operation } from '../../model/operation.ts';
import type { PortAnswer, PortCall } from '../../model/port-protocol.ts';
import type { Lack, Listening } from '../../model/readiness/lacks.ts';
import type { ResourceSwitch } from '../../model/resources/resource-switch.ts';
import type { KeptDecision } from '../../model/saved-state.ts';
import type { MemberAddress } from '../../model/status.ts';
import type { PreparationAttempt } from '../../model/updates/preparation.ts';
import type { ExecutorEffect, ExecutorInput } from '../executor/executor-io.ts';
import type { AgentToHeart, HeartToAgent, HeldPromise } from '../membership/heart-protocol.ts';
import type { LossNote } from '../membership/loss.ts';
import type { LogCondition, RaftWrite } from '../raft/contract.ts';
import type { Entry, RaftSnapshot } from '../raft/entry.ts';
import type { RaftNote } from '../raft/notes.ts';
import type { Place } from './leader/leader-place.ts';
import type { MovedPeer } from './members/moved-peers.ts';
import type { PeerMessage } from './peer-message.ts';

export type NodeInput =
  /** The deadline has passed. */
  | { readonly kind: 'wake' }
  /** The answer to `await-turn`. */
  | { readonly kind: 'turn-ended' }
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: PeerMessage }
  | { readonly kind: 'stream'; readonly peer: NodeId; readonly up: boolean }
  /** A peer refuses this node, because the cluster has removed it. */
  | { readonly kind: 'removed'; readonly by: NodeId }
  | { readonly kind: 'text-edited'; readonly text: string }
  /** For a shared witness: a node has made this snapshot of an index that is applied here. */
  | { readonly kind: 'sealed-snapshot'; readonly index: number; readonly data: string }
  /** This write and all before it are on disk. */
  | { readonly kind: 'persisted'; readonly ticket: number }
  /** The disk accepts no writes at present (full, read-only), or accepts them again (undefined). */
  | { readonly kind: 'disk-trouble'; readonly reason: string | undefined }
  | { readonly kind: 'disk-checked'; readonly error: string | undefined }
  | { readonly kind: 'heart'; readonly message: HeartToAgent }
  | Extract<ExecutorInput, { readonly kind: 'operation-done' | 'ended' }>
  /** A person wants this operation. If the machine admits it, the caller carries it out, and sends `operation-done`. */
  | { readonly kind: 'operation-asked'; readonly operation: Operation }
  /** A resource runs here that this node has not started. */
  | { readonly kind: 'appeared'; readonly resource: ResourceId }
  /** The runtime has undone a change from outside; the instance continues. */
  | { readonly kind: 'restored'; readonly instance: InstanceId; readonly detail: string }
  /** The obstacle that kept an instance from starting on this node is gone: a start is worth trying now. */
  | { readonly kind: 'possible'; readonly instance: InstanceId }
  /** The host has gained or lost a connection that floating addresses need. */
  | { readonly kind: 'connections'; readonly facts: ConnectionFacts }
  /** How busy the host was in the last minute. */
  | { readonly kind: 'load'; readonly load: NodeLoad }
  /** The host was examined: what it lacks for resources, and the ports of those that run on it. */
  | {
      readonly kind: 'readiness';
      readonly lacks: readonly Lack[];
      readonly listening: readonly Listening[];
    }
  | { readonly kind: 'update-prepared'; readonly id: number; readonly lack: Lack | undefined }
  | { readonly kind: 'fence-done'; readonly run: number; readonly result: FenceRunResult }
  | PortAnswer
  | { readonly kind: 'request'; readonly id: number; readonly request: ApiRequest }
  | { readonly kind: 'looked-up'; readonly id: number; readonly response: ApiResponse }
  /**
   * Wall clock = now + offset, only for display and time windows. Sent at the start and after each step of the clock.
   */
  | { readonly kind: 'wall-clock'; readonly offsetMs: number };

export type NodeEffect =
  /** The machine has put off work, and needs `turn-ended` after the inputs that are ready now. */
  | { readonly kind: 'await-turn' }
  | { readonly kind: 'send'; readonly to: NodeId; readonly message: PeerMessage }
  | { readonly kind: 'persist'; readonly ticket: number; readonly write: DiskWrite }
  /** Makes a small durable write beside the log; answered by `disk-checked`, unless the disk hangs. */
  | { readonly kind: 'check-disk' }
  | { readonly kind: 'heart'; readonly message: AgentToHeart }
  | Extract<ExecutorEffect, { readonly kind: 'operate' | 'cancel' | 'prepare' | 'watch' }>
  /** From now on exactly these systemd units may be started without an order. */
  | { readonly kind: 'invite-units'; readonly units: readonly string[] }
  /** The connections to follow from now on; answered by inputs `connections`. */
  | { readonly kind: 'connections'; readonly needs: ConnectionNeeds }
  /** Answered by `update-prepared`, also after a cancellation. */
  | { readonly kind: 'prepare-update'; readonly attempt: PreparationAttempt }
  | { readonly kind: 'cancel-preparation'; readonly id: number }
  /** Runs a fence agent's program; answered by `fence-done`. */
  | { readonly kind: 'fence-run'; readonly run: FenceRun }
  /** That run is no longer needed: it is ended, and not answered. */
  | { readonly kind: 'fence-cancel'; readonly run: number }
  | PortCall
  | { readonly kind: 'respond'; readonly id: number; readonly response: ApiResponse }
  /** The peers to connect to and to accept connections from, and the keys of datagrams. */
  | {
      readonly kind: 'peers';
      readonly peers: readonly PeerAddress[];
      readonly secrets: ClusterSecrets;
    }
  /** Edits the text of a configuration; answered by `text-edited`. The machine itself does not load the parser. */
  | { readonly kind: 'edit-text'; readonly text: string; readonly change: ResourceSwitch }
  /** This node listens at these addresses from now on. `since`: index of the entry that set them. */
  | {
      readonly kind: 'links';
      readonly links: readonly MemberAddress[];
      readonly since: number;
    }
  /** The leader has made a decision: to be saved for later, without waiting. It shares objects with the state. */
  | { readonly kind: 'decided'; readonly decision: KeptDecision }
  /** Asks for saved decisions; answered by an input `looked-up` with the same id. */
  | { readonly kind: 'look-up'; readonly id: number; readonly request: DecisionRequest }
  /** The applied state has changed: clients that wait for this topic may continue. */
  | { readonly kind: 'changed'; readonly topic: Topic }
  /** This node is no longer a member and has nothing left to do: the process may end. */
  | { readonly kind: 'end'; readonly reason: string }
  /** This program is too old for the cluster: it must not continue. */
  | { readonly kind: 'unfit'; readonly reason: string }
  | { readonly kind: 'note'; readonly note: NodeNote };

/** The floating addresses of the cluster, and the addresses that show whether a node is connected. */
export interface ConnectionNeeds {
  readonly addresses: readonly {
    readonly resource: ResourceId;
    readonly parameters: Readonly<Record<string, string>>;
  }[];
  readonly reach: readonly ReachTarget[];
}

/** The present connections of a host. */
export interface ConnectionFacts {
  /** Devices that have the address of a resource, or would get it. */
  readonly devices: readonly {
    readonly device: string;
    readonly hasCarrier: boolean;
    readonly resources: readonly ResourceId[];
  }[];
  /** Whether an address of `reach` answers; undefined: there is none, or this host cannot ask. */
  readonly reaches: boolean | undefined;
}

export interface PeerAddress {
  readonly node: NodeId;
  readonly number: number;
  readonly addresses: readonly MemberAddress[];
  /** SHA-256 of the valid certificate, hexadecimal; undefined: any certificate that the authority signed. */
  readonly fingerprint?: string | undefined;
  readonly isSharedWitness?: true;
  /** The peer has no vote in a large cluster: other workers connect to it only when they have a question. */
  readonly isWorker?: true;
}

/** One atomic change of the disk; done in the order of the tickets. */
export interface DiskWrite {
  readonly raft?: RaftWrite;
  /** R4: each replaces one of the same node and incarnation. */
  readonly promises?: readonly HeldPromise[];
  /** R15: index up to which the log must be applied before this voter acks after a restart; it only grows. */
  readonly floor?: number;
  /** R8: the greatest Dmax with which this voter may have granted recently, in ms. */
  readonly detectMaxMs?: number;
  /** Replaces the events that wait for a quorum. */
  readonly unreported?: readonly StoredEvent[];
  /** Replaces the stops and starts that wait for a quorum. */
  readonly switches?: readonly ResourceSwitch[];
  /** The peer from which this node has learned of its removal. */
  readonly removedBy?: NodeId;
}

/** An event that is not in the log yet. `wallMs`: by the wall clock of this node. */
export type StoredEvent = Omit<LocalReport, 'agoMs'> &
  Pick<LocalReport['what'], 'alerted'> & { readonly wallMs: number };

export interface DiskState extends Pick<DiskWrite, 'switches' | 'removedBy'> {
  readonly term: number;
  readonly votedFor: NodeId | undefined;
  readonly commit: number;
  readonly snapshot: RaftSnapshot | undefined;
  readonly entries: readonly Entry[];
  readonly promises: readonly HeldPromise[];
  readonly floor: number;
  /** R8, in ms; 0 where nothing was ever granted. */
  readonly detectMaxMs: number;
  readonly unreported?: readonly StoredEvent[] | undefined;
  /** Undefined: `whole`. It is also about the promises and the floor. */
  readonly condition?: LogCondition | undefined;
}

export interface NodeStart {
  readonly self: NodeId;
  readonly version: string;
  /** The highest feature level that this program knows; undefined: 1. */
  readonly level?: number;
  readonly addresses: readonly MemberAddress[];
  /** Index of the entry that set these addresses; undefined: they come from the node itself. */
  readonly linksAt?: number | undefined;
  /** New addresses of other nodes, set by an operator on this machine. */
  readonly moved?: readonly MovedPeer[] | undefined;
  readonly disk: DiskState;
  /** Nodes to which a node without a log may talk, from its admission. */
  readonly seeds: readonly PeerAddress[];
  readonly secrets: ClusterSecrets;
  /** Index of the entry that admitted this node; undefined: it was there from the beginning. */
  readonly admittedAt?: number | undefined;
  readonly prng: Prng;
  readonly now: Instant;
  readonly wallOffsetMs: number;
  /** Processors of this host; with more of them, more operations run at the same time. */
  readonly processors?: number;
  /** First id of operations; must be above those of earlier agent processes on this boot. */
  readonly firstOperation: number;
  /** Whether this host has stopped with the cluster since it booted: it waits for `cluster start`. */
  readonly sawHalt?: boolean;
  /** Timeout of the host's watchdog, in ms; undefined: it has none. */
  readonly watchdogMs?: number | undefined;
  /** Its measured time from a feed to the reset. */
  readonly watchdogResetMs?: number | undefined;
  /** Earlier boots of this host that may have ended with a reset, and that the log does not have. */
  readonly formerBoots?: readonly FormerBoot[] | undefined;
  /** Undefined: the host was not examined. */
  readonly weaknesses?: readonly Weakness[] | undefined;
  /** This program is a shared witness: it cannot run resources. */
  readonly isSharedWitness?: boolean;
  /** The heart runs in this process, as on a witness. It reports each change, but seldom without one. */
  readonly isHeartEmbedded?: boolean;
  /** The driver carries out `await-turn`. */
  readonly hasTurns?: boolean;
  readonly logLimits?: LogLimits;
}

/** Number of log entries in memory. Fewer of them cost more snapshots. */
export interface LogLimits {
  /** Entries after the last snapshot until a new one is made. */
  readonly snapshotEvery: number;
  /** Entries before a snapshot that are kept for nodes that are a little behind. */
  readonly tailEntries: number;
}

export const defaultLogLimits: LogLimits = { snapshotEvery: 2000, tailEntries: 1000 };

/** Typed events of this node for its journal, and coverage marks. The cluster's own history is `events`. */
export type NodeNote =
  | { readonly kind: 'raft'; readonly note: RaftNote }
  | { readonly kind: 'join-asked'; readonly previous: number }
  | { readonly kind: 'member'; readonly incarnation: number }
  /** The node has left because the whole cluster is stopped, and joins again when that ends. */
  | { readonly kind: 'halted' }
  /** The history has this one of `formerBoots`. */
  | { readonly kind: 'reset-logged'; readonly report: number }
  /** The node continues without a quorum: the peer is silent, and some resources may overlap. */
  | { readonly kind: 'interim'; readonly peer: NodeId }
  /** The node has learned that it is about to be fenced, and stops its resources. */
  | { readonly kind: 'being-fenced' }
  /** This node transfers leadership, because another voter is a better place for it. */
  | { readonly kind: 'better-place'; readonly own: Place; readonly best: Place }
  /** The same, because it has no contact with a member that the other voter reaches. */
  | { readonly kind: 'cut-leader'; readonly node: NodeId; readonly to: NodeId }
  | { readonly kind: 'behind-leader'; readonly to: NodeId }
  /** R20: a member that is behind keeps its lease, because the guard refuses its loss. */
  | {
      readonly kind: 'not-evicted';
      readonly node: NodeId;
      readonly refusal: string;
    }
  | { readonly kind: 'loss'; readonly note: LossNote }
  | {
      readonly kind: 'decided';
      readonly decision: number;
      readonly orders: number;
    }
  | { readonly kind: 'disk-trouble'; readonly reason: string | undefined }
  /** The check of the disk fails, or passes again. */
  | { readonly kind: 'disk-check'; readonly error: string | undefined }
  /** This node cannot work, or can again (undefined). */
  | { readonly kind: 'behind'; readonly cause: BehindCause | undefined }
  | {
      readonly kind: 'refused';
      readonly text: string;
      /** Set if the leader keeps repeating this entry of its own. */
      readonly times?: number;
    };
