/**
 * What the log holds about a change that reaches the copies of a resource one after the other (docs/dev/adr/0122). It has
 * facts only: which copy has which revision, and whose turn it is. The leader derives each next step from them.
 */

import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../ids.ts';
import type { NodeLack } from '../readiness/lacks.ts';
import type { Reason } from '../reason.ts';
import type { Harm } from '../standing/harm.ts';
import type { Preparation } from './preparation.ts';

/** From a change until all copies have it. One that has halted stays, because it keeps the copies on their revisions. */
export interface UpdateStatus {
  /** The clone, the single resource, or the group with a warm standby; for the addresses of such a group the first of them. */
  readonly resource: ResourceId;
  readonly primitives: readonly ResourceId[];
  /** Index of the last entry that has changed it. */
  readonly index: number;
  /** The newest request of a user: a change, a restart or another try. */
  readonly sinceMs: number;
  /** The revision of the configuration that has brought the new definition, and the last one that all copies had. */
  readonly revision: number;
  readonly former: number;
  /** The two have different definitions. Otherwise it is only a restart. */
  readonly isNew: boolean;
  /** The revision with which a copy starts, by its number; absent: `former`. */
  readonly revisions: Readonly<Record<number, number>>;
  readonly restarts: readonly UpdateRestart[];
  /** The primitives whose check has passed before the change. Each of their copies must answer again. */
  readonly checked: readonly ResourceId[];
  readonly turns: readonly Turn[];
  readonly passed: readonly { readonly copy: number; readonly atMs: number }[];
  /** Copies that worked neither before their turn nor in it. They say nothing about the change. */
  readonly skipped: readonly number[];
  readonly halt?: UpdateHalt | undefined;
  /** Absent: it has begun below `PREPARATION_LEVEL`. */
  readonly preparation?: Preparation | undefined;
  /** For a resource without turns: it restarts now. */
  readonly isReleased?: true | undefined;
}

/** Instances of these primitives are restarted, unless a newer order has started them. */
export type UpdateRestart = { readonly primitives: readonly ResourceId[] } & (
  | { readonly kind: 'asked'; readonly resource: ResourceId; readonly afterOrder: number }
  /** `afterOrders`: by the nodes that have the new value. */
  | {
      readonly kind: 'secret';
      readonly secret: string;
      readonly afterOrders: Readonly<Record<string, number>>;
    }
);

/**
 * `switching`: its address or promoted role moves away. `draining`: it is off the list of its service. `starting`: it restarts
 * with the new revision, and is not healthy yet. `settling`: it has clients again.
 */
export type TurnPhase = 'switching' | 'draining' | 'starting' | 'settling';

/** The time in which the update may keep one copy from working. */
export interface Turn {
  readonly copy: number;
  readonly node: NodeId;
  readonly phase: TurnPhase;
  /** The beginning of the phase, or of the present leader's term. */
  readonly sinceMs: number;
  /** The revision that it had before. */
  readonly from: number;
  readonly wasWorking: boolean;
  /** Addresses and the promoted role keep away from it. */
  readonly isSwitched: boolean;
  /** The assignments under which its checked instances have answered. */
  readonly answered: readonly number[];
  /** Why balancers do not use it. */
  readonly doubt?: string | undefined;
  /** They did not use it before its turn either. */
  readonly wasDoubted?: true | undefined;
}

/** The first failure that the change has caused. */
export interface UpdateHalt {
  readonly text: string;
  readonly atMs: number;
  /** All copies are to have the former revision. Otherwise each keeps the one that it has. */
  readonly isBack: boolean;
  /** No copy gets a turn. */
  readonly isPaused: boolean;
  /** A failure since, which has ended the way back or a restart. */
  readonly laterText?: string | undefined;
}

export type UpdateStep =
  | ({ readonly kind: 'begin' } & Pick<Turn, 'copy' | 'node' | 'wasWorking' | 'isSwitched'>)
  /** `drop` ends a turn without a result; after `skip` the copy gets no other one until it works. */
  | {
      readonly kind: 'drain' | 'start' | 'settle' | 'pass' | 'drop' | 'skip';
      readonly copy: number;
    }
  | { readonly kind: 'fail'; readonly copy: number; readonly text: string }
  | { readonly kind: 'release' }
  | { readonly kind: 'end' };

