import type { Disk } from '../../../src/features/volumes/model/protocol.ts';

/** One write. Each has a place of its own on the disk, so a copy is the set of the writes that it has. */
export type Block = { readonly id: number } & (
  | { readonly kind: 'format' | 'journal' | 'unused' }
  /** A directory begins in the volume, with these records. */
  | { readonly kind: 'enter'; readonly path: string; readonly records: readonly number[] }
  /** `directory`: the id of its `enter`. */
  | { readonly kind: 'depart' | 'record'; readonly directory: number }
);

/** The storage of one copy with the metadata of DRBD. Only `cached` does not outlast a power cut. */
export class Backing {
  readonly durable: Set<Block> = new Set();
  readonly cached: Set<Block> = new Set();
  /** The bitmap and the activity log. */
  readonly marked: Set<Block> = new Set();
  needsFullSync = true;
  /** How often it has been the target of a full resync. */
  fullSyncs = 0;
  /** The state with which it is attached. */
  stored: Disk = 'partial';
  /** The last generation that it has shared with another copy. */
  generation: object = {};
  /** It has begun a generation of its own since. */
  isAhead = false;
  hasCrashed = false;
  /** It answers each request with an error. */
  isBroken = false;
  /** For the limits of the rule: since the last resync it has had an error, or a power cut has taken writes. */
  hasFailed = false;
  hasDropped = false;

  get blocks(): Set<Block> {
    return this.durable.union(this.cached);
  }

  flush(): void {
    for (const block of this.cached) this.durable.add(block);
    this.cached.clear();
  }

  copyFrom(source: Backing, block: Block): void {
    this.durable.delete(block);
    this.cached.delete(block);
    if (source.durable.has(block) || source.cached.has(block)) this.cached.add(block);
  }
}

/** The directories of a file system, each with the id of its `enter`. */
export function directoriesIn(blocks: ReadonlySet<Block>): ReadonlyMap<string, number> {
  const all = [...blocks];
  const gone = all.flatMap((it) => (it.kind === 'depart' ? it.directory : []));
  return new Map(
    all.flatMap((it) => (it.kind === 'enter' && !gone.includes(it.id) ? [[it.path, it.id]] : [])),
  );
}

export function recordsIn(blocks: ReadonlySet<Block>, directory: number | undefined): Set<number> {
  return new Set(
    [...blocks].flatMap((it) => {
      if (it.kind === 'enter' && it.id === directory) return it.records;
      return it.kind === 'record' && it.directory === directory ? it.id : [];
    }),
  );
}
