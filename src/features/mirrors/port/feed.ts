import type { TreeClient } from '../../coordination/client/tree-client.ts';
import { missing, unless } from '../../coordination/client/tree-copy.ts';
import { isInPart, type TreePart } from '../../coordination/model/tree-part.ts';
import { keyOfPath, place } from '../../services/model/key-path.ts';
import type { Page, SentNode } from '../model/pages.ts';
import { MIRROR_NODES_MAX } from '../model.ts';
import { News, pause } from './news.ts';
import { batchesIn } from './walk.ts';

export interface FeedTimes {
  /** A round waits this long for a change. */
  readonly waitMs: number;
  /** The shortest pause between two searches for changed ACLs, of which no watch reports. */
  readonly aclEveryMs: number;
}

export const feedTimes: FeedTimes = { waitMs: 2000, aclEveryMs: 30_000 };

const PAGE_BYTES = 256 << 10;
/** Nodes that are read together. Each may have a megabyte. */
const BATCH = 16;
/** The search for ACLs pauses for this multiple of its own time. */
const ACL_PAUSES = 50;

/** `begunAt`: of the round that ends with it. */
type MadePage = Page & { readonly begunAt?: number };

interface Round {
  readonly begunAt: number;
  /** A text is the path of a deleted node. */
  readonly items: AsyncGenerator<SentNode | string>;
}

/** The pages of one mirror for one other site. It owns its connection, and fails with it. */
export class Feed {
  readonly #tree: TreeClient;
  readonly #part: TreePart;
  readonly #times: FeedTimes;
  readonly #news = new News();
  #changed = new Set<string>();
  /** Of the nodes whose ACL was ever changed, as they were sent. */
  readonly #aclVersions = new Map<string, number>();
  #round: Round | undefined;
  #last: { readonly number: number; readonly page: Promise<MadePage> } | undefined;
  #hasEnded = false;

  constructor(tree: TreeClient, part: TreePart, times: FeedTimes = feedTimes) {
    this.#tree = tree;
    this.#part = part;
    this.#times = times;
    tree.connection.onEvent = ({ path }) => this.#note(path);
    tree.connection.onEnd = () => {
      this.#hasEnded = true;
    };
  }

  /** The next page, or the last one again; undefined: this feed cannot continue there. */
  async page(number: number): Promise<Page | undefined> {
    if (this.#hasEnded) return undefined;
    const askedAt = performance.now();
    if (number === (this.#last?.number ?? -1) + 1)
      this.#last = { number, page: this.#make(number) };
    if (number !== this.#last?.number) return undefined;
    const { begunAt, ...page } = await this.#last.page;
    return begunAt === undefined ? page : { ...page, begunAfterMs: begunAt - askedAt };
  }

  close(): void {
    this.#hasEnded = true;
    void this.#tree.connection.close();
  }

  async #make(number: number): Promise<MadePage> {
    this.#round ??= await this.#beginRound(number === 0);
    const { items, begunAt } = this.#round;
    const nodes: SentNode[] = [];
    const deleted: string[] = [];
    for (let bytes = 0; bytes < PAGE_BYTES; ) {
      const { done, value } = await items.next();
      if (done) {
        this.#round = undefined;
        return { nodes, deleted, begunAt };
      }
      if (typeof value === 'string') deleted.push(value);
      else nodes.push(value);
      bytes += JSON.stringify(value).length;
    }
    return { nodes, deleted };
  }

  async #beginRound(isFirst: boolean): Promise<Round> {
    if (isFirst) await this.#tree.watchBelow(this.#part.root);
    else if (this.#changed.size === 0) await this.#news.within(this.#times.waitMs);
    const begunAt = performance.now();
    // The events of all earlier changes come before this answer. A server without a quorum gives none.
    await this.#tree.sync('/');
    const changed = [...this.#changed];
    this.#changed = new Set();
    return { begunAt, items: isFirst ? this.#all() : this.#some(changed) };
  }

  async *#all(): Round['items'] {
    for await (const paths of batchesIn(this.#tree, this.#part, MIRROR_NODES_MAX))
      yield* this.#some(paths);
    // It ends with the connection, which the next page reports.
    this.#searchAcls().catch(() => this.close());
  }

  async *#some(paths: readonly string[]): Round['items'] {
    for (let at = 0; at < paths.length; at += BATCH) {
      yield* await Promise.all(paths.slice(at, at + BATCH).map((path) => this.#read(path)));
    }
  }

  /** An ephemeral node belongs to a session of this cluster, so it counts as deleted. */
  async #read(path: string): Promise<SentNode | string> {
    const both = Promise.all([this.#tree.data(path), this.#tree.acl(path)] as const);
    const [node, acl = []] = (await unless(missing, both)) ?? [];
    if (node?.stat.aversion) this.#aclVersions.set(path, node.stat.aversion);
    else this.#aclVersions.delete(path);
    if (node === undefined || node.stat.ephemeralOwner !== 0) return path;
    const isValue = path.startsWith(`${place.kv}/`) && keyOfPath(path) !== undefined;
    const data = isValue && node.data !== undefined ? withoutLock(node.data) : node.data;
    return { path, data: data?.toString('base64'), acl };
  }

  async #searchAcls(): Promise<void> {
    for (let tookMs = 0; ; ) {
      await pause(Math.max(this.#times.aclEveryMs, tookMs * ACL_PAUSES));
      if (this.#hasEnded) return;
      const begunAt = performance.now();
      for await (const paths of batchesIn(this.#tree, this.#part, MIRROR_NODES_MAX)) {
        await Promise.all(paths.map((path) => this.#compareAcl(path)));
      }
      tookMs = performance.now() - begunAt;
    }
  }

  async #compareAcl(path: string): Promise<void> {
    const stat = await unless(missing, this.#tree.stat(path));
    if ((stat?.aversion ?? 0) !== (this.#aclVersions.get(path) ?? 0)) this.#note(path);
  }

  #note(path: string): void {
    if (!isInPart(path, this.#part)) return;
    this.#changed.add(path);
    // A new feed is less work than this backlog.
    if (this.#changed.size > MIRROR_NODES_MAX) this.close();
    this.#news.wake();
  }
}

/** The first line of a value names the session that has locked the key, which the other cluster does not have. */
function withoutLock(data: Buffer): Buffer {
  const text = data.toString('latin1');
  return Buffer.from(text.replace(/^(\{[^\n]*),"session":"[^"\n]*"/, '$1'), 'latin1');
}
