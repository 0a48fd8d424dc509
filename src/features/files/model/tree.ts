import { compareText } from '../../../base/order.ts';

/** The limits for all `paths` of one resource. */
export const ENTRIES_MAX = 5000;
export const BYTES_MAX: number = 16 << 20;
/** The most that one message between two nodes carries. */
export const PIECE_BYTES: number = 1 << 20;

/** A file, directory or symbolic link. */
export interface Entry {
  readonly path: string;
  readonly kind: 'file' | 'directory' | 'link';
  readonly mode: number;
  /** Names, because the same user may have another number on each node. A number stands for one without a name. */
  readonly owner: string;
  readonly group: string;
  /** As setfacl(1) reads it; undefined: the mode says all. With one, the bits of the group in `mode` are its mask. */
  readonly acl?: string | undefined;
  /** The SHA-256 of a file, the target of a link; empty for a directory. */
  readonly content: string;
  readonly size: number;
  /** It is copied, and not compared. */
  readonly mtimeMs: number;
  /** A file that not every user can read, or that has a private key. No screen shows its content. */
  readonly isPrivate?: true | undefined;
}

/** A link that leads out of `paths`. Its target is compared, and not copied. */
export interface OutsideLink {
  readonly path: string;
  readonly target: string;
  readonly digest: string;
  /** The target is beyond the limits, so only its existence is compared. */
  readonly isLarge: boolean;
}

/** The last files that a node had in common with the others, by a push or otherwise. */
export interface Base {
  readonly digest: string;
  /** The index of the log at that time. */
  readonly index: number;
  /** The beginnings of the digests from which it descends, newest first. Undefined: a former release has written it. */
  readonly former?: readonly string[] | undefined;
}

/** A node that has missed more pushes than this needs `--overwrite`. */
const FORMER_MAX = 100;
const MARK_CHARS = 12;

/** The base of files that were made from those of `parent`. */
export function baseAfter(parent: Base | undefined, digest: string, index: number): Base {
  const all = parent ? [parent.digest.slice(0, MARK_CHARS), ...(parent.former ?? [])] : [];
  return { digest, index, former: [...new Set(all)].slice(0, FORMER_MAX) };
}

export function descendsFrom(base: Base, other: Base): boolean {
  if (base.digest === other.digest) return true;
  return base.former?.includes(other.digest.slice(0, MARK_CHARS)) ?? base.index >= other.index;
}

/** The files of one resource on one node. */
export interface Tree {
  readonly digest: string;
  /** Sorted by path, so a directory comes before its contents. */
  readonly entries: readonly Entry[];
  readonly outside: readonly OutsideLink[];
  readonly base?: Base | undefined;
  /** The paths that have been changed, added or removed since `base`. */
  readonly edited: readonly string[];
}

export interface Change {
  readonly path: string;
  readonly before: Entry | undefined;
  readonly after: Entry | undefined;
}

/** A part of the file with this `content`. */
export interface Piece {
  readonly content: string;
  readonly from: number;
  readonly length: number;
}

/** Equal for entries that count as the same. */
export function identityOf({ kind, mode, owner, group, content, acl }: Entry): string {
  return JSON.stringify([kind, mode, owner, group, content, ...(acl === undefined ? [] : [acl])]);
}

export function changesBetween(
  before: readonly Entry[],
  after: readonly Entry[],
): readonly Change[] {
  const old = byPath(before);
  const fresh = byPath(after);
  return [...new Set([...old.keys(), ...fresh.keys()])]
    .toSorted(compareText)
    .map((path) => ({ path, before: old.get(path), after: fresh.get(path) }))
    .filter((it) => (it.before && identityOf(it.before)) !== (it.after && identityOf(it.after)));
}

function byPath(entries: readonly Entry[]): ReadonlyMap<string, Entry> {
  return new Map(entries.map((entry) => [entry.path, entry]));
}

/**
 * The paths at which a push would replace something that its source has never had. That is every difference if the target has no
 * base, or one from which that of the source does not descend.
 */
export function ownChanges(
  target: Tree,
  source: { readonly entries: readonly Entry[]; readonly base?: Base | undefined },
): readonly string[] {
  const paths = changesBetween(target.entries, source.entries).map(({ path }) => path);
  const own = target.base;
  const theirs = source.base;
  if (theirs?.digest === target.digest) return [];
  if (own === undefined || theirs === undefined) return paths;
  if (!descendsFrom(theirs, own)) return paths;
  const edited = new Set(target.edited);
  return paths.filter((path) => edited.has(path));
}

/** The requests that fetch the contents which a node does not have yet. */
export function batchesFor(own: readonly Entry[], wanted: readonly Entry[]): readonly Piece[][] {
  const known = new Set(own.flatMap(({ kind, content }) => (kind === 'file' ? content : [])));
  const batches: Piece[][] = [];
  let room = 0;
  for (const { kind, content, size } of wanted) {
    if (kind !== 'file' || known.has(content)) continue;
    known.add(content);
    for (let from = 0; from < size; ) {
      if (room === 0) batches.push([]);
      room ||= PIECE_BYTES;
      const length = Math.min(size - from, room);
      batches.at(-1)?.push({ content, from, length });
      from += length;
      room -= length;
    }
  }
  return batches;
}
