import { assert } from '../../src/base/assert.ts';
import { isSameData } from '../../src/base/same-data.ts';
import { ChangedResources } from '../../src/core/node/changed-resources.ts';
import { dutiesOf } from '../../src/core/node/work/duties.ts';
import type { ClusterState } from '../../src/core/store/cluster-state.ts';
import { type InstanceId, type NodeId, primitiveOf } from '../../src/model/ids.ts';

type Row = { readonly instance: InstanceId };

/** Parts skip the resources that the store calls unchanged, so neither their rows nor their duties may differ. */
export class UnchangedRows {
  readonly #changes = new ChangedResources();
  #rows: readonly Row[] = [];
  #index = 0;

  check(state: ClusterState, self: NodeId): void {
    if (state.index === this.#index) return;
    this.#index = state.index;
    const changes = this.#changes.take(state);
    const { instances, orders, runs = [], failures } = state.facts();
    const gate = { gateOpen: true, gateShut: false };
    const { owned, absent } = dutiesOf(state, self, state.member(self)?.incarnation ?? 0, gate);
    const rows = [...instances, ...orders, ...runs, ...failures, ...owned, ...absent];
    const isSkipped = ({ instance }: Row) => changes?.has(primitiveOf(instance)) === false;
    assert(
      isSameData(rows.filter(isSkipped), this.#rows.filter(isSkipped)),
      'store: a change was not reported',
    );
    this.#rows = rows;
  }
}