/** `follows` is the `index` of the update on which the leader has decided. */
export interface UpdateCommand {
  readonly kind: 'update';
  readonly resource: ResourceId;
  readonly follows: number;
  readonly steps: readonly UpdateStep[];
}

export type UpdateHappening = { readonly resource: ResourceId } & (
  | { readonly kind: 'update-turn' | 'update-passed'; readonly node: NodeId }
  | { readonly kind: 'update-halted'; readonly text: string; readonly isBack: boolean }
  | { readonly kind: 'update-ended' }
);

/** An instance of a resource with an update, as the scheduler gets it. */
export interface InstanceRevision {
  readonly instance: InstanceId;
  readonly node: NodeId;
  /** With which it runs, or would start. */
  readonly revision: number;
  /** Why it needs a turn; undefined: it needs none. */
  readonly due?: Reason | undefined;
  /** Its agent takes the change over without a restart. */
  readonly isReload?: true | undefined;
  /** A secret whose new value has not arrived on the node. */
  readonly lacks?: string | undefined;
}

/** Why an update does not go on. `busy` and `preparing` end by themselves. `harm` is the objection of the guard. */
export type UpdateWait =
  | { readonly kind: 'busy'; readonly harm?: Harm }
  | { readonly kind: 'preparing'; readonly node: NodeId }
  | { readonly kind: 'unprepared'; readonly lack: NodeLack }
  | { readonly kind: 'secret'; readonly secret: string; readonly node: NodeId }
  | { readonly kind: 'held'; readonly reason: Reason }
  /** The copy would be the last one that works, or is the first with a definition that cannot be taken back. */
  | { readonly kind: 'last-copy' | 'first-copy'; readonly node: NodeId; readonly harm?: Harm };

/** Where an update stands, by the present plan. */
export interface UpdateProgress {
  readonly resource: ResourceId;
  /** The part of the configuration that has the resource. */
  readonly part?: string | undefined;
  /** It goes on without help, so the cluster has not settled. */
  readonly isActive: boolean;
  readonly wait?: UpdateWait | undefined;
  /** The copies that run, or should. */
  readonly copies: readonly CopyProgress[];
}

export interface CopyProgress {
  readonly copy: number;
  readonly node: NodeId;
  readonly revision: number;
  readonly isDue: boolean;
  readonly works: boolean;
}

/** The number of the copy that an instance belongs to; 0 for a single resource. */
export function copyOf(instance: InstanceId): number {
  const colon = instance.indexOf(':');
  return colon < 0 ? 0 : Number(instance.slice(colon + 1));
}

export function updateOf<Update extends UpdateStatus>(
  { updates }: { readonly updates?: readonly Update[] | undefined },
  instance: InstanceId,
): Update | undefined {
  if (updates === undefined) return undefined;
  const primitive = primitiveOf(instance);
  return updates.find(({ primitives }) => primitives.includes(primitive));
}

export function turnOf(update: UpdateStatus | undefined, copy: number): Turn | undefined {
  return update?.turns.find((turn) => turn.copy === copy);
}

/** The revision with which a copy starts. */
export function revisionOf({ revisions, former }: UpdateStatus, copy: number): number {
  return revisions[copy] ?? former;
}

/** The revision that a copy gets in its turn. */
export function goalOf(update: UpdateStatus, copy: number): number {
  if (update.halt === undefined) return update.revision;
  return update.halt.isBack ? update.former : revisionOf(update, copy);
}

type Updates = { readonly updates?: readonly UpdateStatus[] | undefined };

/** Whether its update keeps clients from an instance. */
export function isOutOfService(facts: Updates, instance: InstanceId): boolean {
  const phase = turnOf(updateOf(facts, instance), copyOf(instance))?.phase;
  return phase === 'draining' || phase === 'starting';
}

/** Whether the log must learn that this run of an instance has passed its check. */
export function awaitsAnswer(facts: Updates, instance: InstanceId, assignment: number): boolean {
  const update = updateOf(facts, instance);
  const turn = turnOf(update, copyOf(instance));
  if (turn?.phase !== 'starting' || turn.answered.includes(assignment)) return false;
  return update?.checked.includes(primitiveOf(instance)) === true;
}
