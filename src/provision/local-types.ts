import type { ClusterConfig } from '../model/config.ts';
import type { NodeDirectories } from '../model/nodes/node-directories.ts';
import type { ClusterStatus } from '../model/status.ts';

/** One network path on which this node can be reached: `net0=10.0.0.1:7400`. */
export interface LocalLink {
  readonly link: string;
  /** A numeric address: names are not looked up on the way of a heartbeat. */
  readonly host: string;
  readonly port: number;
}

/** `holdfast cluster init`: this node becomes the first member of a new cluster. */
export interface InitOptions {
  readonly directories: NodeDirectories;
  readonly name: string;
  readonly node: string;
  /** The links: at least one; two or more protect against the loss of a path. */
  readonly links: readonly LocalLink[];
  /** Text of a configuration file for the new cluster; already checked. */
  readonly config: string | undefined;
  /** Preset of the times, where `config` does not say it. */
  readonly profile: 'default' | 'fast';
  /** The manager that runs the resources: the cluster begins disarmed. */
  readonly watching?: string | undefined;
}

export interface InitReport {
  readonly cluster: string;
  readonly clusterId: string;
  readonly node: string;
  readonly links: readonly LocalLink[];
  /** Fingerprint of the cluster's authority (SHA-256, hex). */
  readonly fingerprint: string;
  /** False: the same cluster already existed. */
  readonly changed: boolean;
  /** Risks against which the new cluster has no protection, one sentence each. */
  readonly warnings: readonly string[];
}

/** `holdfast cluster join TOKEN`: this node becomes a member of the token's cluster. */
export interface JoinOptions {
  readonly directories: NodeDirectories;
  readonly token: string;
  readonly node: string;
  readonly links: readonly LocalLink[];
  /** Maximum time to wait for an answer of a member. */
  readonly timeoutMs: number;
  readonly isSharedWitness?: true;
}

export interface JoinReport {
  readonly cluster: string;
  readonly clusterId: string;
  readonly node: string;
  readonly links: readonly LocalLink[];
  /** The member that signed this node's certificate. */
  readonly admittedBy: string;
  /** How far the wall clock of this host is ahead of that member's, in ms; absent if that is not known. */
  readonly clockAheadMs?: number;
  readonly changed: boolean;
}

/** `holdfast cluster token`: makes a token with which one node may join once. */
export interface TokenOptions {
  readonly directories: NodeDirectories;
  /** Path of the control socket. */
  readonly socket: string;
  readonly lifetimeMs: number;
  /** Number of nodes that it admits; default: one. */
  readonly uses?: number;
  /** The user, for the events. */
  readonly by: string;
}

export interface TokenReport {
  /** The text to hand over: it is a secret until it is used. */
  readonly token: string;
  readonly tokenId: string;
  /** Wall clock, ms since 1970. */
  readonly untilMs: number;
}

/** `holdfast quorum recover`: for a cluster that has lost a majority of its voters permanently. */
export interface RecoverOptions {
  readonly directories: NodeDirectories;
  /** Nodes that will never come back as they were; none: only look. */
  readonly lost: readonly string[];
  /** Nodes whose logs are damaged, which may include this one. They stay members. */
  readonly damaged?: readonly string[] | undefined;
  readonly by: string;
  readonly dryRun: boolean;
}

export interface RecoverReport {
  readonly cluster: string;
  readonly node: string;
  /**
   * The term of the last entry in this node's log: of several survivors the one with the greater term, then index, knows
   * most.
   */
  readonly lastTerm: number;
  readonly lastIndex: number;
  readonly members: readonly {
    readonly node: string;
    readonly presence: string;
    readonly isVoter: boolean;
  }[];
  readonly lost: readonly string[];
  readonly damaged: readonly string[];
  /** What is wrong with the log of this node, which may have had later entries; undefined: it is whole. */
  readonly damage: string | undefined;
  readonly stays: readonly string[];
  readonly changed: boolean;
  /** Path of the copy of the former log. */
  readonly backup: string | undefined;
}

export interface OwnState {
  readonly config: ClusterConfig | undefined;
  /** The text of it, with its comments. */
  readonly source: string | undefined;
  readonly facts: ClusterStatus;
}

/** `holdfast link set --here`: changes the address of a node on this machine only. */
export interface MoveOptions {
  readonly directories: NodeDirectories;
  readonly node: string;
  /** Paths that are not named stay as they are. */
  readonly links: readonly LocalLink[];
  readonly dryRun: boolean;
}

export interface MoveReport {
  readonly node: string;
  /** The node of this machine. */
  readonly self: string;
  readonly links: readonly LocalLink[];
  readonly changed: boolean;
  readonly dryRun: boolean;
}

/**
 * The exports of `src/provision/local.ts`. A function rejects with a `LocalError` for anything that the user can
 * correct.
 */
export interface LocalProvision {
  initCluster(options: InitOptions): Promise<InitReport>;
  joinCluster(options: JoinOptions): Promise<JoinReport>;
  createJoinToken(options: TokenOptions): Promise<TokenReport>;
  moveNode(options: MoveOptions): Promise<MoveReport>;
  recoverQuorum(options: RecoverOptions): Promise<RecoverReport>;
  readOwnState(directories: NodeDirectories): Promise<OwnState>;
}

/** Trouble with a local file, a token or a member that was asked; `code` gives the exit code. */
export class LocalError extends Error {
  override readonly name = 'LocalError';
  readonly code: LocalErrorCode;
  /** The next step to try. */
  readonly hint: string | undefined;

  constructor(code: LocalErrorCode, message: string, hint?: string, cause?: unknown) {
    super(message, cause === undefined ? {} : { cause });
    this.code = code;
    this.hint = hint;
  }
}

/** The codes of `src/api/requests.ts` that local work can end with. */
export type LocalErrorCode =
  | 'bad-request'
  | 'invalid-config'
  | 'exists'
  | 'not-found'
  | 'denied'
  | 'bad-token'
  | 'unsafe'
  | 'timeout'
  | 'unavailable'
  | 'disk'
  | 'internal';
