import type { Explanation } from '../explain/explain.ts';
import type { AgentMetadata } from '../model/agents/agent-metadata.ts';
import type { ClusterConfig, DefaultsConfig } from '../model/config.ts';
import type { ConfigProblem } from '../model/config-file/config-problem.ts';
import type { ConfigRevision } from '../model/config-revision.ts';
import type { ClusterEvent } from '../model/event.ts';
import type { LastReset } from '../model/fencing/self-reset.ts';
import type { InstanceId, LinkId, NodeId, ResourceId } from '../model/ids.ts';
import type { LeaseClass } from '../model/lease/lease-class.ts';
import type { OperationResult } from '../model/operation.ts';
import type { Patience } from '../model/patience/patience.ts';
import type { Waits } from '../model/patience/patience-text.ts';
import type { Assignment, FailureBan, Placement, PlannedAction } from '../model/plan.ts';
import type { DecisionSummary, SavedState } from '../model/saved-state.ts';
import type { SectionMetric } from '../model/section-metric.ts';
import type { AuditRecord } from '../model/security/audit.ts';
import type { AuthorityStatus } from '../model/security/authority.ts';
import type { LastNode, SparedNode } from '../model/standing/harm.ts';
import type { ClusterStatus, MemberAddress } from '../model/status.ts';
import type { UpdateProgress } from '../model/updates/update-status.ts';
import type { DeclaredRequest } from './declared/declared.ts';
import type { FencingReport } from './fencing-report.ts';
import type { BegunCommand } from './host-commands.ts';
import type { HostResponse } from './host-questions.ts';
import type { AssumedReport, PairReport } from './pair-report.ts';
import type { ProgressReport } from './progress-report.ts';
import type { TwoNodeReport } from './two-node-report.ts';
import type { OwnReport } from './view/seen-status.ts';

/** Version of the control API: grows when an answer loses or changes a field. */
export const API_VERSION = 1;

/** What agents are asked, by clients and by each other. `by` names the user for events and the audit. */
export type ApiRequest =
  | Exclude<DeclaredRequest, ServerRequest>
  | {
      readonly kind: 'configure';
      readonly config: ClusterConfig;
      readonly source: string;
      readonly ifVersion: number;
      readonly by: string;
      readonly what: string;
      readonly dryRun: boolean;
      /** The request applies a file: see `ConfigRevision`. */
      readonly kept?: readonly string[] | undefined;
      /** Its new ends were computed from a duration. */
      readonly isTimed?: boolean | undefined;
    }
  /** Checks and uses up a join token, and makes the node known. From the join handshake only. */
  | {
      readonly kind: 'admit';
      readonly tokenId: string;
      readonly secretHash: string;
      readonly node: NodeId;
      readonly addresses: readonly MemberAddress[];
      /** SHA-256 of the certificate that it gets, hexadecimal. */
      readonly fingerprint: string;
      /** That of the CA which has signed it; absent: the first one. */
      readonly generation?: number;
      readonly isSharedWitness?: true;
    }
  | SectionQuestion
  | SectionChange;

/** Requests that the server of the control API carries out itself. */
export type ServerRequest = Extract<
  DeclaredRequest,
  { readonly kind: 'configure-text' | 'screen' }
>;

/** Reads a section of the replicated state (src/sections). */
export type SectionQuestion =
  | {
      readonly kind: 'read-section';
      readonly section: string;
      readonly request: string;
      readonly body: Readonly<Record<string, unknown>>;
      /** Version of the section that the client has: the same one is not sent again. */
      readonly after: number | undefined;
    }
  | Extract<DeclaredRequest, { readonly kind: 'save-sections' }>;

export type SectionChange =
  | {
      readonly kind: 'create-token';
      readonly tokenId: string;
      readonly secretHash: string;
      readonly lifetimeMs: number;
      readonly uses?: number | undefined;
      readonly by: string;
    }
  /** Gives this cluster a ticket, takes it back, or leaves it granted and unused. */
  | {
      readonly kind: 'ticket';
      readonly ticket: string;
      readonly state: 'granted' | 'standby' | 'revoked';
      readonly by: string;
    }
  | {
      readonly kind: 'change-section';
      readonly section: string;
      readonly request: string;
      readonly body: Readonly<Record<string, unknown>>;
      /** The text for the audit. */
      readonly what: string;
      readonly by: string;
      /** It reports a state every second until the log has that; a later request with the same `what` replaces it. */
      readonly isReplaceable?: true;
    }
  | Extract<DeclaredRequest, { readonly kind: 'restore-section' }>;

