import { toBase64 } from './message.ts';

/** Keys and values have one character for each byte. */
export interface Entry {
  readonly key: string;
  readonly value: string;
  /** The revisions that created it, and changed it last. */
  readonly createdAt: number;
  readonly changedAt: number;
  /** Counts its changes, from 1 on. */
  readonly version: number;
  /** 0: it has none. */
  readonly lease: bigint;
}

export interface KeyEvent {
  readonly key: string;
  /** Undefined: the key was deleted. */
  readonly entry: Entry | undefined;
  /** Undefined: the key is new, or the change is older than this copy. */
  readonly before?: Entry | undefined;
}

/** All that one transaction has changed. */
export interface Change {
  readonly revision: number;
  readonly events: readonly KeyEvent[];
}

/** From `key` to before `end`. An empty `end` means the key alone, and a zero byte all keys from it on. */
export interface KeyRange {
  readonly key: string;
  readonly end: string;
}

export function isInRange(key: string, range: KeyRange): boolean {
  if (range.end === '') return key === range.key;
  return key >= range.key && (range.end === '\0' || key < range.end);
}

/** Number of changes that are kept for copies that are behind, and for watches that begin in the past. */
export const CHANGES_KEPT = 100;

/** All keys at one revision, with the changes that led to it. */
export class Keyspace {
  readonly #entries: Map<string, Entry>;
  readonly #changes: Change[];
  #revision: number;
  #bytes = 0;

  constructor(revision: number, entries: Iterable<Entry>, changes: readonly Change[]) {
    this.#revision = revision;
    this.#entries = new Map([...entries].map((entry) => [entry.key, entry]));
    this.#changes = [...changes];
    for (const entry of this.#entries.values()) this.#bytes += sizeOf(entry);
  }

  get revision(): number {
    return this.#revision;
  }

  get count(): number {
    return this.#entries.size;
  }

  /** The size of all keys and values. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The last changes, oldest first. */
  get changes(): readonly Change[] {
    return this.#changes;
  }

  /** In no order. */
  entriesIn(range: KeyRange): readonly Entry[] {
    if (range.end !== '') return this.entriesWith(({ key }) => isInRange(key, range));
    const entry = this.#entries.get(range.key);
    return entry === undefined ? [] : [entry];
  }

  entriesWith(fits: (entry: Entry) => boolean): readonly Entry[] {
    return [...this.#entries.values()].filter(fits);
  }

  /** Goes to the next revision. Returns the change with the former entries. */
  apply({ revision, events }: Change): Change {
    const applied = events.map(({ key, entry }) => {
      const before = this.#entries.get(key);
      this.#bytes += sizeOf(entry) - sizeOf(before);
      if (entry === undefined) this.#entries.delete(key);
      else this.#entries.set(key, entry);
      return { key, entry, before };
    });
    const change = { revision, events: applied };
    this.#revision = revision;
    if (this.#changes.push(change) > CHANGES_KEPT) this.#changes.shift();
    return change;
  }
}

export function sizeOf(entry: Entry | undefined): number {
  return entry === undefined ? 0 : entry.key.length + entry.value.length;
}

/** etcd's `KeyValue`. */
export function entryAnswer({ key, value, createdAt, changedAt, version, lease }: Entry): object {
  return {
    key: toBase64(key),
    create_revision: createdAt,
    mod_revision: changedAt,
    version,
    value: toBase64(value),
    lease,
  };
}
