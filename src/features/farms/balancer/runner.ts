import { listText } from '../../../model/reason-text.ts';
import type { Catalog } from '../../services/model/catalog.ts';
import type { TablePeers } from '../core/shared-table.ts';
import { type BalancerStatus, NO_INSTANCE } from '../model/farm-status.ts';
import type { FarmConfig } from '../model.ts';

/** What decides how a balancer must be. */
export interface FarmNeeds {
  readonly farm: FarmConfig;
  /** Undefined: this node does not know it yet. */
  readonly catalog: Catalog | undefined;
  readonly cluster: string;
  readonly clusterId: string;
  /** Undefined: the farm has no table of clients. */
  readonly peers?: TablePeers | undefined;
}

export type RunnerStatus = Pick<BalancerStatus, 'backEnds' | 'trouble' | 'certificate'>;

/** The balancer of one farm on this node, as the agent sees it: HAProxy, or that for UDP. */
export interface Runner {
  /** Makes the balancer as it must be now. Resolves once its file is as good as it can be. */
  follow(needs: FarmNeeds): Promise<void>;
  /** The state of the balancer for the cluster; undefined while it is not certain. To be called every second. */
  status(): RunnerStatus | undefined;
  stop(): void;
}

/** Looks without an answer after which a balancer counts as silent. */
export const SILENT_LOOKS = 5;

export function emptyText({ to }: FarmConfig, hasLast: boolean): string {
  const what = `${NO_INSTANCE} ${listText(to)} works`;
  return hasLast ? `${what}: the last back ends stay in the list` : `${what}: it has no back end`;
}
