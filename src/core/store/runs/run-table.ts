import { sortedEntries, sortedTexts } from '../../../base/order.ts';
import { SortedRows } from '../../../base/sorted-rows.ts';
import type { PrimitiveConfig } from '../../../model/config.ts';
import { isExclusive, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { concernedBy } from '../../../model/runs/rivals.ts';
import type { RunRecord } from '../../../model/runs/run-record.ts';
import { fromInstanceKey, keyOf } from '../instance-key.ts';

/** The table in a snapshot. Empty lists are left out, so that a state below `RUNS_LEVEL` has its former text. */
export interface SavedRuns {
  readonly definitions: readonly (readonly [key: string, PrimitiveConfig])[];
  readonly runs?: readonly RunRecord[];
  readonly endedRuns?: readonly RunRecord[];
  readonly newcomers?: readonly ResourceId[];
}

/**
 * The records of runs with their definitions, by `instance@node`.
 *
 *   nothing --set--> may run --end--> ended --delete--> nothing
 *                        \------------delete----------/
 *
 * A run that a proof has ended holds nothing up. It stays for one more probe, because a proof does not clean up as the stop of its agent does.
 * A definition without a record belongs to a probe, or to a state below `RUNS_LEVEL`.
 */
export class RunTable {
  readonly #runs = new Map<string, RunRecord>();
  readonly #ended = new Map<string, RunRecord>();
  readonly #definitions: Map<string, PrimitiveConfig>;
  /** The entries of `#runs` under each resource in their `concernedBy`. */
  readonly #byResource = new Map<ResourceId, Map<string, RunRecord>>();
  readonly #sorted = new SortedRows(this.#runs);
  /** Added primitives that have neither had a run, nor a probe on each node. */
  readonly newcomers: Set<ResourceId> = new Set();
  /** As in `RowTable`. */
  readonly touched: Set<ResourceId> = new Set();

  constructor(saved: SavedRuns = { definitions: [] }) {
    this.#definitions = new Map(saved.definitions);
    for (const run of saved.runs ?? []) this.set(run);
    for (const run of saved.endedRuns ?? []) this.#ended.set(keyOf(run), run);
    for (const id of saved.newcomers ?? []) this.newcomers.add(id);
  }

  save(): SavedRuns {
    const { list: runs, ended: endedRuns, newcomers } = this;
    return {
      definitions: sortedEntries(this.#definitions),
      ...(runs.length > 0 && { runs }),
      ...(endedRuns.length > 0 && { endedRuns }),
      ...(newcomers.size > 0 && { newcomers: sortedTexts(newcomers) }),
    };
  }

  /** All that may run, sorted by key. The same object until the next change. */
  get list(): readonly RunRecord[] {
    return this.#sorted.list;
  }

  get ended(): readonly RunRecord[] {
    return sortedValues(this.#ended);
  }

  get(key: string): RunRecord | undefined {
    return this.#runs.get(key);
  }

  /** Also returns a run that has ended by a proof. */
  last(key: string): RunRecord | undefined {
    return this.#runs.get(key) ?? this.#ended.get(key);
  }

  /** The runs of a primitive and of its predecessors, sorted by key. */
  concerning(resource: ResourceId): readonly RunRecord[] {
    return sortedValues(this.#byResource.get(resource) ?? new Map());
  }

  set(run: RunRecord): void {
    const key = keyOf(run);
    this.#remove(key);
    this.#runs.set(key, run);
    this.#sorted.touch(key);
    for (const id of concernedBy(run)) {
      this.#byResource.set(id, (this.#byResource.get(id) ?? new Map()).set(key, run));
    }
    // The start of a copy has waited for no other node, so it says nothing about the single resource that follows it.
    if (run.former === undefined || isExclusive(run.instance))
      this.newcomers.delete(primitiveOf(run.instance));
  }

  /** A foreign run leaves nothing to clean up. */
  end(run: RunRecord): void {
    this.#remove(keyOf(run));
    if (run.custody !== 'foreign') this.#ended.set(keyOf(run), run);
  }

  /** Ends a run together with its definition. */
  delete(key: string): void {
    this.#remove(key);
    this.#definitions.delete(key);
  }

  /** Leaves what a state below `RUNS_LEVEL` has: the definitions of what may run. */
  forgetRecords(): void {
    for (const key of [...this.#ended.keys()]) this.delete(key);
    for (const key of [...this.#runs.keys()]) this.#remove(key);
    this.newcomers.clear();
  }

  #touch(key: string): void {
    this.touched.add(primitiveOf(fromInstanceKey(key).instance));
  }

  #remove(key: string): void {
    this.#touch(key);
    const run = this.#runs.get(key);
    this.#ended.delete(key);
    if (run === undefined) return;
    this.#runs.delete(key);
    this.#sorted.touch(key);
    for (const id of concernedBy(run)) {
      const runs = this.#byResource.get(id);
      if (runs?.delete(key) && runs.size === 0) this.#byResource.delete(id);
    }
  }

  /** All operations on an instance use its definition here, even if the configuration has changed. */
  get definitions(): ReadonlyMap<string, PrimitiveConfig> {
    return this.#definitions;
  }

  define(key: string, definition: PrimitiveConfig | undefined): void {
    this.#touch(key);
    if (definition !== undefined) this.#definitions.set(key, definition);
  }

  /** Drops a definition, unless it is that of a run. */
  dropUnused(key: string): void {
    this.#touch(key);
    if ((this.last(key)?.custody ?? 'foreign') === 'foreign') this.#definitions.delete(key);
  }
}

function sortedValues(runs: ReadonlyMap<string, RunRecord>): readonly RunRecord[] {
  return sortedEntries(runs).map(([, run]) => run);
}