const sectionChanges: readonly string[] = [
  'change-section',
  'restore-section',
  'ticket',
  'create-token',
] satisfies readonly SectionChange['kind'][];

export function isSectionChange(request: ApiRequest): request is SectionChange {
  return sectionChanges.includes(request.kind);
}

/** A report for resource agents on a node: answered from its own applied state, without the leader. */
export interface LocalReport {
  readonly self: NodeId;
  readonly cluster: string;
  readonly clusterId: string;
  readonly quorate: boolean;
  readonly leader: NodeId | undefined;
  readonly options: ClusterConfig['options'];
  readonly resources: ClusterConfig['resources'];
  readonly facts: ClusterStatus;
  /** Kept for the whole cluster. */
  readonly shared: Readonly<Record<string, string>>;
  readonly nodes: readonly {
    readonly node: NodeId;
    readonly standby: boolean;
    readonly maintenance: boolean;
    /**
     * Attributes from the configuration, permanent ones, and those that end with the incarnation. If several have the
     * same name, the last one counts.
     */
    readonly configured: Readonly<Record<string, string>>;
    readonly kept: Readonly<Record<string, string>>;
    readonly transient: Readonly<Record<string, string>>;
  }[];
}
/** Answered from what a node has kept, not from its state. */
export type DecisionRequest = Extract<ApiRequest, { readonly kind: 'decisions' | 'decision' }>;

/** A feature with answers of its own adds a field with their type. */
export interface ApiResponses {
  readonly core: CoreResponse;
}

export type ApiResponse = ApiResponses[keyof ApiResponses];

type CoreResponse =
  | HostResponse
  | BegunCommand
  | { readonly kind: 'local'; readonly local: LocalReport }
  | { readonly kind: 'agents'; readonly agents: readonly string[] }
  | { readonly kind: 'agent'; readonly agent: string; readonly metadata: AgentMetadata }
  | { readonly kind: 'agent-check'; readonly doubts: readonly string[] }
  | {
      readonly kind: 'debug';
      /** The operation was ordered by the cluster some time ago, and not run for this answer. */
      readonly isLast: boolean;
      readonly instance: InstanceId;
      readonly action: string;
      readonly atMs: number;
      readonly environment: Readonly<Record<string, string>>;
      readonly result: OperationResult;
      /** The steps of the agent, if the request asked for them and the agent supports it. */
      readonly steps: string | undefined;
    }
  | { readonly kind: 'status'; readonly status: StatusReport }
  | {
      readonly kind: 'config';
      /** The answer shows every change that was acknowledged before the question; false where no leader can be asked. */
      readonly isCurrent: boolean;
      readonly version: number;
      readonly config: ClusterConfig;
      readonly source: string | undefined;
    }
  /** Oldest first; `hasText`: it can be shown, and gone back to. */
  | {
      readonly kind: 'revisions';
      readonly revisions: readonly (ConfigRevision & { readonly hasText: boolean })[];
    }
  | { readonly kind: 'revision'; readonly revision: ConfigRevision; readonly text: string }
  | {
      readonly kind: 'why';
      readonly resource: ResourceId;
      /** Undefined: no decision about it yet. */
      readonly explanation: Explanation | undefined;
      /** Every instance of it with the nodes that were weighed. */
      readonly placements: readonly Placement[];
      readonly patience?: Waits | undefined;
      readonly leaseClasses?: readonly LeaseClass[] | undefined;
    }
  | { readonly kind: 'state'; readonly state: SavedState }
  | {
      readonly kind: 'upgrades';
      readonly transfers: readonly PackageTransfer[];
      readonly installed: LastInstall | undefined;
    }
  /** Oldest first, and the node that has kept them. */
  | {
      readonly kind: 'decisions';
      readonly node: NodeId;
      readonly decisions: readonly DecisionSummary[];
    }
  /** The JSON of a `KeptDecision`, packed with gzip, in base64. */
  | { readonly kind: 'decision'; readonly packed: string }
  | {
      readonly kind: 'events';
      readonly events: readonly ClusterEvent[];
      readonly last: number;
      /** The last few of each instance and node from before `events`, if all events were asked for. */
      readonly earlier?: readonly ClusterEvent[];
      /** Only the asked node knows these so far, because it has no quorum. They have no number yet. */
      readonly unreported?: readonly ClusterEvent[];
    }
  /** `silent`: nodes whose audit is missing. */
  | {
      readonly kind: 'audit';
      readonly records: readonly AuditRecord[];
      readonly silent: readonly NodeId[];
    }
  | { readonly kind: 'links'; readonly nodes: readonly NodeLinks[] }
  /** `version` grows with each change of the section; `value` is missing if the client has this version already. */
  | { readonly kind: 'section'; readonly version: number; readonly value?: unknown }
  /** The sections by name: the items of each section that a backup takes along. */
  | { readonly kind: 'sections'; readonly sections: Readonly<Record<string, readonly unknown[]>> }
  /** A write that was committed and applied, or that changed nothing. Wait for `index` to see its effects. */
  | {
      readonly kind: 'done';
      readonly changed: boolean;
      readonly index: number;
      readonly plan: readonly PlannedAction[] | undefined;
    }
  | {
      readonly kind: 'error';
      readonly code: ErrorCode;
      readonly message: string;
      readonly hint: string | undefined;
      /** With `invalid-config`: everything that is wrong with the text. */
      readonly problems?: readonly ConfigProblem[];
    };

