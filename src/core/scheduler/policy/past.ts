import type { AgentInput, FailedInput } from './input.ts';

/**
 * What has happened to an instance on a node, for a source that does not know its present state (import/pacemaker). What
 * follows from the facts depends on `on-fail` and on the state of nodes, so the policy derives it (read/facts.ts).
 */
export interface PastInput {
  readonly resource: string;
  /** The agent that it ran with. */
  readonly agent: AgentInput;
  /** The container that it ran in. */
  readonly container: string | undefined;
  /** Seconds since 1970 at which a shutdown locked it to this node. */
  readonly lockedAtS: number | undefined;
  /** False if the lock is all that is known. */
  readonly hasOperations: boolean;
  /** The facts are in the order of time. */
  readonly facts: readonly Fact[];
  /** The effect of changed parameters, for each operation that led to its present state. */
  readonly changes: readonly ('reload' | 'restart')[];
  /** A probe found it running, although the cluster had not started it. */
  readonly wasUnexpected: boolean;
  /** The instance's failure count on this node is out of date, and this transition clears it. */
  readonly clearsFailures: boolean;
}

export type Fact =
  /** A check found it stopped, as it may be: its earlier failures no longer matter. */
  | { readonly kind: 'stopped' }
  | { readonly kind: 'role'; readonly role: 'unknown' | 'promoted' }
  /** A probe showed that it cannot run on this node. */
  | { readonly kind: 'unusable'; readonly exitCode: number }
  | (Outcome & { readonly kind: 'succeeded'; readonly effect: Effect })
  | (Outcome & { readonly kind: 'pending'; readonly migratesTo: string | undefined })
  | Failure;

/** The outcome of one operation. */
export interface Outcome extends FailedInput {
  /** Runs of the same operation have the same key. */
  readonly key: string;
  /** Seconds since 1970. */
  readonly atS: number | undefined;
  /** The result was not the expected one, and is older than the failure window. */
  readonly isExpired: boolean;
}

export interface Failure extends Outcome {
  readonly kind: 'failed';
  readonly exitCode: number;
  /** Why a retry cannot help: the node lacks something or the agent, the parameters are wrong, or the node was away. */
  readonly cause: 'node' | 'no-agent' | 'parameters' | 'no-connection' | undefined;
  /** The failure is that it was found stopped, which is none for an unmanaged resource. */
  readonly wasFoundStopped: boolean;
  /** The instance cannot be stopped on this node, except by fencing. */
  readonly isStuck: boolean;
  /** The instance does not run after this failure. */
  readonly leavesStopped: boolean;
  readonly migration: Migration | undefined;
  /** The effect of the operation if `on-fail` ignores the failure. */
  readonly ifIgnored: Effect;
}

/** The effect of a successful operation. */
export interface Effect {
  /** `active`: it runs, in the role that it had. */
  readonly role?: 'stopped' | 'started' | 'unpromoted' | 'promoted' | 'active';
  /** Which earlier failure it repairs: any, one of the same operation, or one that is answered by a demotion. */
  readonly repairs?: 'any' | 'own' | 'demotion';
  readonly migration?: Migration;
}

/** What a live migration has left behind, seen from one of its two nodes. */
export type Migration =
  /** The instance has left this node, and must still be stopped here. */
  | { readonly kind: 'dangling' }
  /** The instance may run on the other node as well. */
  | { readonly kind: 'also-there'; readonly node: string | undefined }
  /** The instance has failed to arrive; `target` is undefined if that node has a newer state. */
  | { readonly kind: 'not-arrived'; readonly target: string | undefined }
  | {
      readonly kind: 'under-way';
      readonly source: string;
      /** Undefined if that node has a newer state. */
      readonly target: string | undefined;
      readonly isTargetProbed: boolean;
      readonly hasSourceChanged: boolean;
    };

/** The failed operations of a resource on a node. */
export interface FailedOperations {
  readonly resource: string;
  readonly operations: readonly FailedInput[];
  readonly last: FailedInput | undefined;
}
