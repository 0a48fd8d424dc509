import type { Instant } from '../base/instant.ts';
import type { Prng } from '../base/prng.ts';
import type { SectionKind } from '../model/command.ts';
import type { ClusterConfig, PrimitiveConfig, Rule } from '../model/config.ts';
import type { ClusterEvent, Happening } from '../model/event.ts';
import type { InstanceId, NodeId, ResourceId } from '../model/ids.ts';
import type { Objection, Outcome } from '../model/outcome.ts';
import type { Assignment } from '../model/plan.ts';
import type { PortAnswer, PortCall } from '../model/port-protocol.ts';
import type { RunRecord } from '../model/runs/run-record.ts';
import type { SectionMetric } from '../model/section-metric.ts';
import type { ClusterStatus, MemberStatus } from '../model/status.ts';
import type { SectionCommandLine } from './section-command-line.ts';
import type { SectionRequest } from './section-request.ts';

/**
 * A part of the replicated state with everything that belongs to it. A feature has its section in `state.ts`, and one
 * line in `features/sections.ts`; docs/dev/architecture.md says how to add one. `Item` is one element of its state as plain data.
 */
export interface Section<
  State = unknown,
  Command = unknown,
  Item = unknown,
  Leader extends SectionLeader<State, Command> = SectionLeader<State, Command>,
> {
  /** One lower-case word: its name in the API, in the log, in snapshots and in backups. */
  readonly name: string;
  /** FEATURE_LEVEL of the version that introduced it. Its commands are refused until the cluster has this level. */
  readonly level: number;
  readonly requests: Readonly<Record<string, SectionRequest<State, Command, Leader>>>;
  readonly commandLines?: readonly SectionCommandLine[];
  /** Present if `backup create` saves the section. Not for secrets and temporary state. */
  readonly backup?: SectionBackup;
  /**
   * Keys in its items whose wall-clock times follow a step of the clock, such as the end of a lifetime. `atMs`, `sinceMs` and a
   * few others always do (`core/store/clock-set.ts`).
   */
  readonly timeKeys?: readonly string[] | undefined;
  /** Why the feature level cannot be lowered below that of the section while it has items. */
  readonly againstLowering?: Objection;
  /** This is for the sections of the first release alone. */
  readonly released?: ReleasedForm;

  empty(): State;
  /** Applies a command of the log. The result must depend on the arguments alone: every node does the same. */
  apply(state: State, command: Command, entry: SectionEntry): Outcome;
  /**
   * All items, in an order that depends on the log alone (that of a Map does). They are written to the snapshot later,
   * bit by bit, while the state changes: so the list is a copy and no item is ever modified.
   */
  save(state: State): readonly Item[];
  /** Adds items that `save` gave. */
  load(state: State, items: readonly Item[]): void;
  /** The configuration of the cluster has changed. */
  configured?(state: State, entry: SectionEntry): void;
  /** The feature level has risen from `from` to at least that of the section. Returns whether the state has changed. */
  raised?(state: State, from: number, entry: SectionEntry): boolean;
  /** Why clients cannot use the copy of these primitives on a node, as far as the section knows. An update waits for that. */
  doubt?(
    state: State,
    primitives: readonly ResourceId[],
    node: NodeId,
    entry: SectionEntry,
  ): string | undefined;
  /** Why the cluster must not be disarmed with this configuration. */
  needsLease?(state: State, config: ClusterConfig): Objection | undefined;
  /** A node is no member any more. */
  removed?(state: State, node: NodeId, level?: number): void;
  /** Memory and deadlines of the leader: made when a node begins to lead, dropped when it stops leading. */
  lead?(start: LeaderStart): Leader;
  /** The gauges for `holdfast metrics`. */
  metrics?(state: State): readonly SectionMetric[];
  /** Clients and a checker for the simulator. */
  workload?(prng: Prng): SectionWorkload;
}

