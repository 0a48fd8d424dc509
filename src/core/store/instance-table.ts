import { compareText, sortedEntries } from '../../base/order.ts';
import type { NodeId } from '../../model/ids.ts';
import type { InstanceStatus } from '../../model/status.ts';
import { RowTable } from './row-table.ts';

/** The instances by `instance@node`. A node asks for its own ones after each change, so these are kept apart. */
export class InstanceTable extends RowTable<string, InstanceStatus> {
  #own: { readonly node: NodeId; readonly instances: Map<string, InstanceStatus> } | undefined;
  #sortedOwn: readonly InstanceStatus[] | undefined;
  /** The keys in their order, followed by those that were added since. Undefined after a deletion. */
  #keys: { readonly all: string[]; isSorted: boolean } | undefined;
  readonly #resumable = new Map<string, InstanceStatus>();

  /** All, sorted by their keys. A list that is nearly sorted takes one pass. */
  sorted(): readonly InstanceStatus[] {
    this.#keys ??= { all: [...this.keys()], isSorted: false };
    if (!this.#keys.isSorted) this.#keys.all.sort(compareText);
    this.#keys.isSorted = true;
    return this.#keys.all.map((key) => this.get(key) as InstanceStatus);
  }

  /** Sorted by their keys. Quick if the node is the same as in the previous call. */
  on(node: NodeId): readonly InstanceStatus[] {
    if (this.#own?.node !== node) {
      this.#own = { node, instances: new Map([...this].filter(([, item]) => item.node === node)) };
      this.#sortedOwn = undefined;
    }
    this.#sortedOwn ??= sortedEntries(this.#own.instances).map(([, status]) => status);
    return this.#sortedOwn;
  }

  /** Those with `isResumable`, which each start has to look at. */
  get resumable(): readonly InstanceStatus[] {
    return [...this.#resumable.values()];
  }

  override set(key: string, status: InstanceStatus): this {
    if (status.isResumable) this.#resumable.set(key, status);
    else this.#resumable.delete(key);
    if (status.node === this.#own?.node) {
      this.#own.instances.set(key, status);
      this.#sortedOwn = undefined;
    }
    if (this.#keys !== undefined && !this.has(key)) {
      this.#keys.all.push(key);
      this.#keys.isSorted = false;
    }
    return super.set(key, status);
  }

  override delete(key: string): boolean {
    if (this.#own?.instances.delete(key)) this.#sortedOwn = undefined;
    this.#resumable.delete(key);
    if (this.has(key)) this.#keys = undefined;
    return super.delete(key);
  }
}
