import { isInPart, type TreePart } from '../../coordination/model/tree-part.ts';

/*
 * A site with a copy asks the site with the original for one page after the other. Pages form rounds. The first round of a
 * feed has all nodes, each later one the nodes that have changed since the round before began. After a round the copy has
 * every change from before the beginning of that round.
 */

export const MIRROR_TOPIC = 'mirror';

export interface PageQuestion {
  readonly mirror: string;
  /** Both sites must mean the same data. */
  readonly source: string;
  /** Chosen at random by the site that asks. */
  readonly feed: string;
  /** 0 opens the feed. The last page can be asked for again. */
  readonly page: number;
}

export interface SentNode {
  readonly path: string;
  /** Base64; absent: it has none. */
  readonly data?: string | undefined;
  readonly acl: readonly {
    readonly rights: number;
    readonly scheme: string;
    readonly id: string;
  }[];
}

export interface Page {
  readonly nodes: readonly SentNode[];
  readonly deleted: readonly string[];
  /** Present on the last page of a round: the round began this long after the question arrived, or before if negative. */
  readonly begunAfterMs?: number | undefined;
}

/** The node that was asked does not have that feed: open a new one. */
export const NO_FEED = 'no-feed';

export function readPageQuestion(value: unknown): PageQuestion | undefined {
  const { mirror, source, feed, page } = Object(value);
  const isRight = [mirror, source, feed].every(isText) && Number.isSafeInteger(page);
  return isRight ? { mirror, source, feed, page } : undefined;
}

/** Undefined: it is no page, or has a node outside the part. Another site must change nothing else here. */
export function readPage(value: unknown, part: TreePart): Page | undefined {
  const { nodes, deleted, begunAfterMs } = Object(value);
  const isPath = (path: unknown): boolean => isText(path) && isInPart(path, part);
  const isNode = (node: unknown): boolean => {
    const { path, data = '', acl } = Object(node);
    return isPath(path) && isText(data) && isListOf(acl, isAclEntry);
  };
  const isRight =
    isListOf(nodes, isNode) && isListOf(deleted, isPath) && Number.isFinite(begunAfterMs ?? 0);
  return isRight ? { nodes, deleted, begunAfterMs: begunAfterMs ?? undefined } : undefined;
}

function isAclEntry(entry: unknown): boolean {
  const { rights, scheme, id } = Object(entry);
  return typeof rights === 'number' && rights === (rights | 0) && isText(scheme) && isText(id);
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

function isListOf(value: unknown, isItem: (item: unknown) => boolean): boolean {
  return Array.isArray(value) && value.every(isItem);
}
