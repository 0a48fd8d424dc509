import type { MonitorConfig } from './config.ts';
import type { LastReset } from './fencing/self-reset.ts';
import type { HealthStatus } from './health/health-status.ts';
import type { InstanceId, LinkId, NodeId, ResourceId } from './ids.ts';
import type { Disarmed } from './lease/disarmed.ts';
import type { InstanceHazards } from './lease/hazards.ts';
import type { Hiccup } from './lease/hiccup.ts';
import type { Outside } from './lease/outside.ts';
import type { DataAnswer, DataStatus } from './local-data/data-status.ts';
import type { Behind } from './nodes/behind.ts';
import type { Eviction } from './nodes/eviction.ts';
import type { AgentAction } from './operation.ts';
import type { RestartCost } from './patience/restart-cost.ts';
import type { Reason } from './reason.ts';
import type { RunRecord } from './runs/run-record.ts';
import type { Disruption } from './standing/disruption.ts';
import type { UpdateStatus } from './updates/update-status.ts';

/** What happened: facts of the committed log, the same on every node. Wall-clock times are for display. */
export interface ClusterStatus {
  /** Index of the last entry that these facts contain. */
  readonly index: number;
  readonly members: readonly MemberStatus[];
  readonly instances: readonly InstanceStatus[];
  /** Where each instance may run, whatever has become of its status. Since feature level 17. */
  readonly runs?: readonly RunRecord[] | undefined;
  /** Orders that are not yet answered, oldest first. */
  readonly orders: readonly Order[];
  readonly failures: readonly Failure[];
  /** Every ticket that was ever granted or revoked, by name; one that is not listed is not granted. */
  readonly tickets?: readonly TicketStatus[];
  /** Values that agents keep beyond an incarnation, by name: of nodes, and under the empty name of the cluster. */
  readonly kept?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** What waits for nodes that were shut down in order; see the option `shutdown-lock`. */
  readonly locks?: readonly ShutdownLock[];
  /**
   * Resources that a lost lease has stopped while the cluster starts nothing (maintenance); they are started again in
   * this order.
   */
  readonly interrupted?: readonly Interrupted[];
  /** What the checks of `health:` have found. Since feature level 14. */
  readonly health?: readonly HealthStatus[] | undefined;
  /** How long restarts take. Since feature level 18. */
  readonly costs?: readonly RestartCost[] | undefined;
  /** Why instances cannot be paused or stopped. Since feature level 28. */
  readonly hazards?: readonly InstanceHazards[] | undefined;
  /** Which nodes have the data of resources. Since feature level 15. */
  readonly data?: DataStatus | undefined;
  /** Changes that reach the copies of a resource one after the other. Since feature level 16. */
  readonly updates?: readonly UpdateStatus[] | undefined;
  /** The last command that has taken the guard and not given it back. Since feature level 19. */
  readonly disruption?: Disruption | undefined;
  /** The cluster's feature level: a program that knows less cannot take part. Undefined: 1. */
  readonly level?: number;
  /** Set from `cluster stop` until the cluster starts again. */
  readonly halt?: HaltStatus | undefined;
  /** Set while the end of a lease may stop nothing. Since feature level 16. */
  readonly disarmed?: Disarmed | undefined;
  /** The primitives whose runs maintenance releases from the lease; undefined: none. Since feature level 28. */
  readonly released?: readonly ResourceId[] | undefined;
}

/** A lost lease has stopped it while it was in maintenance or unmanaged. */
export interface Interrupted {
  readonly instance: InstanceId;
  readonly node: NodeId;
  /** The order that had started it. */
  readonly assignment: number;
  readonly isPromoted: boolean;
}

/** What ran on a node that asked to leave is to run there again, and nowhere else meanwhile. */
export interface ShutdownLock {
  readonly instance: InstanceId;
  readonly node: NodeId;
  readonly sinceMs: number;
}

