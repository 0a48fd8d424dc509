import type { Instant } from '../base/instant.ts';
import type { Prng } from '../base/prng.ts';
import type { AccessRole } from '../model/access.ts';
import type { SectionKind } from '../model/command.ts';
import type { ClusterConfig, PrimitiveConfig, Rule } from '../model/config.ts';
import type { ClusterEvent, Happening } from '../model/event.ts';
import type { NodeId } from '../model/ids.ts';
import type { Outcome, RefusalCode } from '../model/outcome.ts';
import type { Assignment } from '../model/plan.ts';
import type { PortAnswer, PortCall } from '../model/port-protocol.ts';
import type { SectionMetric } from '../model/section-metric.ts';
import type { MemberStatus } from '../model/status.ts';
import type { SectionCommandLine } from './section-command-line.ts';
import type { SectionWorkload } from './section-workload.ts';

/** What came with a request: a JSON object, or the texts of a query. */
export type Body = Readonly<Record<string, unknown>>;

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
  /** For the sections of the first release alone. */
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
  /** A node is no member any more. */
  removed?(state: State, node: NodeId): void;
  /** Memory and deadlines of the leader: made when a node begins to lead, dropped when it stops leading. */
  lead?(start: LeaderStart): Leader;
  /** For `holdfast metrics`. */
  metrics?(state: State): readonly SectionMetric[];
  /** Clients and a checker for the simulator. */
  workload?(prng: Prng): SectionWorkload;
}

/** The form of a section of the first release in the log and in snapshots. It never changes. */
export interface ReleasedForm {
  /** Its commands are entries of these kinds, as a whole. */
  readonly kinds: readonly SectionKind[];
  readonly key: string;
  /** Its form under that key in saved states and kept decisions; undefined: it is not there. */
  readonly image?: 'list' | 'record';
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
  /** Adds a line to the history of the cluster. */
  record(what: Happening): void;
}

export interface SectionBackup {
  /** Whether a value of a backup file is an item that `load` accepts. */
  isItem(value: unknown): boolean;
}

export type SectionRequest<State = unknown, Command = unknown, Leader = SectionLeader> =
  | ReadRequest<State>
  | WriteRequest<State, Command, Leader>;

interface CommonRequest {
  readonly role: AccessRole;
  /** Keys of the JSON body of a write, or of the query of a read. */
  readonly keys: readonly string[];
  /** The answer in docs/api.md, in Markdown, if there is more to say than its kind. */
  readonly means?: string;
  /** The error of a body as a sentence; undefined: it is valid. */
  check?(body: Body): string | undefined;
}

/** GET /v1/sections/NAME/REQUEST. The answer shows every write that was acknowledged before the question. */
export interface ReadRequest<State> extends CommonRequest {
  readonly kind: 'read';
  read(state: State, body: Body): unknown;
}

/** POST /v1/sections/NAME/REQUEST. */
export interface WriteRequest<State = unknown, Command = unknown, Leader = SectionLeader>
  extends CommonRequest {
  readonly kind: 'write';
  /** For the requests of the first release alone. */
  readonly released?: ReleasedRequest;
  /**
   * For the audit, in the imperative: `add 3 to the counter`. Undefined: the audit does not contain it, because programs
   * report something all the time.
   */
  text(body: Body): string | undefined;
  /** Runs on the leader. */
  write(state: State, body: Body, around: WriteAround<Leader>): SectionWrite<Command>;
}

/** How a request of the first release looks: as it did then, for ever. */
export interface ReleasedRequest {
  /** Its kind among the requests of clients and agents. */
  readonly kind: string;
  readonly path: string;
  /** The key in the body for the part of the path that matches `*`. */
  readonly param?: string;
}

/** What the leader knows when it is asked for a change. */
export interface WriteAround<Leader> {
  readonly leader: Leader | undefined;
  readonly config: ClusterConfig;
  readonly wallMs: number;
  /** The user or client. */
  readonly by: string;
}

export type SectionWrite<Command> =
  | { readonly kind: 'append'; readonly command: Command }
  /** No log entry is needed. */
  | { readonly kind: 'unchanged' }
  | {
      readonly kind: 'refuse';
      readonly code: Exclude<RefusalCode, 'stale'>;
      readonly message: string;
      readonly hint?: string;
    };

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
  /** Where the scheduler would start further resources now; the present ones stay where they are. */
  place(resources: readonly PrimitiveConfig[], rules: readonly Rule[]): readonly Assignment[];
  members(): readonly MemberStatus[];
  voters(): readonly NodeId[];
  /** Kept events above a number, oldest first. */
  eventsAfter(after: number): readonly ClusterEvent[];
}