export interface PackageTransfer {
  readonly node: NodeId;
  readonly name: string;
  readonly bytes: number;
  readonly received: number;
  readonly state: 'receiving' | 'installing' | 'failed';
  readonly reason: string;
}

/** How an installation on this node ended. */
export interface LastInstall {
  readonly exitCode: number;
  /** The end of its output. */
  readonly log: string;
}

/** Closed list; the CLI maps each to an exit code. */
export type ErrorCode =
  | 'bad-request'
  | 'invalid-config'
  | 'not-found'
  | 'exists'
  | 'conflict'
  | 'no-quorum'
  | 'no-leader'
  | 'unsafe'
  | 'timeout'
  | 'unavailable'
  | 'denied'
  | 'disk'
  | 'bad-token'
  | 'internal';

/** What a node runs alone, because it hears no peer (`overlap: allowed`). */
export interface InterimReport {
  readonly sinceMs: number;
  readonly resources: readonly ResourceId[];
  /** Screens show these fields in place of those from the log. Absent: the log is current again, or an older agent. */
  readonly assumed?: AssumedReport | undefined;
}

/**
 * Everything that `status` and its kin show; computed by the asked node from its own applied state and view. Each feature
 * adds its fields in its `problems.ts`.
 */
export interface StatusReport {
  readonly apiVersion: typeof API_VERSION;
  /** This peer has reported that the cluster has removed the asked node, so all else in the report is outdated. */
  readonly removedBy?: NodeId;
  readonly version: string;
  readonly cluster: string;
  readonly clusterId: string;
  readonly self: NodeId;
  readonly configVersion: number;
  readonly raft: {
    readonly role: 'leader' | 'follower' | 'candidate' | 'learner';
    readonly term: number;
    readonly leader: NodeId | undefined;
    /** Whether this node knows of a leader that a majority follows: it may be out of date otherwise. */
    readonly quorate: boolean;
    readonly voters: readonly NodeId[];
    readonly learners: readonly NodeId[];
    readonly commitIndex: number;
    readonly appliedIndex: number;
    readonly lastIndex: number;
    /** The term of that entry; only without a quorum. */
    readonly lastTerm?: number;
    /**
     * How long nothing has been committed although entries are waiting; absent: none are waiting, or an older agent.
     */
    readonly stalledMs?: number;
    /** The facts may be old: this node has not caught up since its start, or nothing was committed for seconds. */
    readonly outdated?: true;
  };
  /** Absent: an older agent. */
  readonly authority?: AuthorityStatus;
  /** The nodes whose log is not in order, as far as this node is in contact with them; absent: none. */
  readonly logTroubles?: readonly LogTrouble[];
  /** The topics of log entries that the leader repeats although they are refused; absent: none. */
  readonly refusedEntries?: readonly string[];
  readonly lease: {
    readonly standing: boolean;
    readonly incarnation: number;
    readonly leftMs: number | undefined;
  };
  /** The effect of the two-node mode on this node now; undefined: it is off. */
  readonly twoNode?: TwoNodeReport | undefined;
  readonly pair?: PairReport | undefined;
  /** Set while the asked node continues alone, without a quorum. */
  readonly interim?: InterimReport | undefined;
  /** From the effective times: silence until a node is lost, until its resources may start elsewhere. The longest of all nodes. */
  readonly failover: {
    readonly detectMs: number;
    readonly takeoverMs: number;
    /** With `patience`: `detectMs` of the other nodes. */
    readonly usualDetectMs?: number;
  };
  /** The members for which the cluster waits longer, because they have a costly resource; absent: none. */
  readonly patience?: readonly (Patience & { readonly node: NodeId })[];
  readonly links: readonly LinkReport[];
  readonly peers: readonly PeerReport[];
  /** How far the members are, including the asked one. Those of an older version are missing. */
  readonly progress?: readonly ProgressReport[] | undefined;
  /** The regular report of the heart is this late, so `peers` is old; absent: it is in time. */
  readonly peersLateMs?: number;
  readonly options: ClusterConfig['options'];
  readonly nodes: ClusterConfig['nodes'];
  readonly resources: ClusterConfig['resources'];
  /** Those of them that a feature has made of another entry, so that commands cannot change them. Absent: none. */
  readonly internalParts?: readonly ResourceId[];
  readonly defaults?: DefaultsConfig;
  readonly facts: ClusterStatus;
  /** Set while the asked node knows more about its own resources than the facts (`seenStatus`). */
  readonly own?: OwnReport | undefined;
  /** The resources that no other node could take over because of its faults; absent: none. */
  readonly lastNodes?: readonly LastNode[];
  /** The nodes that are behind, and whose eviction the guard refuses; absent: none. */
  readonly spared?: readonly SparedNode[];
  /** Other members that may run instances from before their last join, which the facts lack until they are probed. */
  readonly unprobed?: readonly NodeId[];
  /** The new resources that a member has yet to probe: a person may have started them there. Absent: none. */
  readonly newcomers?: readonly {
    readonly node: NodeId;
    readonly resources: readonly ResourceId[];
  }[];
  /**
   * Members that are leaving and still move their resources away. Undefined: an older agent, which does not report it.
   */
  readonly leaving?: readonly NodeId[];
  readonly assignments: readonly Assignment[];
  /** What the cluster is about to do, or would do if it could. */
  readonly actions: readonly PlannedAction[];
  /** Resources that may not run on a node after failures. Undefined: an older agent, which does not report it. */
  readonly bans?: readonly FailureBan[];
  /** Promotable clones that are new and never had a primary. Undefined: there are none. */
  readonly firstStarts?: readonly string[];
  /** Undefined: there is no fence device, and nothing was ever to be fenced. */
  readonly fencing?: FencingReport | undefined;
  readonly metrics?: readonly SectionMetric[];
  /** The leader has yet to decide whether instances that were found running are adopted. */
  readonly awaitsVerdicts?: true;
  /** No order in flight and nothing left to order. */
  readonly settled: boolean;
  /** Where each of `facts.updates` stands, and which revision each of its copies has. */
  readonly updates?: readonly UpdateProgress[] | undefined;
  /** Whether this node's program may end without costing the others their quorum. */
  readonly mayStop: boolean;
  /** A reset of this host that the log does not have yet. */
  readonly ownReset?: LastReset | undefined;
  /** Trouble of this node itself, e.g. its disk is full: it votes no more. */
  readonly trouble: readonly string[];
  /** The present time by the clock of the leader, as all times of the facts; ms since 1970. */
  readonly wallMs: number;
}

