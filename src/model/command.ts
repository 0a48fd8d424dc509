import type { ClusterConfig } from './config.ts';
import type { LocalHappening } from './event.ts';
import type { FenceAction, FenceCause, FenceTry } from './fencing/fencing.ts';
import type { HealthCommand } from './health/health-status.ts';
import type { InstanceId, NodeId, ResourceId } from './ids.ts';
import type { DisarmCommand } from './lease/disarmed.ts';
import type { HazardsCommand } from './lease/hazards.ts';
import type { ReleaseCommand } from './lease/released.ts';
import type { DataFoundCommand, DataStatus } from './local-data/data-status.ts';
import type { Eviction } from './nodes/eviction.ts';
import type { BehindCause } from './nodes/progress.ts';
import type { AgentAction } from './operation.ts';
import type { CostCommand } from './patience/restart-cost.ts';
import type { Reason } from './reason.ts';
import type { DisruptionCommand } from './standing/disruption.ts';
import type {
  FailedMonitor,
  MemberAddress,
  NoticeType,
  Order,
  OrderAnswer,
  Unfit,
} from './status.ts';
import type { PreparedCommand } from './updates/preparation.ts';
import type { UpdateCommand } from './updates/update-status.ts';

/** An event as its node reports it. Times are ages, because the clocks of the nodes may differ. */
export interface LocalReport {
  /** Distinguishes it from the other reports of the node, so that a second copy is known. */
  readonly report: number;
  readonly agoMs: number;
  /** The last event of the cluster that the node knew then. */
  readonly follows: number;
  readonly what: LocalHappening;
}