/** The whole cluster is stopped, or stops. What the configuration asks for stays as it is. */
export interface HaltStatus {
  readonly by: string;
  readonly sinceMs: number;
  /** boot: a node that boots ends it. start: only `cluster start` does. */
  readonly until: 'boot' | 'start';
}

/** The right to run what a ticket rule names, given to this cluster or taken from it. */
export interface TicketStatus {
  readonly ticket: string;
  readonly granted: boolean;
  /** Granted, and not to be used: what depends on it behaves as after a loss without haste. */
  readonly standby: boolean;
  readonly sinceMs: number;
  /** Present if it is not granted because the sites have decided so. Since feature level 13. */
  readonly elsewhere?: TicketElsewhere | undefined;
}

export interface TicketElsewhere {
  /** The site that has the ticket; undefined: none that answers. */
  readonly site?: string | undefined;
}

export interface MemberStatus {
  readonly node: NodeId;
  /** Small number of the node in datagrams; never used again for another node. */
  readonly number: number;
  readonly addresses: readonly MemberAddress[];
  /** Index of the entry by which the configuration changed them; undefined: the node brought them itself. */
  readonly linksAt?: number;
  /** SHA-256 of the certificate that counts, hexadecimal; undefined where none was named. */
  readonly fingerprint?: string | undefined;
  /** Index of its newest join entry; 0 if it never joined. */
  readonly incarnation: number;
  /**
   * joined: a member now. lost: no longer a member, and not yet proven down. down: lost, and all its resources have
   * certainly stopped, except those in `outlasting`. left: it has stopped everything and left. absent: known, never joined.
   */
  readonly presence: 'absent' | 'joined' | 'lost' | 'down' | 'left';
  /** H7: the earlier incarnation whose gate this one continues; undefined: it has its own. Since feature level 18. */
  readonly gate?: number | undefined;
  /** The time alone whose kept gate this incarnation continues. Since feature level 20. */
  readonly keptGate?: number | undefined;
  /** S of this incarnation (R7). */
  readonly selfStopMs: number;
  /** The timeout of the watchdog of this incarnation; undefined: it has none. */
  readonly watchdogMs?: number | undefined;
  /** A measured upper bound of the time from a feed of that watchdog to the reset; undefined: none counts. */
  readonly watchdogResetMs?: number | undefined;
  /** Whether this incarnation was ever allowed to keep resources without a lease: then only fencing ends them. */
  readonly mayKeep?: boolean | undefined;
  /** Resources that this incarnation may keep without a lease. */
  readonly keeps?: readonly ResourceId[] | undefined;
  /** For a node that is down: the proof. `lease` (the time alone) is not enough for resources that need fencing. */
  readonly proof?: 'lease' | 'fencing' | 'confirmed' | undefined;
  /** Resources that may still run on a node that is down, because the end of its lease does not stop them. */
  readonly outlasting?: readonly ResourceId[];
  readonly sinceMs: number;
  /** When it was lost recently, oldest first; wall clock. Cleared by a cleanup of the node. */
  readonly lossesMs?: readonly number[];
  /** Cleared by a cleanup of the node. Since feature level 15. */
  readonly reset?: LastReset | undefined;
  /** The number of hiccups that it has ridden out, and their sums. Since feature level 18. */
  readonly hiccups?: Hiccup & { readonly count: number };
  /** Why its disk takes no writes at present: it does not vote then. */
  readonly diskTrouble?: string | undefined;
  /** It has heartbeats and does not follow the log. It outlasts a join, until the leader has seen the node work. Since feature level 14. */
  readonly behind?: Behind | undefined;
  /** It is still a member, and some of its instances have `isGivenUp`. Since feature level 18. */
  readonly isSilent?: true | undefined;
  /** It went away during a maintenance, so a person may have started something on it unseen. Since feature level 28. */
  readonly isUnseen?: true | undefined;
  /** The released primitives that keep running although it leaves. Since feature level 28. */
  readonly leavesRunning?: readonly ResourceId[] | undefined;
  /** R20: the lease of this incarnation ends, or has ended, because the node cannot work. Since feature level 14. */
  readonly evicted?: Eviction | undefined;
  /** The member's program only votes, also for other clusters, so its role is always `witness`. Since feature level 11. */
  readonly isSharedWitness?: true;
  /** Version of its program. */
  readonly version: string;
  /** The highest feature level that its program knows; undefined: 1. */
  readonly level?: number | undefined;
  /**
   * Attributes that end with this incarnation, by name: values that agents or users set for rules, and promotion scores
   * (`promotionAttribute`).
   */
  readonly attributes?: Readonly<Record<string, string>>;
  /** When each of them was last set or removed, in a cluster with `return-after`. Since feature level 16; since 18 always for connections. */
  readonly changes?: Readonly<Record<string, { readonly atMs: number }>> | undefined;
}

