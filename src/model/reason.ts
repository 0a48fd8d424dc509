import type { InstanceId, NodeId, ResourceId } from './ids.ts';
import type { DataPlace } from './local-data/data-status.ts';
import type { BehindCause } from './nodes/progress.ts';

/** The actions that an order rule can connect. */
export type OrderedAction = 'start' | 'stop' | 'promote' | 'demote';

export type ReasonOf<R extends Reason['rule']> = Extract<Reason, { readonly rule: R }>;

/** A failed operation that something follows from. */
interface FailedOperation {
  readonly instance: InstanceId;
  readonly node: NodeId;
  readonly action: string;
  /** The error message of the agent. */
  readonly text: string;
}

/** Why something was decided. One renderer (`reason-text.ts`) makes the sentence. */
export type Reason =
  | { readonly rule: 'new-member'; readonly node: NodeId }
  /** For replicated databases. Since feature level 28. */
  | { readonly rule: 'data-unchosen'; readonly resource: ResourceId }
  /** Since feature level 30. */
  | { readonly rule: 'files-outdated'; readonly resource: ResourceId; readonly node: NodeId }
  | { readonly rule: 'no-copy'; readonly resource: ResourceId; readonly node: NodeId }
  /** `node` has the plain directories, whose data enters or leaves a volume. */
  | { readonly rule: 'data-moving'; readonly resource: ResourceId; readonly node: NodeId }
  | { readonly rule: 'no-fit-replica'; readonly resource: ResourceId; readonly node: NodeId }
  /** `isRestored`: only in the events of releases up to feature level 27, for a start after the end of a lease. */
  | { readonly rule: 'should-run'; readonly resource: ResourceId; readonly isRestored?: true }
  | { readonly rule: 'intended-stop'; readonly resource: ResourceId }
  | { readonly rule: 'removed'; readonly resource: ResourceId }
  /** A server of a group with a warm standby does not work on the node, so the addresses do not belong there. */
  | {
      readonly rule: 'warm-standby';
      readonly group: ResourceId;
      readonly member: ResourceId;
      readonly node: NodeId;
      /** Set if the node is still better than none; undefined: it is excluded. */
      readonly score?: number;
    }
  | { readonly rule: 'node-lost'; readonly node: NodeId }
  | { readonly rule: 'node-left'; readonly node: NodeId }
  | { readonly rule: 'node-standby'; readonly node: NodeId }
  | { readonly rule: 'node-leaving'; readonly node: NodeId }
  /** It has heartbeats and does not follow the log. */
  | {
      readonly rule: 'node-behind';
      readonly node: NodeId;
      /** `silent`: it has none either, and is not lost yet. */
      readonly cause: BehindCause | 'silent';
      /** Set for a resource that is there, and stays; undefined: the node is excluded. */
      readonly score?: number | undefined;
    }
  /** Lost so often recently that it gets no resources for a while. */
  | {
      readonly rule: 'node-unsteady';
      readonly node: NodeId;
      readonly losses: number;
      readonly untilMs: number;
    }
  | { readonly rule: 'node-maintenance'; readonly node: NodeId }
  | { readonly rule: 'cluster-maintenance' }
  | { readonly rule: 'resource-maintenance'; readonly resource: ResourceId }
  | { readonly rule: 'unmanaged'; readonly resource: ResourceId }
  | { readonly rule: 'witness'; readonly node: NodeId }
  | { readonly rule: 'not-joined'; readonly node: NodeId }
  | {
      readonly rule: 'failed';
      readonly instance: InstanceId;
      readonly node: NodeId;
      readonly action: string;
      readonly text: string;
    }
  | {
      readonly rule: 'too-many-failures';
      readonly resource: ResourceId;
      readonly node: NodeId;
      readonly failures: number;
      /** How long failures count; undefined: until a clean-up. */
      readonly windowMs: number | undefined;
      /** Wall-clock time at which the oldest of them is forgotten; undefined: never by itself. */
      readonly untilMs: number | undefined;
      /** The newest of them, in the agent's own words. */
      readonly last?: { readonly action: string; readonly text: string } | undefined;
    }
  /** The instance failed recently, and each further start on that node waits longer. */
  | {
      readonly rule: 'backs-off';
      readonly resource: ResourceId;
      readonly node: NodeId;
      readonly failures: number;
      /** Wall-clock time of the next start. */
      readonly untilMs: number;
      /** The newest of them, in the agent's own words. */
      readonly last?: { readonly action: string; readonly text: string } | undefined;
    }
  | {
      readonly rule: 'blocked';
      readonly instance: InstanceId;
      readonly node: NodeId;
      readonly text: string;
    }
  | {
      readonly rule: 'location';
      readonly id: string;
      readonly node: NodeId;
      readonly score: number;
      /** The rule speaks of instances in this role only. */
      readonly role?: 'started' | 'promoted' | 'unpromoted' | undefined;
      /** The condition in words, where the rule names its nodes by a condition. */
      readonly condition?: string | undefined;
    }
  | { readonly rule: 'not-allowed'; readonly resource: ResourceId; readonly node: NodeId }
  | {
      readonly rule: 'colocation';
      readonly id: string;
      readonly dependent: ResourceId;
      readonly primary: ResourceId;
      /** The rule speaks only of the copies of the primary that have this role. */
      readonly primaryRole?: 'promoted' | 'unpromoted' | undefined;
      readonly score: number;
      /** The same value of this node attribute counts as the same place. */
      readonly attribute?: string | undefined;
    }
  | {
      readonly rule: 'group';
      readonly group: ResourceId;
      readonly member: ResourceId;
      readonly waitsFor: ResourceId;
    }
  | {
      readonly rule: 'order';
      readonly id: string;
      readonly first: ResourceId;
      readonly then: ResourceId;
      /** The default is `start`. */
      readonly firstAction?: OrderedAction | undefined;
      readonly thenAction?: OrderedAction | undefined;
    }
  | { readonly rule: 'stickiness'; readonly node: NodeId; readonly score: number }
  | { readonly rule: 'balance'; readonly node: NodeId }
  | {
      readonly rule: 'better-node';
      readonly from: NodeId;
      readonly to: NodeId;
      readonly because: Reason | undefined;
    }
  /** With `secret`: not by a user, but by the new value of that secret. */
  | {
      readonly rule: 'restart-asked';
      readonly resource: ResourceId;
      readonly secret?: string | undefined;
    }
  /** The copy on the node has its turn in an update, so addresses and the promoted role keep away from it. */
  | {
      readonly rule: 'update';
      readonly resource: ResourceId;
      readonly node: NodeId;
      readonly score: number;
    }
  | { readonly rule: 'moved-by-hand'; readonly resource: ResourceId; readonly to: NodeId }
  | { readonly rule: 'config-changed'; readonly resource: ResourceId }
  | {
      readonly rule: 'active-twice';
      readonly instance: InstanceId;
      readonly nodes: readonly NodeId[];
    }
  | {
      readonly rule: 'waits-for-probe';
      readonly resource: ResourceId;
      readonly nodes: readonly NodeId[];
    }
  | {
      readonly rule: 'waits-for-lost-node';
      readonly resource: ResourceId;
      readonly node: NodeId;
      /** Time alone is not enough: it has to be proven off. */
      readonly needsProof?: true;
    }
  /** The resource may run on a node that cannot probe it now. */
  | {
      readonly rule: 'waits-for-behind-node';
      readonly resource: ResourceId;
      readonly node: NodeId;
      readonly cause: BehindCause | 'silent';
      /** A copy is known to run there, and only its role is unknown. */
      readonly isAboutRole?: true;
    }
  /** The same service may run as that instance of an earlier configuration, which the cluster does not stop now. */
  | {
      readonly rule: 'waits-for-former-name';
      readonly resource: ResourceId;
      readonly instance: InstanceId;
      readonly node: NodeId;
    }
  /** The resource has not been probed there yet. */
  | { readonly rule: 'not-probed'; readonly resource: ResourceId; readonly node: NodeId }
  /** A failure for which a retry on the same node does not help: agent missing, bad arguments, no permission. */
  | {
      readonly rule: 'unusable';
      readonly resource: ResourceId;
      readonly node: NodeId;
      readonly exitCode: number;
      readonly text: string;
      /** Wall-clock time at which that failure is forgotten; undefined: never by itself. */
      readonly untilMs: number | undefined;
    }
  /** A clone has copies on many nodes: there is nothing to be moved. */
  | { readonly rule: 'runs-everywhere'; readonly resource: ResourceId }
  /** From another node its rules would move it on again and again. */
  | { readonly rule: 'no-rest'; readonly resource: ResourceId }
  /** Order rules that wait for each other. */
  | { readonly rule: 'order-cycle'; readonly resource: ResourceId }
  | {
      readonly rule: 'no-node';
      readonly resource: ResourceId;
      /** Why each node is out of the question. */
      readonly refusals: readonly { readonly node: NodeId; readonly because: Reason }[];
    }
  /** Copies with data are missing on these nodes, and others get none yet. */
  | {
      readonly rule: 'copy-awaited';
      readonly resource: ResourceId;
      readonly nodes: readonly NodeId[];
      /** The time that a copy may be missing; undefined: none is left of which a new one could be made. */
      readonly afterMs?: number;
      /** Wall-clock time at which that is over. */
      readonly untilMs?: number;
    }
  /** The instance is a new copy, because the one on that node has been missing for too long. */
  | { readonly rule: 'copy-replaced'; readonly resource: ResourceId; readonly node: NodeId }
  | { readonly rule: 'clone-limit'; readonly resource: ResourceId; readonly max: number }
  /** This part of the cluster has no majority, and the configured policy for that. */
  | { readonly rule: 'no-quorum'; readonly policy: 'stop' | 'demote' | 'freeze' | 'fence' }
  /** `node` must be fenced before this may happen. */
  | {
      readonly rule: 'needs-fencing';
      readonly node: NodeId;
      readonly resource?: ResourceId | undefined;
    }
  /** No device can fence it, or fencing is switched off, though something needs it. */
  | { readonly rule: 'cannot-be-fenced'; readonly node: NodeId }
  | { readonly rule: 'needs-unfencing'; readonly node: NodeId }
  | { readonly rule: 'fence-asked'; readonly node: NodeId }
  /** The effect of a failure according to `on-fail`. */
  | ({ readonly rule: 'failure-fences' } & FailedOperation)
  | ({ readonly rule: 'failure-blocks' } & FailedOperation)
  | ({ readonly rule: 'failure-stops' } & FailedOperation)
  | ({ readonly rule: 'failure-standby' } & FailedOperation)
  /** An option of the cluster stops everything. */
  | { readonly rule: 'stop-all' }
  /** The instance may run, and is not meant to be promoted. */
  | { readonly rule: 'intended-role'; readonly resource: ResourceId; readonly role: 'unpromoted' }
  | {
      readonly rule: 'ticket';
      readonly resource: ResourceId;
      readonly ticket: string;
      /** unknown: it was never granted. */
      readonly state: 'revoked' | 'standby' | 'unknown';
      /** No person has revoked it: it belongs to that site, or to none that answers. */
      readonly elsewhere?: { readonly site?: string | undefined } | undefined;
    }
  | {
      readonly rule: 'node-health';
      readonly node: NodeId;
      readonly attribute: string;
      readonly value: string;
      readonly score: number;
    }
  /** The node lacks a connection that a floating address needs, and others have it. */
  | {
      readonly rule: 'not-connected';
      readonly node: NodeId;
      /** The device without a carrier; undefined: the addresses of the option `reach` do not answer. */
      readonly device: string | undefined;
      /** In place of both: what the way of the address needs, such as `BGP session`. Since feature level 16. */
      readonly what?: string | undefined;
      readonly score: number;
    }
  /** Another command holds the guard of voluntary stops. It is in no entry of the log. */
  | { readonly rule: 'disruption'; readonly what: string; readonly by: string }
  /** The node has not been back for `return-after`. Since feature level 16. */
  | {
      readonly rule: 'return-after';
      readonly node: NodeId;
      readonly afterMs: number;
      readonly score: number;
    }
  /** The service, or its copy, did not answer its check on the node. */
  | {
      readonly rule: 'unanswered';
      /** Its port is closed to other nodes. */
      readonly isClosed?: true;
      readonly resource: ResourceId;
      readonly node: NodeId;
      readonly text: string;
      readonly score: number;
    }
  /** The node reports that it lacks something that the resource needs, and others do not. */
  | {
      readonly rule: 'not-ready';
      readonly node: NodeId;
      readonly resource: ResourceId;
      readonly text: string;
      readonly score: number;
    }
  /** The node has less left of something than the resource uses. */
  | {
      readonly rule: 'capacity';
      readonly resource: ResourceId;
      readonly node: NodeId;
      readonly attribute: string;
      readonly needed: number;
      readonly free: number;
    }
  /** The node was shut down, and the resource waits for it. */
  | {
      readonly rule: 'shutdown-lock';
      readonly resource: ResourceId;
      readonly node: NodeId;
      /** Wall-clock time; undefined: as long as the node is away. */
      readonly untilMs: number | undefined;
    }
  /** A rule keeps the cluster from looking for it there, so it is not started there. */
  | {
      readonly rule: 'not-searched';
      readonly id: string;
      readonly resource: ResourceId;
      readonly node: NodeId;
    }
  /** A remote or guest node whose connection does not run. */
  | { readonly rule: 'remote-offline'; readonly node: NodeId; readonly connection: ResourceId }
  | {
      readonly rule: 'copies-per-node';
      readonly resource: ResourceId;
      readonly node: NodeId;
      readonly max: number;
    }
  /** The promotion score that the agent has set for this copy. */
  | {
      readonly rule: 'promotion';
      readonly instance: InstanceId;
      readonly node: NodeId;
      readonly score: number;
    }
  | {
      readonly rule: 'not-promotable';
      readonly instance: InstanceId;
      readonly node: NodeId;
      /** Undefined: its agent has not given any. */
      readonly score: number | undefined;
    }
  | { readonly rule: 'stopped-by-hand'; readonly instance: InstanceId; readonly node: NodeId }
  /** The copy does not meet its conditions (`fit`). */
  | {
      readonly rule: 'unfit';
      readonly instance: InstanceId;
      readonly node: NodeId;
      readonly text: string;
    }
  /** `owner`, which is `resource` or a part of it, has its data in these places, and `node` is none of them. */
  | {
      readonly rule: 'data-elsewhere';
      readonly resource: ResourceId;
      readonly node: NodeId;
      readonly owner: InstanceId;
      readonly places: readonly DataPlace[];
    }
  /** DRBD has written on the nodes in `current` without this one. */
  | {
      readonly rule: 'data-outdated';
      readonly resource: ResourceId;
      readonly node: NodeId;
      readonly current: readonly NodeId[];
    }
  | { readonly rule: 'promoted-limit'; readonly resource: ResourceId; readonly max: number }
  /** Only one of the two may run this action at a time, and the other one is running it. */
  | {
      readonly rule: 'serialized';
      readonly id: string;
      readonly first: ResourceId;
      readonly then: ResourceId;
    }
  /** Something that must be done before cannot be done. */
  | {
      readonly rule: 'waits-for';
      readonly resource: ResourceId;
      readonly first: ResourceId;
      readonly action: OrderedAction;
      readonly because: Reason | undefined;
    }
  /** Moved without a stop. */
  | {
      readonly rule: 'migrates';
      readonly resource: ResourceId;
      readonly from: NodeId;
      readonly to: NodeId;
    }
  /** The known state on that node was deleted. */
  | { readonly rule: 'probe-again'; readonly resource: ResourceId; readonly node: NodeId };

/** The field of a colocation's reason for the role in its rule. `started` means any role, so it is left out. */
export function primaryRoleOf(
  role: string | undefined,
): Pick<ReasonOf<'colocation'>, 'primaryRole'> {
  return role === 'promoted' || role === 'unpromoted' ? { primaryRole: role } : {};
}
