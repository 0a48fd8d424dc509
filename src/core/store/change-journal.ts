import { isSameData } from '../../base/same-data.ts';
import { type InstanceId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import type { State } from './state.ts';

/** A reader that is further behind looks at everything. */
const KEPT_MAX = 32;

/** Lists with rows about one resource each. */
const lists = ['failures', 'health', 'costs', 'hazards'] as const;
/** These move with most entries, and no work on a resource follows from them. */
const counters = ['index', 'lastMs', 'nextOrder', 'nextEvent', 'earlierEvents'] as const;
/** It only lists keys of instances, whose table notes the change. */
const index = 'outside';
const known: ReadonlySet<string> = new Set<keyof State>([...lists, ...counters, index]);

type ListRow = { readonly instance: InstanceId } | { readonly resource: ResourceId };
type Outline = Pick<State, (typeof lists)[number]> & Readonly<Record<string, unknown>>;

/** The primitives whose rows have changed. Undefined: something has changed that may concern each of them. */
export type Changes = ReadonlySet<ResourceId> | undefined;

/**
 * Finds out which resources the recent entries have changed. Handlers do nothing for it: the tables note their own changes, and
 * any other field of the state that is replaced concerns all resources.
 */
export class ChangeJournal {
  #outline: Outline | undefined;
  #collectedAt: number | undefined;
  /** The changes after each index, oldest first. They reach up to `#collectedAt` without a gap. */
  #pieces: { readonly after: number; readonly ids: ReadonlySet<ResourceId> }[] = [];

  /** Something was changed in place. */
  touchAll(): void {
    this.#outline = undefined;
  }

  /** `after`, `changed`: the values of `ClusterState.changed` at an earlier call, and now. */
  between(after: number | undefined, changed: number, state: State): Changes {
    if (changed !== this.#collectedAt) this.#collect(changed, state);
    if (after === changed) return new Set();
    const first = this.#pieces.findLastIndex((it) => it.after === after);
    if (first < 0) return undefined;
    return this.#pieces
      .slice(first)
      .map(({ ids }) => ids)
      .reduce((all, ids) => all.union(ids));
  }

  #collect(changed: number, state: State): void {
    const { instances, orders, runs, members, leaving } = state;
    const before = this.#outline;
    const after = this.#collectedAt;
    const outline: Outline = { ...state, members: members.list, leaving: [...leaving].join() };
    const ids = new Set([...instances.touched, ...orders.touched, ...runs.touched]);
    for (const table of [instances, orders, runs]) table.touched.clear();
    [this.#outline, this.#collectedAt] = [outline, changed];
    if (before === undefined || after === undefined || !isSameRest(before, outline)) {
      this.#pieces = [];
      return;
    }
    for (const name of lists.filter((it) => before[it] !== outline[it])) {
      const rows = new Set<ListRow>(before[name]).symmetricDifference(
        new Set<ListRow>(outline[name]),
      );
      for (const row of rows) ids.add('instance' in row ? primitiveOf(row.instance) : row.resource);
    }
    this.#pieces = [...this.#pieces.slice(1 - KEPT_MAX), { after, ids }];
  }
}

function isSameRest(before: Outline, after: Outline): boolean {
  for (const key in { ...before, ...after }) {
    if (before[key] === after[key] || known.has(key)) continue;
    // Handlers often filter a list without removing anything.
    if (!Array.isArray(after[key]) || !isSameData(before[key], after[key])) return false;
  }
  return true;
}
