import type { Sign } from '../../../model/health/health-status.ts';
import type { Endpoint, Finding, Question } from '../../../model/health/question.ts';
import type { InstanceId, ResourceId } from '../../../model/ids.ts';
import { PortProtocol } from '../../../model/port-protocol.ts';
import type { Account } from './idle-budget.ts';

export interface Asking {
  readonly id: number;
  readonly question: Question;
  readonly delayMs: number;
  /**
   * The port repeats the question in silence, and reports only the first check that does not pass within `withinMs`. So a
   * healthy service costs no step of the machine.
   */
  readonly repeat?: { readonly everyMs: number; readonly withinMs: number } | undefined;
  /** The budget that may slow the repetitions down. */
  readonly account?: Account | undefined;
  /** An answer within this time after the timeout is reported too. */
  readonly lateMs?: number | undefined;
  /** For a server on this node. */
  readonly instance?: InstanceId | undefined;
  /** The members of its group, whose signs a failed check reports. */
  readonly members?: readonly InstanceId[] | undefined;
  /** For a server on another node: the addresses of that node, which show whether the way to it works. */
  readonly peer?: readonly Endpoint[] | undefined;
}

/** Replaces the asking with the same key; without one it ends it. */
export interface HealthCall {
  readonly key: string;
  readonly asking: Asking | undefined;
}

export interface HealthAnswer {
  /** That of its call. */
  readonly key: string;
  readonly id: number;
  readonly finding: Finding;
  /** The question was asked this long ago. */
  readonly agoMs: number;
  /** The part of that time in which the agent was busy, and so may have delayed the check itself. */
  readonly busyMs?: number | undefined;
  /** It came after the timeout, so its key may have another asking by now. */
  readonly isLate?: boolean | undefined;
  /** The budget has left checks out since the last answer, so the server may have failed unnoticed. */
  readonly isAfterGap?: boolean | undefined;
  /** systemd has restarted the server this long ago, and no check has passed since. */
  readonly restartedAgoMs?: number | undefined;
  /** The time ran out while the processors of this host were saturated. */
  readonly isSaturated?: boolean | undefined;
  /** Nothing shows that packets for the address reach its node. */
  readonly isVague?: boolean | undefined;
  readonly signs?: Signs | undefined;
}

export type Signs = Readonly<Partial<Record<InstanceId, Sign>>>;

export const healthProtocol: PortProtocol<HealthCall, HealthAnswer> = new PortProtocol('health');

/** A port has changed a running server on this node, and relies on checks at the full rate to find any harm. */
export interface Suspicion {
  readonly server: ResourceId;
  readonly forMs: number;
}

export const suspicionProtocol: PortProtocol<never, Suspicion> = new PortProtocol('suspicion');