type CoreCommand =
  | {
      readonly kind: 'bootstrap';
      readonly clusterId: string;
      readonly config: ClusterConfig;
      /** The text that people wrote, if they did. */
      readonly source: string | undefined;
      readonly secrets: ClusterSecrets;
      /** The first member. */
      readonly node: NodeId;
      /** The cluster begins disarmed, beside this manager. Since feature level 16. */
      readonly watching?: string | undefined;
      /** The feature level that counts from the start: no older program has ever been here. Undefined: 1. */
      readonly level?: number | undefined;
    }
  /** A node becomes known (by join token): it may connect now and join by itself. */
  | {
      readonly kind: 'add-node';
      readonly node: NodeId;
      readonly addresses: readonly MemberAddress[];
      /** SHA-256 of its certificate, hexadecimal: an older one under its name counts no more. */
      readonly fingerprint?: string;
      readonly tokenId: string | undefined;
      /** As after `shared-witness`, before it gets any entry. Since feature level 11. */
      readonly isSharedWitness?: true;
    }
  | {
      readonly kind: 'remove-node';
      readonly node: NodeId;
      /** A fresh datagram key (base64), so that the removed node's knowledge is worthless. */
      readonly newDatagramSecret: string | undefined;
      readonly by: string;
    }
  /** Gives the node its next incarnation: the index of this entry (R12). */
  | {
      readonly kind: 'join';
      readonly node: NodeId;
      readonly previous: number;
      /** The incarnation whose resources the heart has stopped on this boot; undefined: the host was off since. */
      readonly putDown?: number;
      /** The previous incarnation has ended on this boot, before the start of this agent. Since feature level 26. */
      readonly isAfterCrash?: true | undefined;
      /** The gate of that incarnation is only paused (H7). Since feature level 18. */
      readonly isPaused?: true | undefined;
      /** The node runs these resources alone, in the kept gate of that name. Since feature level 20. */
      readonly alone?: { readonly gate: number; readonly keeps: readonly ResourceId[] } | undefined;
      /** No gate has been open since the host booted. Since feature level 17. */
      readonly isAfterBoot?: true | undefined;
      readonly addresses: readonly MemberAddress[];
      readonly selfStopMs: number;
      /** Timeout of its watchdog; undefined: it has none. */
      readonly watchdogMs?: number | undefined;
      /** Its measured time; from feature level 15 on. */
      readonly watchdogResetMs?: number | undefined;
      readonly version: string;
      /** The highest feature level that its program knows; undefined: 1. */
      readonly level?: number | undefined;
    }
  /** A member was upgraded, or downgraded, without leaving. */
  | {
      readonly kind: 'program';
      readonly node: NodeId;
      readonly version: string;
      readonly level: number;
      /** Why its disk takes no writes; undefined: it does. Programs that do not know this part ignore it. */
      readonly diskTrouble?: string;
    }
  /** R7: from now on this incarnation stops within a shorter time. Since feature level 12 (`SELF_STOP_LEVEL`). */
  | {
      readonly kind: 'self-stop';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly selfStopMs: number;
    }
  /** The leader finds that a member is behind, or has caught up (`cause` undefined). Since feature level 14. */
  | {
      readonly kind: 'behind';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly cause: BehindCause | undefined;
    }
  /** The cluster still waits for a silent member, but not with these instances. None: it is heard again. Since feature level 18. */
  | {
      readonly kind: 'silent';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly givenUp: readonly InstanceId[];
    }
  /** A member reports that it is a shared witness. Since feature level 11 (`SHARED_WITNESS_LEVEL`). */
  | { readonly kind: 'shared-witness'; readonly node: NodeId }
  /** All programs know this feature level: it counts from now on. */
  | { readonly kind: 'raise-level'; readonly level: number; readonly by: string }
  /** `ifVersion`: the configuration that the programs of this level can read. Since `LOWERING_LEVEL`. */
  | { readonly kind: 'lower-level'; readonly level: number; readonly ifVersion: number }
  | { readonly kind: 'leave'; readonly node: NodeId; readonly incarnation: number }
  /** Asks for everything to move away before the node leaves, or takes that back. */
  | {
      readonly kind: 'leaving';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly on: boolean;
      /** What maintenance has released keeps running. Since feature level 28. */
      readonly keepsReleased?: true | undefined;
    }
  /** Stops everything on all nodes, or lets it start again. */
  | {
      readonly kind: 'halt';
      readonly on: boolean;
      readonly until: 'boot' | 'start';
      readonly by: string;
    }
  /** Since feature level 19. */
  | DisruptionCommand
  /** The first entry of a new leader, which shows the leader in the history. */
  | { readonly kind: 'lead'; readonly node: NodeId; readonly term: number }
  /**
   * The wall clock of the leader differs by `byMs` from the one by which the times in the state are meant: it was set, or
   * another node leads. Since feature level 10 (`CLOCK_SET_LEVEL`).
   */
  | { readonly kind: 'clock-set'; readonly node: NodeId; readonly byMs: number }
  /** R20: the voters refuse this incarnation from now on. Since feature level 14 (`EVICTION_LEVEL`). */
  | {
      readonly kind: 'evict';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly eviction: Eviction;
    }
  /** R6: a majority of voters promised the incarnation away. */
  | {
      readonly kind: 'lost';
      readonly node: NodeId;
      readonly incarnation: number;
      /** For the history: since when the leader has not heard it. Since feature level 11. */
      readonly silentMs?: number | 'unknown';
    }
  /** R7 or a confirmed fencing: nothing of the lost incarnation can run any more. */
  | {
      readonly kind: 'down';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly proof: 'lease' | 'fencing' | 'confirmed';
      /** The operator who confirmed it. */
      readonly by?: string;
    }
  /**
   * T5: this one of two voters continues alone, because the other one is confirmed as off: by a device (`tries` has its
   * answers) or by an operator (`by`). This ends the incarnation of the other node with all its rights.
   */
  | {
      readonly kind: 'alone';
      readonly node: NodeId;
      readonly peer: NodeId;
      /** The incarnation of the peer; 0 where it was no member. */
      readonly incarnation: number;
      readonly proof: 'fencing' | 'confirmed';
      readonly tries: readonly FenceTry[];
      /** Devices that are proven off. */
      readonly off: readonly string[];
      /** As in `lost`. */
      readonly silentMs?: number | 'unknown';
      readonly by: string;
    }
  /** A request to fence the node. A lost node needs none: it is fenced if it has a device. */
  | {
      readonly kind: 'fence';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly action: FenceAction;
      readonly cause: FenceCause;
      readonly by: string;
    }
  /** The leader has a node run a device. Names the place among the levels, so that the next leader goes on from here. */
  | {
      readonly kind: 'fence-try';
      readonly request: number;
      readonly rounds: number;
      readonly level: number;
      readonly device: string;
      readonly action: 'off' | 'on';
      readonly runner: NodeId;
      readonly runnerIncarnation: number;
    }
  | {
      readonly kind: 'fence-result';
      readonly request: number;
      readonly try: number;
      readonly succeeded: boolean;
      readonly reason: string;
    }
  /** What became of a request as a whole. `open` again: another series of rounds. */
  | {
      readonly kind: 'fence-phase';
      readonly request: number;
      readonly phase: 'open' | 'proven' | 'failed' | 'over';
      readonly reason: string;
    }
  /** The result of a check of a fence device, or a request to check all devices now. */
  | {
      readonly kind: 'fence-checked';
      readonly device: string;
      readonly runner: NodeId;
      readonly succeeded: boolean;
      readonly reason: string;
      readonly asked: number;
      readonly report: number;
    }
  | { readonly kind: 'fence-check'; readonly by: string }
  /** The data of a resource is on this node now; undefined: it may begin without it. From feature level 15 on, like the next one. */
  | {
      readonly kind: 'place-data';
      readonly resource: ResourceId;
      readonly node: NodeId | undefined;
      readonly by: string;
    }
  | { readonly kind: 'restore-data'; readonly data: DataStatus; readonly by: string }
  | DataFoundCommand
  | {
      readonly kind: 'configure';
      readonly config: ClusterConfig;
      /** Refused if the configuration has changed since that version. */
      readonly ifVersion: number;
      /** The text that people wrote, kept with its comments; undefined after a change by command. */
      readonly source: string | undefined;
      readonly by: string;
      readonly what: string;
      /** The command applies a file: see `ConfigRevision`. Since feature level 11. */
      readonly kept?: readonly string[];
      /** Its new ends were computed from a duration: see `ConfigRevision`. Since feature level 13. */
      readonly isTimed?: true | undefined;
    }
  | {
      readonly kind: 'wish';
      readonly wish:
        | { readonly kind: 'move'; readonly resource: ResourceId; readonly to: NodeId }
        | { readonly kind: 'restart'; readonly resource: ResourceId };
      /** For a restart: all copies at the same time, whatever `update:` says. Since feature level 16. */
      readonly isTogether?: true | undefined;
      readonly by: string;
    }
  /** Since feature level 16. */
  | UpdateCommand
  | PreparedCommand
  | { readonly kind: 'wish-done'; readonly id: number; readonly fulfilled: boolean }
  | { readonly kind: 'order'; readonly decision: number; readonly orders: readonly NewOrder[] }
  | ({ readonly kind: 'result' } & OrderAnswer)
  /** The copies of a clone on these nodes were notified of operations of others; `late`: they did not answer in time. */
  | {
      readonly kind: 'told';
      readonly type: NoticeType;
      readonly orders: readonly number[];
      readonly nodes: readonly NodeId[];
      readonly late: boolean;
    }
  /** A recurring monitor failed, or an event reported the death of a process. */
  | {
      readonly kind: 'failure';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly instance: InstanceId;
      /** The assignment under which it ran, so that an old report does not hit a newer start. */
      readonly assignment: number;
      readonly action: AgentAction | 'exit';
      readonly exitCode: number;
      readonly reason: string;
      /** The instance's node had lost the lease, and stopped it. */
      readonly byLease?: true;
      /** As in `OrderAnswer`. */
      readonly fences?: true;
      /** Absent for the first monitor of the resource. Since feature level 12. */
      readonly check?: FailedMonitor;
      /** For the history: it was last known to work this long before the failure was found. Since feature level 11. */
      readonly uncheckedMs?: number;
      /** As in `OrderAnswer`. */
      readonly agoMs?: number;
      /** The node has completed a stop this long after the failure, and may be starting the instance again. Since feature level 20. */
      readonly stoppedAfterMs?: number;
    }
  /** What happened on a node while it could not write to the log. For the history only; since feature level 11. */
  | { readonly kind: 'local-events'; readonly reports: readonly LocalReport[] }
  /** An instance runs on a node that should not run it: it is probed again. Since feature level 4. */
  | {
      readonly kind: 'found';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly instance: InstanceId;
    }
  /** What runs has something to complain of, or no more (`reason` undefined). */
  | {
      readonly kind: 'degraded';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly instance: InstanceId;
      readonly assignment: number;
      readonly reason: string | undefined;
      readonly isStoppedByHand?: true | undefined;
    }
  /** A started instance has done its work, and has ended without a failure. Since feature level 15. */
  | {
      readonly kind: 'finished';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly instance: InstanceId;
      readonly assignment: number;
    }
  /** A running copy does not meet its conditions, or meets them again (`unfit` undefined). Since feature level 8. */
  | {
      readonly kind: 'fitness';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly instance: InstanceId;
      readonly assignment: number;
      readonly unfit: Pick<Unfit, 'reason' | 'isBehind'> | undefined;
    }
  /** What a node has found or decided about a check of `health:`. Since feature level 14. */
  | HealthCommand
  | CostCommand
  | HazardsCommand
  /** Since feature level 16. */
  | DisarmCommand
  | ReleaseCommand
  /** A node has repaired a resource without a restart, such as an address that was deleted. For the history only. */
  | {
      readonly kind: 'mended';
      readonly node: NodeId;
      readonly instance: InstanceId;
      /** Grows with each report of the node, so that a second copy is known. */
      readonly report: number;
      readonly text: string;
    }
  | {
      readonly kind: 'cleanup' | 'refresh';
      readonly resource: ResourceId | undefined;
      readonly node: NodeId | undefined;
      readonly by: string;
    }
  /** A value for rules or promotion, until the incarnation ends; undefined deletes it. */
  | {
      readonly kind: 'attribute';
      readonly node: NodeId;
      readonly incarnation: number;
      readonly name: string;
      readonly value: string | undefined;
      readonly by: string;
    }
  /** The same for longer than an incarnation: of a node, or of the whole cluster (no node). */
  | {
      readonly kind: 'keep-attribute';
      readonly node: NodeId | undefined;
      readonly name: string;
      readonly value: string | undefined;
      readonly by: string;
    }
  /** The leader has sent alerts for events up to these. Only their section knows the content. */
  | { readonly kind: 'alert-progress'; readonly alerts: readonly unknown[] }
  | {
      readonly kind: 'ticket';
      readonly ticket: string;
      readonly granted: boolean;
      readonly standby: boolean;
      /** As in `TicketStatus`. Since feature level 13. */
      readonly elsewhere?: { readonly site?: string | undefined } | undefined;
      readonly by: string;
    }
  | {
      readonly kind: 'token';
      readonly id: string;
      readonly secretHash: string;
      readonly untilMs: number;
      /** Number of nodes that it admits, from feature level 12 on; absent: one. */
      readonly uses?: number;
      readonly by: string;
    }
  /** A change of a section, from its feature level on; only `src/sections` knows what is in it. */
  | {
      readonly kind: 'section';
      readonly section: string;
      readonly command: unknown;
      readonly by: string;
    }
  /** Items of a backup for a section; the first ones replace what it holds. */
  | {
      readonly kind: 'restore-section';
      readonly section: string;
      readonly items: readonly unknown[];
      readonly isFirst: boolean;
      readonly by: string;
    };

