import type { ClusterConfig } from '../config.ts';
import type { ClusterStatus, MemberStatus } from '../status.ts';

export type DataConfig = Pick<ClusterConfig, 'resources' | 'defaults'> &
  Partial<Pick<ClusterConfig, 'nodes'>>;

/** The parts of the status that the state of the store has in another form, or not at all. */
type Reshaped = 'members' | 'instances' | 'orders' | 'runs' | 'tickets' | 'kept' | 'updates';

/** The status of a cluster, or the state of the store. */
export type DataFacts = Partial<Omit<ClusterStatus, Reshaped>> & {
  readonly members?: { values(): Iterable<MemberStatus> };
};