export interface MemberAddress {
  readonly link: LinkId;
  readonly host: string;
  /** Datagrams (UDP) and streams (TLS) both use this port number. */
  readonly port: number;
  /** The number of the path in datagrams, the same on all nodes; undefined: its place in the list. */
  readonly number?: number;
}

/** What an instance is on a node; a started copy of a promotable clone is an unpromoted one. */
export type InstanceRole = 'stopped' | 'started' | 'promoted';

/** One instance in the present or last membership of one node. Without a status it may still run there: see `RunRecord`. */
export interface InstanceStatus {
  readonly instance: InstanceId;
  readonly node: NodeId;
  /** The role as the last operation or report left it. */
  readonly role: InstanceRole;
  /** The order that gave it to this node, while the node owns it (R11, R13); undefined otherwise. */
  readonly assignment: number | undefined;
  /** Set while it needs recovery: it must be stopped before it may start anywhere. */
  readonly failed: Failure | undefined;
  /** Set when a stop failed: it may still be running. Only a cleanup or the loss of the node ends that. */
  readonly blocked: Failure | undefined;
  readonly sinceMs: number;
  /** Parameters that its agent takes over without a restart, as the agent said when it was started. */
  readonly reloadable?: readonly string[];
  /** The newest order when its start ended, if something that it may need has a newer assignment. Since feature level 28. */
  readonly startedAfterOrder?: number | undefined;
  /** The newest stop that ended it here, and why: what is active nowhere goes back to its last place. */
  readonly lastStop?: { readonly order: number; readonly reason: Reason };
  /** The instance runs, and its agent reports a problem (OCF 190, 191): the message. Reported, but not recovered. */
  readonly degraded?: (Complaint & { readonly sinceMs: number }) | undefined;
  /** When it was found to have finished its work; it counts as started until its stop. Since feature level 15. */
  readonly finishedMs?: number | undefined;
  /** The instance runs, and does not meet its conditions (`fit`). Undefined: it is fit, or has no conditions. */
  readonly unfit?: Unfit | undefined;
  /** It is not under the lease. With an assignment, its node is taking it over. Since feature level 16. */
  readonly outside?: Outside | undefined;
  /** Why its node could not release it for the present maintenance. Since feature level 28. */
  readonly keepsLease?: string | undefined;
  /** Its processes are frozen. Only a node without a lease says that, of its own instances. */
  readonly isPaused?: true;
  /** H7: its node is lost, and nothing has happened since that would keep its paused processes from continuing. Since feature level 18. */
  readonly isResumable?: true | undefined;
  /** It may overlap, and does not wait for its silent node: it may start on another one. Since feature level 18. */
  readonly isGivenUp?: true | undefined;
  /** Another copy has been given the promoted role since its node was lost, so its data may be old. Since feature level 27. */
  readonly hasSuccessor?: true | undefined;
  /** A probe was requested; the instance stays owned by this node until its result. */
  readonly lookAgain?: true;
  /** Where a live migration has taken it: it runs here no more, and is to be stopped here once it runs there. */
  readonly migratedTo?: NodeId;
  /** A live migration from that node has arrived, and its `migrate-from` has not been done yet. With `failed`: it may have. */
  readonly arrivingFrom?: NodeId;
}