export interface LogTrouble {
  readonly node: NodeId;
  /**
   * - damaged: it does not vote until the leader has repaired its log.
   * - differs: it has stopped, because the majority has another history.
   * - disputed: it has another history than the leader, and no majority has confirmed either. It still votes.
   */
  readonly condition: 'damaged' | 'differs' | 'disputed';
}

export interface PeerReport {
  readonly node: NodeId;
  readonly heard: boolean;
  readonly forMs: number;
  readonly agent: boolean;
  readonly hears: readonly NodeId[];
  /** For how long `hears` has been the same; absent: it may be old, because its heartbeats are slow. */
  readonly hearsForMs?: number;
  readonly grantMs: number;
  /** Its heartbeats name no incarnation: it has booted or given its incarnation up, or is only just joining. */
  readonly isOutside?: true;
  /** Its heartbeats name a later incarnation than the facts do, so the facts about its resources are old. */
  readonly hasRejoined?: true;
  /** It is back after a time alone, and may still run resources that the facts lack. */
  readonly isReturning?: true;
  /** Its heartbeats say that its reports have waited for over 2 s, so the facts about its resources are old. */
  readonly reportsLate?: true;
  /** How far its wall clock is ahead of that of the answering node; absent: not known. */
  readonly clockAheadMs?: number;
}

/** The paths of one node, as its heart sees them. */
export interface NodeLinks {
  readonly node: NodeId;
  readonly links: readonly LinkReport[];
  /** Why it does not report them; absent: it does. */
  readonly silent?: string;
}

export interface LinkReport {
  readonly peer: NodeId;
  readonly link: LinkId;
  readonly up: boolean;
  readonly forMs: number;
  readonly rttMs: number | undefined;
  readonly lossPercent: number;
}
