import { earliest, type Instant } from '../../../base/instant.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { PartAround } from '../../../core/node/feature-node.ts';
import { Currency } from '../../../core/node/work/currency.ts';

/** Decides about one copy of data on this node, from a view of the state. */
export interface CopyKeeper<View> {
  deadline(): Instant | undefined;
  advance(view: View, context: NodeContext): void;
}

/** One keeper for each copy. None acts on a state that is older than what an earlier agent has acted on. */
export class Keepers<View, Keeper extends CopyKeeper<View>> {
  readonly #currency: Currency;
  readonly #create: () => Keeper;
  readonly #keepers = new Map<string, Keeper>();

  constructor({ currentReads }: PartAround, create: () => Keeper) {
    this.#currency = new Currency(currentReads);
    this.#create = create;
  }

  get isEmpty(): boolean {
    return this.#keepers.size === 0;
  }

  deadline(): Instant | undefined {
    return this.#keepers
      .values()
      .reduce<Instant | undefined>((first, it) => earliest(first, it.deadline()), undefined);
  }

  find(id: string): Keeper | undefined {
    return this.#keepers.get(id);
  }

  findOrCreate(id: string): Keeper {
    const keeper = this.#keepers.get(id) ?? this.#create();
    this.#keepers.set(id, keeper);
    return keeper;
  }

  /** The keepers of copies without a view end. Returns whether the others have decided. */
  advance(views: ReadonlyMap<string, View>, context: NodeContext): boolean {
    for (const id of this.#keepers.keys()) if (!views.has(id)) this.#keepers.delete(id);
    if (views.size === 0 || !this.#currency.isReached(context)) return false;
    for (const [id, view] of views) this.findOrCreate(id).advance(view, context);
    return true;
  }
}