export interface Complaint {
  readonly reason: string;
  /** A person has stopped the instance. It keeps its role and its owner, and serves no client. Since feature level 28. */
  readonly isStoppedByHand?: true | undefined;
}

/** Whether a report says nothing new. Other words for the reason are no news. */
export function isSameComplaint(
  known: Complaint | undefined,
  reported: { readonly reason: string | undefined; readonly isStoppedByHand?: true | undefined },
): boolean {
  if (known === undefined || reported.reason === undefined) return known === reported.reason;
  return known.isStoppedByHand === reported.isStoppedByHand;
}

/** Why a copy is not fit. `leftOutCopies` says whether it is left out because of that. */
export interface Unfit {
  /** As its node has worded it. Without this and `cause`, it has not been checked since its start. */
  readonly reason?: string;
  /** The fact that a feature has recorded. `unfitText` words it. Since feature level 29. */
  readonly cause?: UnfitCause;
  /** The copy's data is old: clients would see the past, and a promotion would lose what it lacks. */
  readonly isBehind?: true;
  /** It is fetching its data from another copy. A restart of either would undo that work. */
  readonly isRepairing?: true | undefined;
  readonly sinceMs: number;
  /** Index of the log entry: of several copies, the one that was fit until last has the highest. */
  readonly index: number;
}

export interface UnfitCause {
  readonly kind: string;
  readonly bytes?: number;
}

/** Whether an instance runs without a problem that the cluster knows of. */
export function works(
  status: Pick<InstanceStatus, 'role' | 'failed' | 'blocked' | 'degraded'>,
): boolean {
  return isIntact(status) && status.degraded?.isStoppedByHand !== true;
}

/** Whether an instance needs no recovery: it works, or it was stopped by hand. */
export function isIntact({
  role,
  failed,
  blocked,
}: Pick<InstanceStatus, 'role' | 'failed' | 'blocked'>): boolean {
  return role !== 'stopped' && failed === undefined && blocked === undefined;
}

/** Whether an instance is there as far as is known: it was started, and has not been found dead since. */
export function isAlive({ role, failed }: Pick<InstanceStatus, 'role' | 'failed'>): boolean {
  return role !== 'stopped' && failed?.action !== 'exit' && failed?.exitCode !== NOT_RUNNING;
}

/** OCF exit code of a monitor. */
export const NOT_RUNNING = 7;
/** OCF exit codes of a monitor: it runs, also if promoted or degraded. */
export const runningCodes: readonly number[] = [0, 8, 190, 191];

/** Name of the attribute that holds a promotion score: of a resource, or of one copy of a unique clone. */
export function promotionAttribute(resource: ResourceId | InstanceId): string {
  return `promotion-${resource}`;
}

/** A failed operation or a death seen by an event. */
export interface Failure {
  readonly instance: InstanceId;
  readonly node: NodeId;
  readonly action: AgentAction | 'exit';
  readonly exitCode: number;
  readonly reason: string;
  readonly atMs: number;
  /** A cleanup has ended its `on-fail: block` or `fence`: the instance is restarted. Since feature level 11. */
  readonly isCleared?: true;
  /** It has led to the fencing of its node (`on-fail: fence`). Since feature level 12. */
  readonly fences?: true;
  /** The check whose `on-fail` applies; absent: the first monitor. Since feature level 12. */
  readonly check?: FailedMonitor | 'probe' | 'health';
  /** It hangs: its processes are killed if its stop takes longer than this. Since feature level 14, like `health`. */
  readonly stopWithinMs?: number | undefined;
}

