import { isSameData } from '../../base/same-data.ts';
import { SortedRows } from '../../base/sorted-rows.ts';
import type { InstanceId, ResourceId } from '../../model/ids.ts';
import { RowTable } from '../../model/resources/row-table.ts';
import type { ClusterStatus } from '../../model/status.ts';
import type { Changes } from '../store/change-journal.ts';
import { ChangedResources } from './changed-resources.ts';
import type { NodeContext } from './context.ts';

/** The rows of the changed resources on this node. */
export type ChangedRows = Pick<NodeContext, 'state' | 'self'> &
  Pick<ClusterStatus, 'instances' | 'orders'> & { readonly changes: Changes };

type Affected = (state: NodeContext['state'], changed: ResourceId) => readonly ResourceId[];

/** A list with at most one item for each instance of this node. Only the items of changed resources are derived again. */
export class OwnRows<Item extends { readonly instance: InstanceId }> {
  readonly #derive: (rows: ChangedRows) => readonly Item[];
  readonly #affected: Affected;
  readonly #changes = new ChangedResources();
  readonly #table = new RowTable<InstanceId, Item>();
  readonly #sorted = new SortedRows(this.#table);

  /** An item must not depend on the rows of another primitive, unless `affected` names it for that one. */
  constructor(derive: (rows: ChangedRows) => readonly Item[], affected: Affected = () => []) {
    this.#affected = affected;
    this.#derive = derive;
  }

  /** Sorted by instance, and the same array while no item differs. `others`: what else the items depend on. */
  in(
    { state, self }: Pick<NodeContext, 'state' | 'self'>,
    ...others: readonly unknown[]
  ): readonly Item[] {
    const taken = this.#changes.take(state, self, ...others);
    if (taken?.size === 0) return this.#sorted.list;
    const changes =
      taken && new Set([...taken].flatMap((id) => [id, ...this.#affected(state, id)]));
    const items = this.#derive({ state, self, changes, ...state.rowsOn(self, changes) });
    const after = new Map(items.map((item) => [item.instance, item]));
    for (const { instance } of [...this.#table.within(changes), ...items]) {
      const item = after.get(instance);
      if (isSameData(item, this.#table.get(instance))) continue;
      if (item === undefined) this.#table.delete(instance);
      else this.#table.set(instance, item);
      this.#sorted.touch(instance);
    }
    return this.#sorted.list;
  }
}
