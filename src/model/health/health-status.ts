/**
 * What the log holds about the checks of `health:`. Nodes report what they get only when it changes, and the node that runs a
 * server decides (docs/dev/adr/0110). So a healthy service has no entries but those of the first answers.
 */

import { cached } from '../../base/cached.ts';
import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../ids.ts';
import { NEVER_OPEN_LEVEL } from '../levels.ts';
import type { Patience } from '../patience/patience.ts';
import { type ClusterStatus, type InstanceStatus, works } from '../status.ts';
import type { FailureCause } from './question.ts';

/** `own`: a node asks its server without a floating address. `owner`, `others`: at the floating address. */
export type Vantage = 'own' | 'owner' | 'others';

/** The state of one check. It begins again when the question changes. */
export interface HealthStatus {
  /** The resource on which `health:` is written. */
  readonly resource: ResourceId;
  readonly server: ResourceId;
  /** The floating address at which it is asked. */
  readonly address?: ResourceId | undefined;
  /** From where the check has ever passed. A failure from elsewhere may be a mistake in the check, and changes nothing. */
  readonly passed: readonly Vantage[];
  readonly sightings: readonly Sighting[];
  readonly incidents: readonly Incident[];
  /** Nodes that the service has left because it did not answer there, oldest first. */
  readonly avoided: readonly AvoidedNode[];
  /** The nodes of a warm standby about whose server it is known whether it answers other nodes at the address of its own node. */
  readonly standbys?: readonly StandbyPort[] | undefined;
  /** Number of the outages of the service that have ended, the sum of their times, and the time of the last one. */
  readonly outages: number;
  readonly downMs: number;
  readonly lastDownMs?: number | undefined;
}

export interface StandbyPort {
  readonly node: NodeId;
  /** Why it does not. That outlasts the node that has asked, whose loss is the moment in which it matters. */
  readonly failure?: string | undefined;
  /** A person has said that only the floating address is meant to be open. That lasts until the port answers. */
  readonly isAccepted?: true | undefined;
}

/** What a node gets from a server. Passed checks are reported only while another node's check fails. */
export interface SightingNews {
  /** The node of the server. */
  readonly node: NodeId;
  readonly vantage: Vantage;
  /** The newest order that has started the server or its address. */
  readonly run: number;
  /**
   * `starting`: it fails within `start-period`. `vague`: it fails, and the way from the asking node to the address may be the
   * cause. `blind`: the asking node has a fault of its own. `slow`: the asking node is saturated, and repeats a check with more time.
   */
  readonly result: 'passed' | 'failed' | 'starting' | 'vague' | 'blind' | 'slow';
  readonly cause?: FailureCause | undefined;
  readonly text: string;
}

export interface Sighting extends SightingNews {
  readonly by: NodeId;
  readonly incarnation: number;
  /** The beginning of the first check with this result. */
  readonly sinceMs: number;
  /** Index of its log entry. */
  readonly index: number;
}

/** `watch`: the cluster may not act. `brake`: it has done all that can help. */
export type HealthStep = 'restart' | 'move' | 'watch' | 'brake';

/** Why the cluster does not act. */
export type HealthHold =
  | 'never-passed'
  | 'unmanaged'
  | 'on-fail'
  /** Since feature level 18. */
  | 'patience'
  /** Since feature level 19. */
  | 'last-copy'
  | 'move-did-not-help'
  | 'restart-did-not-help'
  | 'fails-everywhere'
  | 'no-other-node';

/**
 * What the processes of a member do while the check of its group fails. `stopped`: by a signal. `stuck`: clients wait, and none of
 * them runs. `busy`: they work, or clients wait for them.
 */
export type Sign = 'stopped' | 'stuck' | 'busy' | 'idle';

export interface BackEnd {
  readonly resource: ResourceId;
  readonly sign: Sign;
}

/** A member that is stopped as a failed one. With a time: it is killed after it. */
export interface StoppedMember {
  readonly instance: InstanceId;
  readonly assignment: number;
  readonly withinMs?: number | undefined;
}

export interface HealthVerdict {
  readonly step: HealthStep;
  readonly hold?: HealthHold | undefined;
  /** For the hold `patience`: how long the outage may last, and why. */
  readonly patience?: Patience | undefined;
  /** For the hold `last-copy`: the words of the guard. */
  readonly refusal?: string | undefined;
  /** What the check has found. */
  readonly text: string;
  /** The nodes that got no answer. */
  readonly askedBy: readonly NodeId[];
  /** The node of the server still gets answers. */
  readonly isOutside: boolean;
  /** Another member of the server's group that explains the failure. Since feature level 29, like `restarted`. */
  readonly backEnd?: BackEnd | undefined;
  /** The members that a restart stops, unless that is only the server. */
  readonly restarted?: readonly ResourceId[] | undefined;
}

