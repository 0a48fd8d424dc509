import type { NodeId } from '../../../model/ids.ts';
import type { ServiceStatus, ServiceWeights } from './catalog.ts';

/** An instance of a service that a program has registered on its node. */
export interface Registration {
  readonly node: NodeId;
  /** Unique on the node. */
  readonly id: string;
  readonly service: string;
  /** IP address or host name. Undefined: the address of the node. */
  readonly address?: string | undefined;
  readonly port: number;
  readonly tags: readonly string[];
  readonly meta: Readonly<Record<string, string>>;
  readonly weights: ServiceWeights;
  readonly checks: readonly RegisteredCheck[];
  /** Consul's `EnableTagOverride`. Clients read it back; it has no effect, because only the node changes its registrations. */
  readonly tagOverride?: true;
}

/** How its node finds out whether it works. Only changes of the status are in the log, never single heartbeats. */
export interface RegisteredCheck {
  readonly id: string;
  readonly name: string;
  readonly kind: CheckKind;
  readonly status: ServiceStatus;
  readonly output: string;
  /** The instance is removed when the check was critical for this time. */
  readonly removeAfterMs?: number | undefined;
  /**
   * Incarnation of the node that reported the status. After a boot the program may not run any more, so an older report
   * does not count.
   */
  readonly incarnation: number;
}

export type CheckKind =
  /** The program must report within this time. */
  { readonly kind: 'heartbeat'; readonly ttlMs: number } | ProbeKind;

/** A question that the node asks by itself. */
export type ProbeKind = (
  | { readonly kind: 'tcp'; readonly host: string; readonly port: number }
  | {
      readonly kind: 'http';
      readonly url: string;
      readonly method: string;
      readonly headers: Readonly<Record<string, string>>;
    }
) & {
  readonly everyMs: number;
  readonly timeoutMs: number;
  /** Absent: each result counts immediately. */
  readonly thresholds?: Thresholds;
};

/** Results in a row after which a check has each status: successes for `passing`, failures for the others. */
export type Thresholds = Readonly<Record<ServiceStatus, number>>;

/** Requests that change nothing: a check must not make a node do something elsewhere. */
export const checkMethods: readonly string[] = ['GET', 'HEAD', 'OPTIONS'];

/** Checks of one registration. */
export const CHECKS_MAX = 16;
