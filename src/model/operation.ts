import type { AgentSpec } from './agents/agent-spec.ts';
import type { InstanceId } from './ids.ts';
import type { Outside, Seeking } from './lease/outside.ts';
import type { DataAnswer } from './local-data/data-status.ts';

/** The action of an agent. `monitor` without an interval is a probe. */
export type AgentAction =
  | 'start'
  | 'stop'
  /** Ends what is left of an instance by force. Never an agent's own operation. */
  | 'kill'
  /** Put what runs under the lease, and take it out of that. Neither is an agent's own operation. */
  | 'adopt'
  | 'release'
  | 'monitor'
  | 'promote'
  | 'demote'
  | 'notify'
  | 'reload'
  | 'migrate-to'
  | 'migrate-from'
  | 'validate-all'
  | 'meta-data';

/** One operation of a resource agent, to be carried out on this node. */
export interface Operation {
  readonly id: number;
  readonly instance: InstanceId;
  /** The name for the agent (OCF_RESOURCE_INSTANCE), if it differs from that of the instance. */
  readonly nameForAgent?: string;
  readonly agent: AgentSpec;
  readonly action: AgentAction;
  /** The resource's parameters, as OCF_RESKEY_NAME. */
  readonly parameters: Readonly<Record<string, string>>;
  /** Meta attributes, as OCF_RESKEY_CRM_meta_NAME. `takeover: yes` marks a start after a node's loss. */
  readonly meta: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /** systemd ends it by the limits of the unit. `timeoutMs` is then only the time for an answer of systemd. */
  readonly isUnitLimited?: true;
  /** The incarnation in whose gate it runs (R11). */
  readonly incarnation: number;
  /** Whether the resource may run once only: it then runs inside a gate (`gateOf`). */
  readonly exclusive: boolean;
  /** Goes on without a lease: inside the incarnation's other gate. */
  readonly keeps?: true;
  /** The operation's resource may run on two nodes for a moment. */
  readonly mayOverlap?: boolean;
  /** One node of a pair has ordered it itself, while it is alone without a quorum. */
  readonly isAlone?: true;
  /** For a start of an address: another member has just removed it. */
  readonly isHandedOver?: boolean;
  /** For a release: the cluster stays armed, and must be able to take the instance back without a restart. */
  readonly isForMaintenance?: true;
  /**
   * For a copy that a lost lease only demotes: outside the gate, where the heart can end it by itself all the same; inside,
   * where it cannot.
   */
  readonly demotable?: true;
  /**
   * For a recurring monitor: other nodes start the resource as soon as the lease has ended, so its processes must run where
   * the end of the lease stops them.
   */
  readonly endsWithLease?: true;
  /** For a start: as in `Order`. */
  readonly knownPaths?: readonly string[] | undefined;
  readonly checkLevel?: number;
  /** The file for the trace of a shell agent, if the user asked for one. */
  readonly traceFile?: string;
  /** The feature level of the cluster; the agent process adds it. */
  readonly level?: number | undefined;
  /** Set if the operation may meet an instance that the cluster has not started; the agent process adds it. */
  readonly seeks?: Seeking | undefined;
  /** The cluster has seen a process of the resource listen on a port; the agent process adds it. */
  readonly isServer?: boolean | undefined;
  /** `detect.min` of the cluster; the agent process adds it. */
  readonly detectMinMs?: number | undefined;
}

export interface OperationResult {
  /**
   * `done`: the agent answered, whatever its exit code. `not-installed`: nothing began, because the host lacks the agent
   * or something that a start needs.
   */
  readonly status: 'done' | 'timed-out' | 'cancelled' | 'refused' | 'not-installed';
  /** OCF exit code (OCF 1.1): 0 ok, 1 error, 2 arguments … 7 not running, 8 promoted, 190, 191 degraded. */
  readonly exitCode: number;
  /** One line for people: the last useful line that the agent printed, or what happened. */
  readonly reason: string;
  readonly stdout: string;
  readonly stderr: string;
  readonly durationMs: number;
  /** For a start or a stop: the host was overloaded. */
  readonly isOverloaded?: true;
  /** For what began or reloaded a resource: the parameters that its agent takes over without a restart, if any. */
  readonly reloadable?: readonly string[];
  /** For a monitor: the resource has done its work and has ended, as its parameters allow. It counts as started. */
  readonly isFinished?: true | undefined;
  /** For a monitor that answers "degraded": as in `Complaint`. */
  readonly isStoppedByHand?: true | undefined;
  /** For a start, and for a probe that finds it running. */
  readonly data?: DataAnswer | undefined;
  /** For a probe with `seeks`: it runs, and something else has started it. Or it is a released unit that is down. */
  readonly outside?: Outside | undefined;
  /** Why a stop had to be forced: what the first try answered. */
  readonly forced?: string;
  /** Processes of the instance can still act after SIGKILL, whatever its resource agent says. */
  readonly hasSurvivors?: true;
}

/** Actions that an operator may run at any time, because they change nothing. Only the cluster runs the others. */
export const harmlessActions: readonly string[] = ['monitor', 'validate-all', 'meta-data'];
