import type { NodeId } from '../../../model/ids.ts';
import { type Change, changesBetween, descendsFrom, type Entry, type Tree } from '../model/tree.ts';

/** One path at which two nodes differ, without digests. */
export interface Difference {
  readonly path: string;
  readonly text: string;
  /** The nodes on which it has changed since they had the same files; empty: unknown. */
  readonly changedOn: readonly NodeId[];
  /** With `-` for the compared node, and `+` for the one with which it is compared. */
  readonly lines?: readonly string[] | undefined;
}

export interface Side {
  readonly node: NodeId;
  readonly tree: Tree;
}

/** What a push from `source` would change on `target`. */
export function differencesOf(source: Side, target: Side): readonly (Difference & Change)[] {
  return changesBetween(target.tree.entries, source.tree.entries).map((change) => {
    const edited = [source, target].filter(({ tree }) => tree.edited.includes(change.path));
    const changedOn = (edited.length > 0 ? edited : newerOf(source, target)).map(
      ({ node }) => node,
    );
    return { ...change, text: changeText(change, source.node, target.node), changedOn };
  });
}

/** The links whose targets outside `paths` differ. */
export function linkDifferences(source: Side, target: Side): readonly Difference[] {
  return source.tree.outside
    .filter(({ path, digest }) =>
      target.tree.outside.some((it) => it.path === path && it.digest !== digest),
    )
    .map(({ path, target: place }) => {
      return { path, text: `leads to ${place}, which differs and is not in paths`, changedOn: [] };
    });
}

function newerOf(a: Side, b: Side): readonly Side[] {
  const one = a.tree.base;
  const other = b.tree.base;
  if (one === undefined || other === undefined || one.digest === other.digest) return [];
  if (descendsFrom(one, other) === descendsFrom(other, one)) return [];
  return [descendsFrom(one, other) ? a : b];
}

function changeText({ before, after }: Change, source: NodeId, target: NodeId): string {
  if (before === undefined) return `only on ${source}`;
  if (after === undefined) return `only on ${target}`;
  const both = (of: (entry: Entry) => string): readonly string[] =>
    of(before) === of(after) ? [] : [`${of(after)} on ${source}, ${of(before)} on ${target}`];
  if (before.kind !== after.kind) return both(({ kind }) => `a ${kind}`).join();
  const isOther = before.kind === 'file' && before.content !== after.content;
  return [
    ...(isOther ? [`other content${before.isPrivate || after.isPrivate ? ' (private)' : ''}`] : []),
    ...(before.kind === 'link' ? both(({ content }) => `leads to ${content}`) : []),
    ...both(({ mode }) => `mode ${mode.toString(8).padStart(4, '0')}`),
    ...both(({ acl }) => (acl === undefined ? 'no ACL' : `ACL ${acl}`)),
    ...both(({ owner, group }) => `owner ${owner}:${group}`),
  ].join('; ');
}
