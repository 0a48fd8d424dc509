import type { ClusterConfig } from '../model/config.ts';
import type { NodeId } from '../model/ids.ts';
import type { ClusterStatus, MemberStatus } from '../model/status.ts';
import type { Section, SectionLeader } from './section.ts';

/** The applied state of a node, for reading in the layers that do not know the store. */
export interface StateView {
  readonly clusterId: string;
  readonly config: ClusterConfig | undefined;
  readonly sections: {
    of<State, Command, Item, Leader extends SectionLeader<State, Command>>(
      section: Section<State, Command, Item, Leader>,
    ): State;
  };
  facts(): ClusterStatus;
  members(): readonly MemberStatus[];
  member(node: NodeId): MemberStatus | undefined;
}