/** The form of a section of the first release in the log and in snapshots. It never changes. */
export interface ReleasedForm {
  /** The section's commands are entries of these kinds, as a whole. */
  readonly kinds: readonly SectionKind[];
  readonly key: string;
  /** Whether the scheduler decides by it: then each change makes a new plan. */
  readonly isForScheduler: boolean;
}

/** The log entry that is being applied, and the rest of the replicated state at this point. */
export interface SectionEntry {
  readonly index: number;
  /** The leader's wall clock, ms since 1970. */
  readonly atMs: number;
  readonly config: ClusterConfig | undefined;
  /** The feature level of the cluster. */
  readonly level: number;
  readonly lastEvent: number;
  isMember(node: NodeId): boolean;
  /** All known nodes, in the order of their names. */
  members(): readonly MemberStatus[];
  /** The nodes that own an instance or are starting it, each with the order that gave it to them. */
  ownersOf(instance: InstanceId): readonly { readonly node: NodeId; readonly order: number }[];
  /** Where each instance may run. Below feature level 17 there are no records. */
  runs?(): readonly RunRecord[];
  /** The state of another section, to be read only. */
  stateOf<State>(section: Pick<Section<State>, 'name' | 'empty'>): State;
  /** Adds a line to the history of the cluster. */
  record(what: Happening): void;
  /** The definitions that copies still have during an update, or may go back to. */
  keptDefinitions?(): readonly Pick<PrimitiveConfig, 'id' | 'parameters' | 'variants'>[];
  /** A secret of these primitives has a new value. Their copies restart in turn, each when its node holds the value. */
  secretChanged?(secret: string, users: readonly ResourceId[]): void;
  secretHeld?(secret: string, node: NodeId): void;
}

export interface SectionBackup {
  /** Whether a value of a backup file is an item that `load` accepts. */
  isItem(value: unknown): boolean;
}

/** What the leader alone remembers of a section, such as when each session was last heard of. */
export interface SectionLeader<State = unknown, Command = unknown> {
  /** When `advance` must run at the latest. */
  deadline(): Instant | undefined;
  /**
   * What is due now. Runs after each step of the node, but not while commands that it gave before are still on their way
   * into the log.
   */
  advance(state: State, around: LeaderAround): readonly SectionEffect<Command>[];
  /** A port has answered. Every leader gets every answer, and picks its own with `PortProtocol.answerIn`. */
  answered?(input: PortAnswer, now: Instant): void;
}

export type SectionEffect<Command> =
  | { readonly kind: 'append'; readonly command: Command }
  | PortCall;

export interface LeaderStart {
  readonly now: Instant;
  /** A number that no effect of this host has had since it booted. */
  nextId(): number;
}

export interface LeaderAround {
  readonly now: Instant;
  readonly wallMs: number;
  readonly config: ClusterConfig;
  /** The feature level of the cluster. */
  readonly level: number;
  readonly lastEvent: number;
  /** Index of the last entry on which the scheduler may depend. */
  readonly changed: number;
  /** Another manager runs the resources. */
  readonly isWatching?: true | undefined;
  /** Where the scheduler would start further resources now; the present ones stay where they are. */
  place(resources: readonly PrimitiveConfig[], rules: readonly Rule[]): readonly Assignment[];
  members(): readonly MemberStatus[];
  facts(): ClusterStatus;
  voters(): readonly NodeId[];
  /** Kept events above a number, oldest first. */
  eventsAfter(after: number): readonly ClusterEvent[];
}

export interface SectionWorkload {
  /** The next request of a client. */
  next(): SectionCall;
  /** A write may take effect from now on, even if no answer ever comes. */
  asked(call: SectionCall): void;
  /** The cluster has acknowledged a write. */
  acknowledged(call: SectionCall): void;
  /** Called at a read; returns the check of its answer, which returns the error, or undefined if it is right. */
  expect(call: SectionCall): (value: unknown) => string | undefined;
  /** A read that every node has to answer after all faults are healed. */
  readonly last: SectionCall;
}

export interface SectionCall {
  readonly request: string;
  readonly body: Readonly<Record<string, unknown>>;
}
