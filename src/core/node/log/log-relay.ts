import type { Instant } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { Entry } from '../../raft/entry.ts';
import { later, type NodeContext } from '../context.ts';
import type { NodePart } from '../node-part.ts';

/** Between a worker and the voter that passes the log on to it. Since feature level 12. */
export type FeedMessage = FeedRequest | Feed | { readonly kind: 'feed-end' };

/** Asks for the committed entries after `have`, now and as they come. The worker repeats it as a sign of life. */
export interface FeedRequest {
  readonly kind: 'feed-request';
  readonly have: number;
  /** Entries that were sent before may be lost. */
  readonly isFirst: boolean;
}

export interface Feed {
  readonly kind: 'feed';
  /** The term of the sender: the entries were committed in this one or before. */
  readonly term: number;
  readonly entries: readonly Entry[];
}

/** Number of entries that a worker is sent beyond those that it has reported. */
export const FEED_WINDOW = 2048;
/** A worker that has not asked for this long gets nothing more. */
const FORGET_MS = 10_000;
/** After each sending, entries are collected for this time for each worker: that limits the load to 5000 messages a second. */
const PAUSE_MS_PER_WORKER = 0.2;
/** A voter that has had no leader or no commit for this long sends its workers to the leader. An election takes less. */
const STALLED_MS = 1000;

interface Worker {
  have: number;
  sent: number;
  until: Instant;
}

/** The middle of the tree (docs/dev/adr/0084): a voter passes committed entries on to the workers that ask it. */
export class LogRelay implements NodePart {
  readonly #workers = new Map<NodeId, Worker>();
  /** The commit index at the last sending to all. */
  #passedOn = 0;
  #pauseUntil: Instant | undefined;

  deadline({ raft }: NodeContext): Instant | undefined {
    if (this.#workers.size === 0) return undefined;
    const isBehind = this.#passedOn < raft.configurationStatus().commit;
    return isBehind ? this.#pauseUntil : undefined;
  }

  asked(from: NodeId, { have, isFirst }: FeedRequest, context: NodeContext): void {
    const known = isFirst ? undefined : this.#workers.get(from);
    const sent = Math.max(have, known?.sent ?? 0);
    const worker = { have, sent, until: later(context, FORGET_MS) };
    this.#workers.set(from, worker);
    if (!isCurrent(context)) return this.#dismiss(from, context);
    if (this.#feed(from, worker, new Map(), context)) return;
    context.send(from, { kind: 'feed', term: context.raft.term, entries: [] });
  }

  /** The worker has another source, or its stream has ended. */
  forget(node: NodeId): void {
    this.#workers.delete(node);
  }

  advance(context: NodeContext): void {
    const { now, raft } = context;
    if (this.#workers.size === 0) return;
    if (!isCurrent(context)) {
      for (const node of this.#workers.keys()) this.#dismiss(node, context);
      return;
    }
    const { commit } = raft.configurationStatus();
    if (commit <= this.#passedOn || now < (this.#pauseUntil ?? now)) return;
    this.#passedOn = commit;
    this.#pauseUntil = later(context, PAUSE_MS_PER_WORKER * this.#workers.size);
    const made = new Map<number, Feed | undefined>();
    for (const [node, worker] of this.#workers) {
      if (worker.until < now) this.forget(node);
      else this.#feed(node, worker, made, context);
    }
  }

  /** Returns whether anything was sent. `made`: messages by the index before them, because most workers need the same. */
  #feed(
    node: NodeId,
    worker: Worker,
    made: Map<number, Feed | undefined>,
    context: NodeContext,
  ): boolean {
    const { raft } = context;
    const before = worker.sent;
    while (worker.sent < worker.have + FEED_WINDOW) {
      if (!made.has(worker.sent)) {
        const entries = raft.committedAfter(worker.sent);
        made.set(worker.sent, entries && { kind: 'feed', term: raft.term, entries });
      }
      const feed = made.get(worker.sent);
      if (feed === undefined) {
        this.#dismiss(node, context); // It needs a snapshot, which the leader sends.
        return true;
      }
      if (feed.entries.length === 0) break;
      worker.sent += feed.entries.length;
      context.send(node, feed);
    }
    return worker.sent > before;
  }

  #dismiss(node: NodeId, context: NodeContext): void {
    this.forget(node);
    context.send(node, { kind: 'feed-end' });
  }
}

function isCurrent({ stalledMs }: NodeContext): boolean {
  return (stalledMs ?? 0) < STALLED_MS;
}