/** What distinguishes the monitors of a resource. */
export type FailedMonitor = Pick<MonitorConfig, 'intervalMs' | 'depth' | 'role'>;

/**
 * What an order asks of a node. `migrate-to` and `migrate-from` are the two halves of a live migration, on the node
 * that gives and on the one that takes; `reload` makes what runs take over new parameters without a restart.
 */
export type OrderAction =
  | 'probe'
  | 'start'
  | 'stop'
  | 'promote'
  | 'demote'
  | 'migrate-to'
  | 'migrate-from'
  | 'reload';

/** The actions by which a node begins to run something that may have to run only once. */
export const beginnings: readonly OrderAction[] = ['start', 'promote', 'migrate-from'];

/** A committed instruction to one incarnation of one node, carried out once. */
export interface Order {
  /** Grows with every order of the cluster. */
  readonly id: number;
  readonly instance: InstanceId;
  readonly node: NodeId;
  readonly incarnation: number;
  readonly action: OrderAction;
  /** For a live migration: the other node. */
  readonly peer?: NodeId;
  /** A start after the loss of the former owner: an address may linger in a frozen kernel for a moment. */
  readonly takeover: boolean;
  /**
   * Orders for the same node that must succeed first. The node continues from one to the next by itself; if one fails,
   * the following ones are void.
   */
  readonly after?: readonly number[];
  /**
   * For a clone with notify: nodes with copies that were not notified of it yet. Before its answer it waits for them, after
   * that its effect does. Absent if no copy is notified.
   */
  readonly untold?: readonly NodeId[];
  /** The order has succeeded; what follows from that waits for those that are untold. */
  readonly answer?: OrderAnswer & { readonly atMs: number };
  /**
   * For a start of a resource that stays with its data: the paths that nodes have found. The node declines the start if it
   * finds more, so that nothing is written before the log knows of it. Since feature level 15.
   */
  readonly knownPaths?: readonly string[] | undefined;
  /** For the start of a local restart, which the node may have begun already: the assignment that has failed. Since feature level 20. */
  readonly restartOf?: number;
  /** The decision it belongs to, for timelines; 0 in a local restart. */
  readonly decision: number;
  readonly reason: Reason;
  readonly atMs: number;
}

/** The answer of a node to an order. */
export interface OrderAnswer {
  readonly order: number;
  readonly node: NodeId;
  readonly incarnation: number;
  readonly status: 'done' | 'timed-out' | 'cancelled' | 'refused' | 'not-installed';
  readonly exitCode: number;
  readonly reason: string;
  /** Why a stop was forced; absent after a normal stop. */
  readonly forced?: string;
  /** For a start: parameters that the agent can change without a restart. */
  readonly reloadable?: readonly string[];
  /** Since feature level 15. */
  readonly data?: DataAnswer | undefined;
  /** For a probe: this node had started it, alone or in its former membership, so it stays where it runs. */
  readonly isOwn?: true;
  /** For a probe: something else has started it. Since feature level 16. */
  readonly outside?: Outside | undefined;
  readonly durationMs: number;
  /** The host was overloaded, so the duration may be unusual. */
  readonly isOverloaded?: true;
  /** For the history: how long the node had to wait for a leader, in ms. Since feature level 11. */
  readonly agoMs?: number;
  /** It has failed with `on-fail: fence`, and no lost lease is the cause. Since feature level 12. */
  readonly fences?: true;
}

/** Copies of a clone are notified before an operation is carried out, and after it. */
export type NoticeType = 'pre' | 'post';

/** The starts that their nodes have not answered. They may have been carried out. */
export function openStarts({ orders }: Pick<ClusterStatus, 'orders'>): readonly Order[] {
  return orders.filter(({ action }) => action === 'start');
}

/** Whether an order is a stop that its node may decline: no other copy has been notified of it. */
export function isPlainStop({ action, untold }: Order): boolean {
  return action === 'stop' && untold === undefined;
}