/** A feature with a `FeatureStore` adds its commands under its name, with `declare module`. */
export interface LogCommands {
  readonly core: CoreCommand;
}

/** What the log holds: each changes the replicated state in the same way on every node. */
export type Command = LogCommands[keyof LogCommands] & {
  /** Leader's wall clock when it was proposed, for display and windows; ms since 1970. */
  readonly atMs: number;
  /** For a request that a node passed on to the leader: its mark, by which that node knows it again in the log. */
  readonly passedOn?: PassedOn | undefined;
};

export type FeatureCommand = Exclude<Command, CoreCommand>;

/** Kinds of entries that sections of the state apply (src/sections). */
export const sectionKinds = [
  'section',
  'restore-section',
  'alert-progress',
  'ticket',
  'keep-attribute',
  'token',
] as const;
export type SectionKind = (typeof sectionKinds)[number];
export type SectionCommand = Extract<Command, { kind: SectionKind }>;

export function isForSection(command: Command): command is SectionCommand {
  return sectionKinds.some((kind) => kind === command.kind);
}

/** Names a request that a node passed on to the leader. */
export interface PassedOn {
  readonly node: NodeId;
  /** The node's own number for it. */
  readonly id: number;
}

export type NewOrder = Pick<
  Order,
  'instance' | 'node' | 'incarnation' | 'action' | 'peer' | 'takeover'
> & {
  readonly reason: Reason;
  /** Places in the same list of orders for the same node that must have succeeded before. */
  readonly after?: readonly number[];
};

/** Secrets that only members know. */
export interface ClusterSecrets {
  /** Keys that seal datagrams below feature level 11, newest first. Only older versions use the second. */
  readonly datagramKeys: readonly { readonly generation: number; readonly secretBase64: string }[];
}
