import type { NodeId } from '../../../model/ids.ts';

/**
 * `drains`: no new clients, but some are left; `drained`: none is left. `leaves`: it is no longer part of the farm, and its
 * last connections end.
 */
export type BackEndState = 'up' | 'down' | 'drains' | 'drained' | 'leaves';

export const backEndStates: readonly BackEndState[] = ['up', 'down', 'drains', 'drained', 'leaves'];

/** A back end as one balancer sees it. */
export interface BackEnd {
  /** `192.0.2.11:8080`, also for IPv6. */
  readonly address: string;
  readonly state: BackEndState;
  /** Why it is down, if its balancer knows. */
  readonly reason?: string;
}

/** The beginning of the `trouble` of a balancer whose services have no working instance. */
export const NO_INSTANCE = 'no instance of';

/** The same for one that has no connection to other balancers of a farm with `sticky: address`. */
export const NOT_SHARED = 'its clients may get other back ends after a takeover by';

/** A balancer of a farm, as its node has last reported. */
export interface BalancerStatus {
  readonly farm: string;
  readonly node: NodeId;
  /** Undefined: the balancer does not run there, or does not answer. */
  readonly backEnds?: readonly BackEnd[];
  /** Why its settings are not those of the configuration, and similar problems. */
  readonly trouble?: readonly string[];
  /** For `sticky: address`: the certificate by which the other balancers know it. Since feature level 16. */
  readonly certificate?: string;
  readonly sinceMs: number;
}