/**
 * From the first outage until the server has answered for a while. It counts the repairs, so that each is tried once. A service has
 * at most one, which follows it from node to node; each copy without the address has its own.
 */
export interface Incident extends HealthVerdict {
  readonly isCopy: boolean;
  /** The node that has reported last. */
  readonly node: NodeId;
  readonly firstNode: NodeId;
  readonly isDown: boolean;
  /** The beginning of the present outage, or of the answers. */
  readonly sinceMs: number;
  readonly restartedOn: readonly NodeId[];
  readonly isMoveTried: boolean;
  /** A restart has reached all members behind the server. */
  readonly isChainTried?: true | undefined;
  readonly isBraked: boolean;
  /** Index of the last log entry that has changed it. */
  readonly index: number;
}

export interface AvoidedNode {
  readonly node: NodeId;
  readonly incarnation: number;
  readonly sinceMs: number;
  readonly text: string;
  /** Its port was closed, which no restart repairs, and no other node has had an answer from it since. */
  readonly isClosed?: true | undefined;
}

/** `follows` is the index of the incident on which the node has decided; 0: there was none. */
export type IncidentNews = { readonly isCopy: boolean; readonly follows: number } & (
  | {
      readonly kind: 'down';
      readonly verdict: HealthVerdict;
      readonly instance: InstanceId;
      readonly assignment: number;
      /** As in `AvoidedNode`. */
      readonly isClosed?: true | undefined;
      /** The server is stopped as a failed one. With a time: it hangs, and is killed after it. */
      readonly stop?: { readonly withinMs?: number | undefined } | undefined;
      /** Other members of its group that are stopped with it. Since feature level 29. */
      readonly others?: readonly StoppedMember[] | undefined;
      /** As in `Incident`. */
      readonly isChainTried?: true | undefined;
    }
  | { readonly kind: 'up' | 'over' }
);

export type HealthNews =
  | { readonly kind: 'passed'; readonly vantage: Vantage }
  /** The first answer of a copy in its turn of an update. Since feature level 16. */
  | { readonly kind: 'answers'; readonly instance: InstanceId; readonly assignment: number }
  /** Replaces the node's sighting of its own server, or of another node's. */
  | {
      readonly kind: 'sighting';
      readonly isOwn: boolean;
      readonly sighting?: SightingNews | undefined;
    }
  /** Since feature level 19. */
  | ({ readonly kind: 'standby' } & StandbyPort)
  | IncidentNews;

export interface HealthCommand {
  readonly kind: 'health';
  readonly node: NodeId;
  readonly incarnation: number;
  /** The version of the configuration that has the check. */
  readonly configVersion: number;
  readonly resource: ResourceId;
  readonly news: HealthNews;
  /** How long ago the first check has failed, or passed again. */
  readonly agoMs?: number | undefined;
}

/** `isCopy`: it concerns a standby or one of several copies, not the whole service. */
export type HealthHappening = { readonly resource: ResourceId; readonly node: NodeId } & (
  | ({
      readonly kind: 'unanswered';
      readonly isCopy: boolean;
      readonly forMs: number;
    } & HealthVerdict)
  /** `downMs`: from the first failed check until the first answer, which was `agoMs` before the event. */
  | {
      readonly kind: 'answered';
      readonly isCopy: boolean;
      readonly downMs: number;
      readonly agoMs: number;
    }
  | { readonly kind: 'brake-released' }
);

type Facts = Pick<ClusterStatus, 'instances' | 'members' | 'health'>;

export function healthOf(
  { health }: Pick<ClusterStatus, 'health'>,
  resource: ResourceId,
): HealthStatus | undefined {
  return health?.find((status) => status.resource === resource);
}

/** The incident of the service, or that of the copy on a node. */
export function incidentOf(
  status: HealthStatus | undefined,
  copyOn?: NodeId,
): Incident | undefined {
  return status?.incidents.find(({ isCopy, node }) => (isCopy ? node : undefined) === copyOn);
}

/** Whether the last verdict has had the server stopped, and it has not answered since. */
export function isStopping({ isDown, hold, node, restartedOn }: Incident): boolean {
  return isDown && hold === undefined && restartedOn.includes(node);
}

