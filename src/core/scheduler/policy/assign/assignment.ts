import type { Constraints } from '../constrain/constraints.ts';
import type { Resource } from '../read/cluster.ts';
import type { PlacementState } from './board.ts';
import type { ColocationIndex } from './colocation-index.ts';
import type { NodeStates } from './node-states.ts';
import type { View } from './view.ts';

/** The node and role that each resource gets. */
export interface Assignment extends View {
  readonly constraints: Constraints;
  readonly nodes: NodeStates;
  readonly colocations: Pick<ColocationIndex, 'own' | 'thisWith' | 'withThis'>;
  of(resource: Resource): Readonly<PlacementState>;
}
