import { SortedRows } from '../../base/sorted-rows.ts';
import type { NodeId } from '../../model/ids.ts';
import { RowTable } from '../../model/resources/row-table.ts';
import type { InstanceStatus } from '../../model/status.ts';

/** The instances by `instance@node`. A node asks for its own ones after each change, so these are kept apart. */
export class InstanceTable extends RowTable<string, InstanceStatus> {
  #all: SortedRows<InstanceStatus> | undefined;
  readonly #byNode = new Map<NodeId, SortedRows<InstanceStatus>>();
  readonly #resumable = new Map<string, InstanceStatus>();

  /** All, sorted by their keys. */
  sorted(): readonly InstanceStatus[] {
    this.#all ??= new SortedRows(this);
    return this.#all.list;
  }

  /** Sorted by their keys. */
  on(node: NodeId): readonly InstanceStatus[] {
    const rows =
      this.#byNode.get(node) ??
      new SortedRows(
        this,
        this.keys().filter((key) => this.get(key)?.node === node),
      );
    this.#byNode.set(node, rows);
    return rows.list;
  }

  /** Those with `isResumable`, which each start has to look at. */
  get resumable(): readonly InstanceStatus[] {
    return [...this.#resumable.values()];
  }

  override set(key: string, status: InstanceStatus): this {
    if (status.isResumable) this.#resumable.set(key, status);
    else this.#resumable.delete(key);
    this.#touch(key, status);
    return super.set(key, status);
  }

  override delete(key: string): boolean {
    this.#resumable.delete(key);
    this.#touch(key, this.get(key));
    return super.delete(key);
  }

  #touch(key: string, status: InstanceStatus | undefined): void {
    if (status === undefined) return;
    this.#all?.touch(key);
    this.#byNode.get(status.node)?.touch(key);
  }
}