export function standbyPortOf(
  status: HealthStatus | undefined,
  node: NodeId,
): StandbyPort | undefined {
  return status?.standbys?.find((it) => it.node === node);
}

export function isOpen(port: StandbyPort | undefined): boolean {
  return port !== undefined && port.failure === undefined && !port.isAccepted;
}

/** Firewalls may admit only the floating address. So a port must answer only if it has done so before, or that of another node does. */
export function mustBeOpen(status: HealthStatus | undefined, node: NodeId, level: number): boolean {
  const port = standbyPortOf(status, node);
  if (port !== undefined) return !port.isAccepted;
  return level >= NEVER_OPEN_LEVEL && (status?.standbys ?? []).some(isOpen);
}

export function isFailing({ result }: SightingNews): boolean {
  return result === 'failed' || result === 'starting' || result === 'vague';
}

const incarnationsOf = cached(
  (members: Facts['members']) =>
    new Map(members.flatMap((it) => (it.presence === 'joined' ? [[it.node, it.incarnation]] : []))),
);

const workingByPrimitive = cached((instances: Facts['instances']) =>
  Map.groupBy(instances.filter(works), ({ instance }) => primitiveOf(instance)),
);

/** The items whose node is still the same member. */
export function ofMembers<T extends { readonly incarnation: number }>(
  items: readonly T[],
  nodeOf: (item: T) => NodeId,
  { members }: Pick<ClusterStatus, 'members'>,
): readonly T[] {
  return items.filter((item) => incarnationsOf(members).get(nodeOf(item)) === item.incarnation);
}

export function currentSightings(
  status: HealthStatus | undefined,
  facts: Pick<ClusterStatus, 'members'>,
): readonly Sighting[] {
  return ofMembers(status?.sightings ?? [], ({ by }) => by, facts);
}

/** The instances of a primitive that work on members. */
export function workingCopies(
  id: ResourceId,
  { instances, members }: Facts,
): readonly InstanceStatus[] {
  const joined = incarnationsOf(members);
  return (workingByPrimitive(instances).get(id) ?? []).filter(({ node }) => joined.has(node));
}

export interface UnansweringCopy extends Pick<InstanceStatus, 'instance' | 'node'> {
  readonly text: string;
  /** Its port is closed to other nodes. */
  readonly isClosed?: true;
}

/**
 * The copies that get no clients and no address, because they do not answer and another copy does. If none answers, the cause is
 * probably not in the copies, and all remain in use.
 */
export const unansweringCopies: (facts: Facts) => readonly UnansweringCopy[] =
  cached(findUnanswering);

function findUnanswering(facts: Facts): readonly UnansweringCopy[] {
  return (facts.health ?? []).flatMap((status) => {
    const silent = failingCopies(status, facts);
    return silent.length > 0 && silent.length < workingCopies(status.server, facts).length
      ? silent
      : [];
  });
}

/** Whether the copy on a node does not answer, also while a saturated node still gives it more time. */
export function isSilent(server: ResourceId, node: NodeId, facts: Facts): boolean {
  return (facts.health ?? []).some(
    (status) =>
      status.server === server &&
      (failingCopies(status, facts).some((it) => it.node === node) ||
        currentSightings(status, facts).some((it) => it.node === node && it.result === 'slow')),
  );
}

/** The copies that do not answer, also if no other one does. */
export function failingCopies(status: HealthStatus, facts: Facts): readonly UnansweringCopy[] {
  const sightings = currentSightings(status, facts);
  if (!sightings.some(isFailing) && !status.standbys?.some((it) => it.failure)) return [];
  const holder = status.address && workingCopies(status.address, facts)[0]?.node;
  const copies = workingCopies(status.server, facts);
  const byNode = Map.groupBy(sightings, ({ node }) => node);
  return copies.flatMap(({ instance, node }): readonly UnansweringCopy[] => {
    const here = byNode.get(node) ?? [];
    const own = here.find((sighting) => sighting.by === node && isFailing(sighting));
    if (own === undefined || !status.passed.includes(own.vantage)) {
      const text = node === holder ? undefined : standbyPortOf(status, node)?.failure;
      return text === undefined ? [] : [{ instance, node, text, isClosed: true }];
    }
    const isReached = own.vantage === 'owner' && here.some(({ result }) => result === 'passed');
    const isClosed = own.cause === 'no-connection' && standbyPortOf(status, node)?.failure;
    return isReached
      ? []
      : [{ instance, node, text: own.text, ...(isClosed && { isClosed: true }) }];
  });
}
