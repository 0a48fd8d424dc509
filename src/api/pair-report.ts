import type { NodeId, ResourceId } from '../model/ids.ts';
import type { StatusReport } from './requests.ts';

/** Two nodes of which either continues alone with all resources. Their screens do not say which one votes. */
export interface PairReport {
  readonly partner: NodeId;
  /** One for each floating address that runs, while both nodes are members. */
  readonly takeovers: readonly Takeover[];
}

/** What would become of a floating address if its node failed now. */
export interface Takeover {
  readonly resource: ResourceId;
  readonly from: NodeId;
  readonly to: NodeId;
  /** Why clients would get no service on `to`; absent: they would. */
  readonly obstacle?: string;
  /** The checks that fail on `to`, and only lower its score for the address; absent: none. */
  readonly failedChecks?: readonly ResourceId[];
}

/** The fields of the status by the state that a node assumes while it continues alone. */
export type AssumedReport = Required<
  Pick<
    StatusReport,
    | 'facts'
    | 'resources'
    | 'leaving'
    | 'assignments'
    | 'actions'
    | 'bans'
    | 'lastNodes'
    | 'updates'
    | 'settled'
  >
>;
